package governor_test

import (
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/controllerlink"
	"github.com/futago/futago/internal/host/governor"
)

// boot is when the host of these tests started to count.
const boot = controllerlink.Instant(1000 * time.Hour)

func TestGovernor_Decide(t *testing.T) {
	type switched struct {
		at    time.Duration
		cause futago.Cause
	}
	byCheck := func(at ...time.Duration) (all []switched) {
		for _, a := range at {
			all = append(all, switched{a, futago.CauseHealth})
		}
		return all
	}
	for _, tc := range []struct {
		name       string
		limit      int
		before     []switched
		now        time.Duration
		peerUnwell bool
		want       governor.Reason
		wait       time.Duration
		says       string
	}{
		{name: "nothing happened", limit: 3, want: governor.ReasonFree},
		{name: "turned off", limit: 0, want: governor.ReasonOff, says: "switches_per_hour"},
		{name: "turned off, and one came from the other host", limit: 0, before: byCheck(0), now: time.Minute, want: governor.ReasonOff},
		{name: "the peer is no better", limit: 3, peerUnwell: true, want: governor.ReasonPeer, says: "not healthy either"},
		{name: "a moment after a planned one", limit: 3, before: []switched{{0, futago.CausePlanned}}, now: 4 * time.Second, want: governor.ReasonHeld, wait: 6 * time.Second, says: "in 6s"},
		{name: "10 s after the first", limit: 3, before: byCheck(0), now: 10 * time.Second, want: governor.ReasonFree},
		{name: "9 s after the second", limit: 3, before: byCheck(0, 10*time.Second), now: 19 * time.Second, want: governor.ReasonHeld, wait: time.Second},
		{name: "10 s after the second", limit: 3, before: byCheck(0, 10*time.Second), now: 20 * time.Second, want: governor.ReasonFree},
		{name: "others do not lengthen the hold", limit: 3, before: []switched{{0, futago.CauseDied}, {time.Second, futago.CauseHung}, {2 * time.Second, futago.CausePlanned}}, now: 12 * time.Second, want: governor.ReasonFree},
		{name: "too many", limit: 3, before: byCheck(0, time.Minute, 2*time.Minute), now: 20 * time.Minute, want: governor.ReasonPerson, wait: 40 * time.Minute, says: "caused 3 switches within an hour: an operator must check"},
		{name: "others do not count", limit: 2, before: []switched{{0, futago.CauseHealth}, {time.Minute, futago.CauseDied}, {2 * time.Minute, futago.CauseSilent}}, now: 20 * time.Minute, want: governor.ReasonFree},
		{name: "an hour after the first", limit: 3, before: byCheck(0, time.Minute, 2*time.Minute), now: time.Hour, want: governor.ReasonFree},
		{name: "more than allowed, by the other host", limit: 1, before: byCheck(0, time.Minute), now: time.Hour, want: governor.ReasonPerson, wait: time.Minute},
	} {
		t.Run(tc.name, func(t *testing.T) {
			g := governor.New(tc.limit)
			for _, s := range tc.before {
				g.Switched(boot.After(s.at), s.cause)
			}
			d := g.Decide(boot.After(tc.now), !tc.peerUnwell)
			if d.Reason != tc.want || d.Wait != tc.wait || d.Allowed() != (tc.want == governor.ReasonFree) {
				t.Errorf("got %+v, want %s, wait %s", d, tc.want, tc.wait)
			}
			if !strings.Contains(d.String(), tc.says) {
				t.Errorf("it says %q, without %q", d, tc.says)
			}
		})
	}
}

func TestGovernor_Reset(t *testing.T) {
	g := governor.New(1)
	g.Switched(boot, futago.CauseHealth)
	now := boot.After(time.Second)
	if d := g.Decide(now, true); d.Reason != governor.ReasonPerson {
		t.Fatalf("got %+v", d)
	}
	g.Reset()
	if d := g.Decide(now, true); !d.Allowed() {
		t.Errorf("after a reset: %+v", d)
	}
}

// TestGovernor_AnyHour: whatever happens, checks never cause more switches in an
// hour than they may, and a peer that stays well is used in the end.
func TestGovernor_AnyHour(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		limit := rapid.IntRange(1, 8).Draw(t, "limit")
		g := governor.New(limit)
		now := boot
		var made []controllerlink.Instant
		for range rapid.IntRange(0, 60).Draw(t, "steps") {
			now = now.After(time.Duration(rapid.Int64Range(0, int64(15*time.Minute)).Draw(t, "later")))
			if rapid.IntRange(0, 9).Draw(t, "event") == 0 {
				g.Switched(now, futago.CauseDied)
				continue
			}
			if g.Decide(now, rapid.Bool().Draw(t, "peer well")).Allowed() {
				g.Switched(now, futago.CauseHealth)
				made = append(made, now)
			}
		}
		for i := limit; i < len(made); i++ {
			if within := made[i].Sub(made[i-limit]); within < time.Hour {
				t.Fatalf("%d switches within %s, allowed are %d in an hour", limit+1, within, limit)
			}
		}
		begin := now
		for d := g.Decide(now, true); !d.Allowed(); d = g.Decide(now, true) {
			if d.Wait <= 0 {
				t.Fatalf("no end of %+v", d)
			}
			if now = now.After(d.Wait); now.Sub(begin) > time.Hour {
				t.Fatalf("after %s a peer that is well is still not used: %+v", now.Sub(begin), d)
			}
		}
	})
}
