package fencing

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/futago/futago/internal/failover/fence"
	"github.com/futago/futago/internal/failover/fence/rule"
	"github.com/futago/futago/internal/futago"
)

// site is manager a's surroundings. A device's name says how it behaves; each call takes a second.
type site struct {
	*Fencer
	sync.Mutex
	names                string
	situation            Situation
	need                 rule.Need
	silent               bool
	cutOff               bool // only a fresh look shows that
	hostOff              bool
	neighbourOff, broken bool
	start                time.Time
	story                []string
}

func (s *site) note(what string) {
	s.story = append(s.story, fmt.Sprint(what, "@", time.Since(s.start).Truncate(time.Second)))
}

func (s *site) with(f func()) {
	s.Lock()
	defer s.Unlock()
	f()
}

func (s *site) Devices(context.Context) (list []fence.Device) {
	for name := range strings.FieldsSeq(s.names) {
		list = append(list, fence.Device{Name: name, Plug: name, StayOff: name == "stays"})
	}
	return list
}

func (s *site) Call(ctx context.Context, d fence.Device, a fence.Action) (r fence.Result, err error) {
	took := time.Second
	if d.Name == "hangs" {
		took, err = time.Minute, errors.New("timeout")
	}
	select {
	case <-ctx.Done():
		return r, ctx.Err()
	case <-time.After(took):
	}
	s.with(func() {
		switch {
		case err != nil:
		case s.broken:
			err = errors.New("no route")
		case d.Name == "other":
			r.Off = true
		case d.Name == "neighbour":
			s.neighbourOff = a == fence.PowerOff || a == fence.Query && s.neighbourOff
			r.Off = s.neighbourOff
		case a == fence.Query:
			r.Off = s.hostOff
		case d.Name == "readonly":
			err = errors.New("denied")
		case d.Name == "idle":
		default:
			r.Off = a == fence.PowerOff && d.Name != "terse"
			s.hostOff, s.situation.ControllerAnswers = a == fence.PowerOff, false
			s.note(string(a))
		}
	})
	return r, err
}

func (s *site) Situation() (v Situation) { s.with(func() { v = s.situation }); return v }
func (s *site) VoteNeed() (v rule.Need)  { s.with(func() { v = s.need }); return v }
func (s *site) PeerAnswers(context.Context) (v bool) {
	s.with(func() { v = !s.silent && !s.hostOff })
	return v
}

func (s *site) Healthy() (v bool) {
	s.with(func() { v = !s.cutOff && !s.situation.Unhealthy })
	return v
}

func (s *site) Report(futago.Severity, string) {}

func (s *site) VerifyLeader(context.Context) error {
	if !s.Situation().Led {
		return errors.New("deposed")
	}
	return nil
}

func (s *site) Begin() func(context.Context) {
	return func(context.Context) { s.with(func() { s.need = rule.Need{}; s.note("proof") }) }
}

func (s *site) cut() {
	s.with(func() { s.need.Since, s.silent = time.Now(), true })
	s.Wake()
}

func TestSimFencer(t *testing.T) {
	leader := Situation{Led: true}
	cut := func(_ *testing.T, s *site) { s.cut() }
	cutOff := func(_ *testing.T, s *site) {
		s.with(func() { s.cutOff = true })
		s.cut()
	}
	groups := func(_ *testing.T, s *site) { s.GroupsWait(true) }
	drill := func(t *testing.T, s *site) {
		if _, err := s.Drill(t.Context(), "", "eve"); err != nil {
			t.Error(err)
		}
	}
	for name, c := range map[string]struct {
		devices       string
		situation     Situation
		fault         func(*testing.T, *site)
		story, status string
	}{
		"the leader goes first":       {"bmc", leader, cut, "off@3s proof@3s on@4s", "powered host b off"},
		"the standby waits":           {"stays", Situation{}, cut, "off@8s proof@8s", ""},
		"an unhealthy leader is last": {"stays", Situation{Led: true, Unhealthy: true}, cut, "off@13s proof@13s", ""},
		"so is a cut-off leader":      {"stays", leader, cutOff, "off@13s proof@13s", ""},
		"and a cut-off standby":       {"stays", Situation{}, cutOff, "off@18s proof@18s", ""},
		"maintenance gets time":       {"stays", Situation{Led: true, Maintenance: true}, cut, "off@18s proof@18s", ""},
		"a controller gets time":      {"stays", Situation{Led: true, ControllerAnswers: true}, cut, "off@18s proof@18s", ""},
		"a host that is off stays off": {"bmc", Situation{}, func(_ *testing.T, s *site) {
			s.with(func() { s.hostOff = true })
			s.cut()
		}, "proof@1s", "confirmed that host b is off"},
		"the peer returns in time": {"bmc", Situation{}, func(_ *testing.T, s *site) {
			s.cut()
			time.Sleep(6 * time.Second)
			s.with(func() { s.need = rule.Need{} })
		}, "", ""},
		"the next device":         {"readonly stays", leader, cut, "off@9s proof@9s", "did not power the host off: denied"},
		"success without effect":  {"idle", leader, cut, "", "State:failing"},
		"success without a state": {"terse", leader, cut, "off@3s proof@4s on@5s", "State:healthy"},
		"the device fails too": {"bmc", leader, func(_ *testing.T, s *site) {
			s.with(func() { s.broken = true })
			s.cut()
		}, "", "State:failing"},
		"a failing device is last": {"hangs stays", leader, cut, "off@3s proof@3s", "timeout"},
		"another machine":          {"other", leader, cut, "", "controls another machine"},
		"no device":                {"", leader, cut, "", "no fence device): make sure that it is powered off, then run futago fence confirm b on host a; do not restart host a before that"},
		"an operator confirms": {"hangs", leader, func(t *testing.T, s *site) {
			if s.Confirm(t.Context(), "eve") == nil {
				t.Error("a host that answers was confirmed off")
			}
			s.cut()
			time.Sleep(9 * time.Second)
			if err := s.Confirm(t.Context(), "eve"); err != nil || !s.Off() {
				t.Error("not confirmed:", err)
			}
			s.Contact()
			if s.Off() {
				t.Error("the proof outlived a contact")
			}
		}, "proof@9s", "eve confirmed"},
		"a stale manager": {"bmc", leader, func(t *testing.T, s *site) {
			s.with(func() { s.need.Refusal = errors.New("stale") })
			s.cut()
			if s.Confirm(t.Context(), "eve") == nil {
				t.Error("it took a confirmation")
			}
		}, "", "stale"},
		"a cut-off leader waits for a group too": {"stays", leader, func(_ *testing.T, s *site) {
			s.with(func() { s.cutOff = true })
			s.GroupsWait(true)
		}, "off@12s proof@12s", ""},
		"for a group":      {"stays", leader, groups, "off@2s proof@2s", ""},
		"a deposed leader": {"bmc", Situation{}, groups, "", "deposed): make sure that it is powered off, then run futago fence confirm b on host a WaitingFact"},
		"a drill":          {"stays", leader, drill, "off@1s proof@2s on@3s", "powered on again"},
		"a drill fails":    {"readonly", leader, drill, "", "State:failing"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := &site{names: c.devices, situation: c.situation}
				s.Fencer = New(s, futago.MemberA, 500*time.Millisecond, filepath.Join(t.TempDir(), VerdictFile))
				go s.Run(t.Context())
				time.Sleep(90 * time.Second)
				s.with(func() { s.start = time.Now() })
				c.fault(t, s)
				time.Sleep(5 * time.Minute)
				if want := s.Off() && name != "a drill"; s.Lost() != want {
					t.Errorf("lost: %t", !want)
				}
				status := fmt.Sprintf("%+v %+v", s.Status(), s.Status().Drill)
				s.with(func() {
					if got := strings.Join(s.story, " "); got != c.story || !strings.Contains(status, c.status) {
						t.Errorf("got %q, want %q; status %s", got, c.story, status)
					}
				})
			})
		})
	}
}

func TestSimFencer_DrillOutlastsRestart(t *testing.T) {
	for name, c := range map[string]struct {
		device  string
		runs    time.Duration
		problem string
	}{
		"passed":          {"bmc", time.Minute, ""},
		"another machine": {"neighbour", time.Minute, "controls another machine"},
		"its own host":    {"bmc", time.Second / 2, "stopped during its drill"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				path := filepath.Join(t.TempDir(), VerdictFile)
				start := func(ctx context.Context) *site {
					s := &site{names: c.device}
					s.Fencer = New(s, futago.MemberA, 500*time.Millisecond, path)
					go s.Run(ctx)
					time.Sleep(time.Minute)
					return s
				}
				ctx, stop := context.WithTimeout(t.Context(), time.Minute+c.runs)
				defer stop()
				if _, err := start(ctx).Drill(ctx, "", "eve"); err != nil {
					t.Fatal(err)
				}
				time.Sleep(2 * time.Minute)
				s := start(t.Context())
				s.cut()
				time.Sleep(time.Minute)
				h, good := s.Status().Devices[0], c.problem == ""
				if s.Off() != good || h.DrilledAt.IsZero() == good || (h.State == fence.Healthy) != good || !strings.Contains(h.Problem, c.problem) {
					t.Errorf("fenced: %t, %+v", s.Off(), h)
				}
			})
		})
	}
}
