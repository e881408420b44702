package failover

import (
	"flag"
	"net/netip"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/futago/futago/integration/lab"
	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/futago"
)

var (
	rounds    = flag.Int("rounds", 1, "how often each fault is done")
	profile   = flag.String("profile", string(config.Fast), "timers of the managers")
	heartbeat = flag.Duration("heartbeat", 0, "overrides the profile's heartbeat timeout")
	overload  = flag.Duration("overload", 0, "how long TestOverload runs; 0 skips it")
	floating  = flag.String("floating", "10.77.0.100/24", "floating address of the managers; none when empty")
	out       = flag.String("out", "", "directory for the results as JSON")
	doc       = flag.String("doc", "", "document whose tables are written from the results")
)

func TestMain(m *testing.M) { lab.Main(m, goleak.Find) }

// timing is the managers' configuration that the flags select.
func timing() config.Timing {
	return config.Timing{Profile: config.Profile(*profile), Heartbeat: futago.Duration(*heartbeat)}
}

// The faults that every pair knows.
const (
	plannedSwitch = "planned switch"
	hostCut       = "host cut off"
	powerOff      = "power off"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// measure does each fault so many times.
func measure(t *testing.T, s subject, faults []fault) (rows []row) {
	t.Helper()
	for _, f := range faults {
		t.Run(f.name, func(t *testing.T) {
			r := row{Pair: s.name(), Fault: f.name}
			for range *rounds {
				r.Rounds = append(r.Rounds, run(t, s, f))
				t.Log(r.Rounds[len(r.Rounds)-1])
			}
			rows = append(rows, r)
		})
	}
	return rows
}

// TestFutago loses no trap and gives the floating address to one host at a time.
func TestFutago(t *testing.T) {
	var prefix netip.Prefix
	if *floating != "" {
		prefix = netip.MustParsePrefix(*floating)
	}
	p := newPair(t, timing(), prefix)
	save(t, "failover-"+*profile, measure(t, p, p.faults()))
}

// TestKeepalived is the comparison. It shows as well that two hosts with one
// address are noticed: keepalived leaves the address where it was killed.
func TestKeepalived(t *testing.T) {
	adverts := []time.Duration{100 * time.Millisecond}
	if *rounds > 1 {
		adverts = append(adverts, time.Second) // its default, too slow for every day
	}
	var rows []row
	for _, advert := range adverts {
		t.Run(advert.String(), func(t *testing.T) {
			k := newKeepalived(t, advert)
			rows = append(rows, measure(t, k, k.faults())...)
		})
	}
	for _, r := range rows {
		for _, x := range r.Rounds {
			// Now and then a part of it lives long enough to say good-bye, and the other one
			// takes the address before it would miss an advert.
			if r.Fault == keepalivedKilled && x.Taken != nil && *x.Taken > 100 && x.Overlap == 0 {
				t.Errorf("%s: the dead keepalived's address was taken, and no overlap seen: %s", r.Pair, x)
			}
		}
	}
	save(t, "failover-keepalived", rows)
}
