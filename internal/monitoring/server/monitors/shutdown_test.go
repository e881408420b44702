package monitors_test

import (
	"context"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/task/tasktest"
)

// rebootingHost is node n1, which answers ping while its agent is connected.
type rebootingHost struct {
	linuxHost
	presence atomic.Pointer[monitoring.Presence]
	broken   atomic.Bool
}

func (h *rebootingHost) Presence(futago.FacilityID) monitoring.Presence { return *h.presence.Load() }

func (h *rebootingHost) is(p monitoring.Presence, length time.Duration) {
	h.presence.Store(&p)
	time.Sleep(length)
}

func TestSimHostShutsDown(t *testing.T) {
	up := monitoring.Presence{Connected: true, Capable: true}
	rebooting := func() monitoring.Presence {
		return monitoring.Presence{Departure: monitoring.Stopped, Heard: time.Now(), Shutdown: monitoring.Reboot, ShutdownAt: time.Now()}
	}
	for name, c := range map[string]struct {
		play        func(*tasktest.Sim, *rebootingHost)
		alert, says string
	}{
		"it stays away": {alert: "agent", says: "the host began to reboot at", play: func(s *tasktest.Sim, h *rebootingHost) {
			h.is(rebooting(), time.Minute)
			h.is(monitoring.Presence{}, 0) // all that the next leader sees
			s.Transfer()
			time.Sleep(3*time.Minute + 30*time.Second)
		}},
		"a service stays down": {alert: "ping", says: "no reply", play: func(_ *tasktest.Sim, h *rebootingHost) {
			h.broken.Store(true)
			h.is(rebooting(), time.Minute)
			h.is(up, 3*time.Minute+30*time.Second)
		}},
		"it keeps rebooting": {alert: "agent", says: "the host began to reboot at", play: func(_ *tasktest.Sim, h *rebootingHost) {
			h.is(rebooting(), 3*time.Minute)
			h.is(up, time.Minute)
			h.is(rebooting(), 30*time.Second)
		}},
		"it loses power after its return": {alert: "agent", says: "silent since", play: func(_ *tasktest.Sim, h *rebootingHost) {
			h.is(rebooting(), time.Minute)
			h.is(up, time.Minute)
			h.is(monitoring.Presence{Departure: monitoring.Silent, Heard: time.Now()}, 0)
		}},
	} {
		t.Run(name, func(t *testing.T) {
			tasktest.Run(t, func(s *tasktest.Sim) {
				h := &rebootingHost{}
				h.is(up, 0)
				s.SetAgents(h)
				s.OnCheck(func(context.Context, *monitoring.Check, *futago.Node) monitoring.Result {
					if h.Presence("").Connected && !h.broken.Load() {
						return monitoring.Result{{}}
					}
					return monitoring.Result{{Outcome: monitoring.Failed, Message: "no reply"}}
				})
				s.AddNodes("n1")
				s.Set(monitoring.Monitors, `{"name":"agent","on":"n1","every":"5s","agent":{}}`)
				s.Set(monitoring.Monitors, `{"name":"ping","on":"n1","every":"30s","confirm":2,"ping":{}}`)
				h.is(up, time.Minute)
				h.is(rebooting(), 150*time.Second)
				h.is(up, 4*time.Minute)

				began := time.Now()
				c.play(s, h)
				awaitAlerts(s, true)
				if early := s.Alerts(alert.Query{On: "n1"}); len(early) > 0 && c.says != "silent since" {
					t.Fatalf("got %+v within the wait", early)
				}
				time.Sleep(70 * time.Second)
				list := s.Alerts(alert.Query{Name: c.alert})
				if len(list) != 1 || !strings.Contains(list[0].Message, c.says) {
					t.Fatalf("got %+v", list)
				}
				if c.alert == "ping" && list[0].FirstSeen.Sub(began).Abs() > 31*time.Second {
					t.Errorf("the fault of %s is dated %s", began, list[0].FirstSeen)
				}
			})
		})
	}
}

// rebootingParent has the agent of n1 only.
type rebootingParent struct{ rebootingHost }

func (h *rebootingParent) Presence(node futago.FacilityID) monitoring.Presence {
	if node != "n1" {
		return monitoring.Presence{}
	}
	return h.rebootingHost.Presence(node)
}

func TestSimParentShutsDown(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		up := monitoring.Presence{Connected: true, Capable: true}
		h := &rebootingParent{}
		h.is(up, 0)
		s.SetAgents(h)
		s.OnCheck(func(_ context.Context, _ *monitoring.Check, n *futago.Node) monitoring.Result {
			if h.Presence("n1").Connected && (n.ID != "app" || !h.broken.Load()) {
				return monitoring.Result{{}}
			}
			return monitoring.Result{{Outcome: monitoring.Failed, Message: "no reply"}}
		})
		s.AddNodes("n1", "n2", "app", "redundant", "unrelated")
		s.Set(monitoring.Monitors, `{"name":"agent","on":"n1","every":"5s","agent":{}}`)
		s.Set(monitoring.Monitors, `{"name":"ping","on":"ALL","every":"30s","confirm":2,"ping":{}}`)
		s.Set(alert.Dependencies, `{"name":"one","on":["app"],"parents":["n1"]}`)
		s.Set(alert.Dependencies, `{"name":"two","on":["redundant"],"parents":["n1","n2"]}`)
		s.Set(alert.Dependencies, `{"name":"other","on":["unrelated"],"parents":["n1"],"only":["http"]}`)
		alerting := func(want string) {
			t.Helper()
			var nodes []string
			for _, a := range s.Alerts(alert.Query{Name: "ping"}) {
				if a.Open() && a.Node != "n2" {
					nodes = append(nodes, a.Node)
				}
			}
			slices.Sort(nodes)
			if got := strings.Join(nodes, " "); got != want {
				t.Fatalf("got alerts on %q, want %q", got, want)
			}
		}
		h.is(up, time.Minute)
		h.broken.Store(true)
		h.is(monitoring.Presence{Departure: monitoring.Stopped, Heard: time.Now(), Shutdown: monitoring.Reboot, ShutdownAt: time.Now()}, 3*time.Minute)
		alerting("redundant unrelated")
		h.is(up, 110*time.Second)
		alerting("")
		time.Sleep(time.Minute)
		alerting("app")
	})
}
