package raftfsm

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/futago/futago/internal/config"
)

func TestHostLossDetector(t *testing.T) {
	const (
		ms      = time.Millisecond
		timeout = 200 * ms
		fault   = 1030 * ms // the last contact before the silence
		forever = time.Hour
	)
	refused := func(context.Context, int) bool { return false }
	unanswered := func(ctx context.Context, _ int) bool { <-ctx.Done(); return false }
	for _, c := range []struct {
		name     string
		silence  time.Duration
		noLeader bool
		probe    func(ctx context.Context, attempt int) bool
		probes   int
		checks   []time.Duration // since the fault
	}{
		{name: "healthy leader"},
		{name: "no leader", silence: forever, noLeader: true},
		{name: "power loss", silence: forever, probe: unanswered, probes: 1, checks: []time.Duration{timeout}},
		{name: "closed port", silence: forever, probe: refused, probes: 1, checks: []time.Duration{timeout}},
		{name: "overloaded host", silence: forever, probe: func(context.Context, int) bool { return true }, probes: 1, checks: []time.Duration{3 * timeout}},
		{name: "overloaded host recovers", silence: 3*timeout - ms, probe: func(context.Context, int) bool { return true }, probes: 1},
		{name: "pause below the timeout", silence: timeout - ms, probe: unanswered, probes: 1},
		{name: "both hosts stall", silence: 410 * ms, probes: 2, probe: func(_ context.Context, attempt int) bool {
			if attempt == 1 {
				time.Sleep(300 * ms)
			}
			return false
		}},
		{name: "stall during a power loss", silence: forever, probes: 2, checks: []time.Duration{500 * ms}, probe: func(_ context.Context, attempt int) bool {
			if attempt == 1 {
				time.Sleep(300 * ms)
			}
			return false
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				faultAt := time.Now().Add(fault)
				var checks []time.Duration
				probes := 0
				ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
				defer cancel()
				hostLossDetector{
					timeout: timeout,
					longest: 3 * timeout,
					lastContact: func() time.Time {
						switch since := time.Since(faultAt); {
						case c.noLeader:
							return time.Time{}
						case since >= 0 && since < c.silence:
							return faultAt
						}
						return time.Now()
					},
					reachable: func(ctx context.Context) bool { probes++; return c.probe(ctx, probes) },
					check:     func() { checks = append(checks, time.Since(faultAt)) },
				}.run(ctx)
				if probes != c.probes || !slices.Equal(checks, c.checks) {
					t.Errorf("%d probes and checks at %v, want %d and %v", probes, checks, c.probes, c.checks)
				}
			})
		})
	}
}

// A leader may pause just before its next heartbeat, and needs some time to send one afterwards.
func TestSilenceLimit_StandardForgivesHalfASecond(t *testing.T) {
	timing := Timing{Heartbeat: config.Timing{Profile: config.Standard}.Timers().Heartbeat}
	forgiven := silenceLimit(timing, true) - heartbeatGap(timing)
	if forgiven < 515*time.Millisecond || silenceLimit(timing, true) != 600*time.Millisecond {
		t.Errorf("a limit of %s forgives %s", silenceLimit(timing, true), forgiven)
	}
}

// The vm profile keeps its tolerance for paused hosts.
func TestDetectsHostLoss_Profiles(t *testing.T) {
	for profile, want := range map[config.Profile]bool{config.Fast: true, config.Standard: true, config.VM: false} {
		timing := Timing{Heartbeat: config.Timing{Profile: profile}.Timers().Heartbeat}
		if got := detectsHostLoss(timing, true); got != want {
			t.Errorf("%s: got %t, want %t", profile, got, want)
		}
		if detectsHostLoss(timing, false) {
			t.Errorf("%s: enabled with a third member", profile)
		}
	}
}
