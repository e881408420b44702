package failover

import (
	"fmt"
	"net/netip"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/futago/futago/integration/internal/bmc"
	"github.com/futago/futago/internal/failover/fence"
	"github.com/futago/futago/internal/test/tier"
)

// fencedPair has no witness, and a simulated BMC for each host.
type fencedPair struct {
	*pair
	bmc map[string]*bmc.BMC
}

func (p fencedPair) heal(t *testing.T) {
	t.Helper()
	must(t, p.Lab.HealAll())
	for _, b := range p.bmc {
		b.Power(true)
	}
	p.pair.heal(t)
}

// deviceTimes measures fence_ipmilan alone, on the standby's host.
func (p fencedPair) deviceTimes(t *testing.T) (rows []row) {
	for _, action := range []fence.Action{fence.Query, fence.PowerOff} {
		r := row{Fault: fmt.Sprintf("none: the agent's own time for `%s`", action)}
		for range min(*rounds, 5) {
			device := p.bmc[map[string]string{"a": "b", "b": "a"}[p.Leader()]].Device()
			start := time.Now()
			must(t, p.Lab.Host("d1").Do(func() error {
				_, err := fence.Call(t.Context(), device, action)
				return err
			}))
			r.Rounds = append(r.Rounds, round{Writes: milliseconds(start, time.Now())})
			time.Sleep(p.patience())
			p.heal(t)
		}
		rows = append(rows, r)
	}
	return rows
}

func TestFenced(t *testing.T) {
	if *out == "" {
		tier.Elsewhere(t, "make bench-failover")
	}
	p := fencedPair{pair: newPair(t, timing(), netip.MustParsePrefix(*floating))}
	p.bmc = bmc.Attach(p.Rig, func(d *fence.Device) { d.StayOff = true })
	bmc.BecomeVote(p.Rig)
	off := func(host string) error { p.bmc[host].Power(false); return nil }
	rows := measure(t, p, []fault{
		{name: managerKilled, do: func(host string) error { return unix.Kill(p.manager(host), unix.SIGKILL) }},
		{name: "leader loses power", do: off},
		{name: "standby loses power", standby: true, do: off},
		{name: "partition", standby: true, do: func(string) error { return p.Lab.Cut("a", "b") }},
		{name: "leader cut off, with the standby's delay of 5 s", do: p.Lab.Isolate},
	})
	save(t, "failover-fence", append(rows, p.deviceTimes(t)...))
}

func fenceTable(rows []row) string {
	var b strings.Builder
	b.WriteString("| fault | rounds | no acknowledged write for: p50 ms | max |\n|---|---|---|---|\n")
	for _, r := range rows {
		took := r.times(func(x round) *float64 { return x.Writes })
		fmt.Fprintf(&b, "| %s | %d | %.0f | %.0f |\n", r.Fault, took.N, took.P50, took.Max)
	}
	return b.String() + "\n"
}
