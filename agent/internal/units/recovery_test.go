package units

import (
	"context"
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/monitoringtest"
)

func (h *fakeHost) resetFailed(name string) {
	if h.units[name].Failed() {
		h.set(name, "ActiveState=inactive;SubState=dead;Result=success")
	}
}

// An alert of a unit ends with ok only if the unit has worked since it failed.
func TestRecoveryNeedsARun(t *testing.T) {
	const unit = "dump.service"
	ends := map[alert.Priority]int{}
	for seed := range uint64(300) {
		random := rand.New(rand.NewPCG(seed, 0))
		h := newHost()
		h.noJournal = seed%3 == 0
		h.set("dump.timer", "ActiveState=active;SubState=waiting;Type=;Triggers="+unit)
		h.set(unit, "ActiveState=inactive;SubState=dead;Type=oneshot;TriggeredBy=dump.timer;UnitFileState=static")
		named, all := NewNamed(h, unit), NewAll(h)
		checks := map[string]func(context.Context) (monitoring.Result, error){"systemd_units: {}": all.Check, "systemd: {unit: " + unit + "}": named.Check}
		states := map[string]*monitoring.State{}
		repaired, story := true, ""
		for step := range 12 {
			action := random.IntN(4)
			story += fmt.Sprint(action)
			switch {
			case step == 0: // nothing has already failed
			case action == 0:
				h.startJob(unit)
				h.exit(unit, 1)
				repaired = false
			case action == 1:
				h.startJob(unit)
				h.exit(unit, 0)
				repaired = true
			case action == 2:
				h.resetFailed(unit)
			}
			h.now += journalLag
			for fields, check := range checks {
				r, err := check(t.Context())
				if err != nil {
					t.Fatal(err)
				}
				if states[fields] == nil {
					states[fields] = &monitoring.State{}
				}
				p := monitoring.NewPolicy(monitoringtest.Parse(t, fields))
				p.Confirm = 1
				for _, v := range states[fields].Observe(p, r) {
					ends[v.Priority]++
					if v.Priority.Closes() && (v.Priority == alert.OK) != repaired {
						t.Fatalf("seed %d, %s, after %s: %s: %s", seed, fields, story, v.Priority, v.Message)
					}
				}
			}
		}
	}
	if ends[alert.OK] == 0 || ends[alert.Removed] == 0 {
		t.Errorf("the stories lack an ending: %v", ends)
	}
}

func TestEndOfAFailedService(t *testing.T) {
	for name, c := range map[string]struct {
		then func(*fakeHost, *All)
		want alert.Priority
	}{
		"started":            {func(h *fakeHost, _ *All) { h.start("app.service") }, alert.OK},
		"reset":              {func(h *fakeHost, _ *All) { h.resetFailed("app.service") }, alert.Removed},
		"deleted":            {func(h *fakeHost, _ *All) { delete(h.units, "app.service") }, alert.Removed},
		"started by a boot":  {func(h *fakeHost, a *All) { h.start("app.service"); *a = *NewAll(h) }, alert.OK},
		"left out by a boot": {func(h *fakeHost, a *All) { h.resetFailed("app.service"); *a = *NewAll(h) }, alert.Removed},
	} {
		h := newHost()
		all, p := NewAll(h), monitoring.NewPolicy(monitoringtest.Parse(t, "systemd_units: {}"))
		p.Confirm = 1
		var state monitoring.State
		check := func() []monitoring.Verdict {
			r, err := all.Check(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			return state.Observe(p, r)
		}
		h.start("app.service")
		check()
		h.exit("app.service", 1)
		check()
		c.then(h, all)
		if got := check(); len(got) != 1 || got[0].Priority != c.want {
			t.Errorf("%s: %+v", name, got)
		}
		if got := check(); len(got) > 0 || len(state.Verdicts()) != 1 {
			t.Errorf("%s: later %+v, %+v", name, got, state.Verdicts())
		}
	}
}
