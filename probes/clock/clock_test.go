package clock

import (
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/probes/probetest"
)

// The machine that runs the tests keeps its clock, so what the clocks show is
// made up here, and all else is real.
func TestLook(t *testing.T) {
	var shown reading
	p := &Probe{read: func() reading { return shown }}
	pass := func(running, suspended, set time.Duration) {
		shown.running += running
		shown.passed += running + suspended
		shown.wall += running + suspended + set
	}
	pass(time.Hour, time.Minute, 400_000*time.Hour) // what was before is not known
	for _, tc := range []struct {
		name                    string
		running, suspended, set time.Duration
		says                    []string
	}{
		{name: "the first look"},
		{name: "time passes", running: time.Second},
		{name: "the time daemon at work", running: time.Second, set: 99 * time.Millisecond},
		{name: "a step forward", running: time.Second, set: 3200 * time.Millisecond, says: []string{"the clock of this host was set forward by 3.2s", "time service"}},
		{name: "told once", running: time.Second},
		{name: "a step back", running: time.Second, set: -time.Hour, says: []string{"set back by 1h0m0s"}},
		{name: "a sleep is no step", running: time.Second, suspended: 12 * time.Second, says: []string{"this host was suspended for 12s;", "must not sleep"}},
		{name: "a sleep that the clock missed", running: time.Second, suspended: time.Minute, set: -time.Minute, says: []string{"suspended for 1m0s, and its clock was set back by 1m0s"}},
		{name: "a long time without looks", running: 1000 * time.Hour},
	} {
		t.Run(tc.name, func(t *testing.T) {
			pass(tc.running, tc.suspended, tc.set)
			err := p.Look(t.Context())
			if tc.says != nil {
				probetest.Expect(t, err, futago.CodeUnavailable, tc.says...)
			} else if err != nil {
				t.Error(err)
			}
		})
	}
}

func TestLook_Least(t *testing.T) {
	var shown reading
	p := &Probe{Least: time.Second, read: func() reading { return shown }}
	for set, code := range map[time.Duration]futago.Code{999 * time.Millisecond: "", -time.Second: futago.CodeUnavailable} {
		shown.passed += time.Hour
		shown.running += time.Hour
		shown.wall += time.Hour
		if err := p.Look(t.Context()); err != nil {
			t.Fatal(err)
		}
		shown.wall += set
		if err := p.Look(t.Context()); futago.CodeOf(err) != code {
			t.Errorf("set by %s: %v", set, err)
		}
	}
}

// The clocks of a host that is left alone agree, however busy it is.
func TestLook_ThisHost(t *testing.T) {
	p := &Probe{Least: 20 * time.Millisecond}
	for end := time.Now().Add(200 * time.Millisecond); time.Now().Before(end); {
		if err := p.Look(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
}

func BenchmarkLook(b *testing.B) {
	p := &Probe{}
	for b.Loop() {
		if err := p.Look(b.Context()); err != nil {
			b.Fatal(err)
		}
	}
}
