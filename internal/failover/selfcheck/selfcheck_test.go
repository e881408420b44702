package selfcheck

import (
	"fmt"
	"testing"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/futago"
)

// race explores two hosts that cannot reach each other, but can both reach their fence devices:
// each result of their looks, and each time that their orders can take within a step.
// It returns the first outcome in which a host that should survive is powered off.
func race(delay func(led, unhealthy bool, step time.Duration) time.Duration) string {
	const step = 5 * time.Second
	for sick := range 4 {
		leaderSick, standbySick := sick&1 != 0, sick&2 != 0
		leaderOrders, standbyOrders := delay(true, leaderSick, step), delay(false, standbySick, step)
		for took := time.Second; took < step; took += time.Second {
			// A host sends its order unless it has lost power by then, and an order outlives its sender.
			leaderOff := standbyOrders <= leaderOrders+took
			standbyOff := leaderOrders <= standbyOrders+took
			bothOff := leaderOff && standbyOff
			healthyOff := (leaderOff && !leaderSick && standbySick) || (standbyOff && !standbySick && leaderSick)
			if bothOff || healthyOff {
				return fmt.Sprintf("leader sick %t, off %t; standby sick %t, off %t", leaderSick, leaderOff, standbySick, standbyOff)
			}
		}
	}
	return ""
}

func TestModel_FenceRace(t *testing.T) {
	for name, c := range map[string]struct {
		delay func(led, unhealthy bool, step time.Duration) time.Duration
		want  string
	}{
		"the rule": {Delay, ""},
		"without the look": {
			func(led, _ bool, step time.Duration) time.Duration { return Delay(led, false, step) },
			"leader sick true, off false; standby sick false, off true",
		},
		// A standby cannot tell a cut-off leader from a healthy one behind a partition.
		"a healthy standby skips its delay": {
			func(led, unhealthy bool, step time.Duration) time.Duration {
				return Delay(led || !unhealthy, unhealthy, step)
			},
			"leader sick false, off true; standby sick false, off true",
		},
	} {
		got := race(c.delay)
		if got != c.want {
			t.Errorf("%s: found %q, want %q", name, got, c.want)
		}
	}
}

func TestFault_NamesTheCause(t *testing.T) {
	failing := func(name string) futago.CheckStatus {
		return futago.CheckStatus{Name: name, State: futago.CheckFailing, Switch: true}
	}
	for want, checks := range map[string][]futago.CheckStatus{
		"":                                     {failing("clock"), {Name: Disk, State: futago.CheckFailing}, {Name: Network, State: futago.CheckUnknown, Switch: true}},
		"the network of host a is faulty":      {failing(Names), failing(Network)},
		"the disk of host a is faulty or slow": {failing(Disk)},
		"host a cannot resolve names":          {failing(Names)},
	} {
		got := fact.Text(Fault("a", checks))
		if got != want {
			t.Errorf("%v: got %q, want %q", checks, got, want)
		}
	}
}
