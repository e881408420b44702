package monitors_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/task/tasktest"
)

// linuxHost is the agent of node n1. It reports what a test has set, for the monitors of its plan.
type linuxHost struct {
	s    *tasktest.Sim
	ops  *tasktest.Receiver
	seen int // messages

	results   map[string]monitoring.Result
	incidents []monitoring.Incident
	number    uint64

	mu  sync.Mutex
	old bool
}

func (h *linuxHost) Presence(futago.FacilityID) monitoring.Presence {
	h.mu.Lock()
	defer h.mu.Unlock()
	return monitoring.Presence{Connected: true, Capable: true, WatchesHost: !h.old, Relays: true, Polled: time.Now()}
}

func (*linuxHost) Served(futago.Agent) (current, former []futago.FacilityID, _ error) {
	return []futago.FacilityID{"n1"}, nil, nil
}
func (*linuxHost) News(...futago.FacilityID) {}
func (*linuxHost) Prod(...futago.FacilityID) {}

func newLinuxHost(s *tasktest.Sim, checks ...string) *linuxHost {
	h := &linuxHost{s: s, ops: s.RouteAll(), results: map[string]monitoring.Result{}}
	s.SetAgents(h)
	s.AddNodes("n1")
	for _, check := range checks {
		s.Set(monitoring.Monitors, `{"name":%q,"on":"n1",%[1]q:{}}`, check)
	}
	return h
}

// report runs each check once, and lets the messages arrive.
func (h *linuxHost) report() {
	h.s.Helper()
	agent := futago.Agent{ID: "agent"}
	var r monitoring.Report
	h.s.Await("the report", func() error {
		ctx, cancel := context.WithTimeout(h.s.Context(), 10*time.Second)
		defer cancel()
		engine := h.s.Leader().Monitors
		plan, err := engine.Plan(ctx, agent)
		if err != nil {
			return err
		}
		for _, a := range plan.Assignments[len(r.Entries):] {
			h.number++
			e := monitoring.Entry{Stream: "s", Number: h.number, Monitor: a.Monitor, Node: a.Node, Revision: a.Revision, At: time.Now()}
			e.Result = slices.Clone(h.results[a.Monitor])
			if a.Check.System != nil && a.Request == "" {
				e.Incidents, h.incidents = h.incidents, nil
			}
			r.Entries = append(r.Entries, e)
		}
		return engine.Report(ctx, agent, r)
	})
	time.Sleep(20 * time.Second)
}

// tells reports twice, and compares the messages about the node since its last call.
func (h *linuxHost) tells(want ...string) {
	h.s.Helper()
	h.report()
	h.report()
	var got []string
	accepted := h.ops.Accepted()
	for _, m := range accepted[h.seen:] {
		for _, n := range m.Alerts {
			if n.Node == "n1" && n.Reason != alert.Closed {
				got = append(got, fmt.Sprint(n.Priority, " ", n.Name, " ", n.Key))
			}
		}
	}
	h.seen = len(accepted)
	slices.Sort(got)
	slices.Sort(want)
	if !slices.Equal(slices.Compact(got), want) {
		h.s.Fatalf("got the messages %q, want %q", got, want)
	}
}

func (h *linuxHost) resolve(key string) {
	for _, a := range h.s.Alerts(alert.Query{}) {
		if a.Key == key {
			h.s.Operate(alert.Operation{Action: alert.ActionResolve, IDs: []uint64{a.ID}})
		}
	}
	time.Sleep(5 * time.Second)
}

func (h *linuxHost) failedUnits(names ...string) {
	r := monitoring.Result{{}}
	for _, name := range names {
		r = append(r, monitoring.Item{Key: name, Outcome: monitoring.Failed, Message: "it has failed", Owners: []string{name}})
	}
	h.results["systemd_units"] = r
}

func (h *linuxHost) statuses() (lines []string) {
	page, err := h.s.Leader().Monitors.Status(h.s.Context(), monitoring.Query{Limit: 100})
	h.s.Must(err)
	for _, status := range page.Statuses {
		lines = append(lines, fmt.Sprint(status.Monitor, " ", status.Worst()))
	}
	return lines
}

// betweenSteps may change the leader. Nothing that a host's checks remember may depend on that.
func (h *linuxHost) betweenSteps() {
	if h.s.Rand.IntN(2) == 0 {
		h.s.Transfer()
		time.Sleep(5 * time.Second)
	}
}

func TestSimUnitsThatHadAlreadyFailed(t *testing.T) {
	tasktest.Seeds(t, 3, func(s *tasktest.Sim) {
		h := newLinuxHost(s, "systemd_units")
		h.failedUnits("a.service", "b.service")
		h.tells("warning systemd_units already-failed")
		h.betweenSteps()
		h.failedUnits("a.service", "b.service", "new.service")
		h.tells("warning systemd_units new.service")
		h.resolve(monitoring.AlreadyFailedKey)
		h.betweenSteps()
		h.tells()
		h.betweenSteps()
		h.results["systemd_units"] = monitoring.Result{{Partial: true}} // a boot
		h.tells()
		h.betweenSteps()
		h.failedUnits("a.service", "new.service")
		h.tells()
		h.betweenSteps()
		h.failedUnits("a.service", "b.service")
		h.tells("ok systemd_units new.service", "warning systemd_units b.service")

		s.Set(monitoring.Monitors, `{"name":"own","on":"n1","systemd":{"unit":"b"}}`)
		h.results["own"] = monitoring.Result{{Outcome: monitoring.Failed}}
		h.tells("critical own ")
		s.Set(monitoring.Monitors, `{"name":"own","on":"n1","disabled":true,"systemd":{"unit":"b"}}`)
		h.tells("removed own ")
		h.failedUnits("a.service")
		h.tells("ok systemd_units b.service")

		s.Set(monitoring.Monitors, `{"name":"own","on":"n1","systemd":{"unit":"b"}}`)
		h.failedUnits("a.service", "b.service")
		h.tells("critical own ")
		s.Set(monitoring.Monitors, `{"name":"own","on":"n1","disabled":true,"systemd":{"unit":"b"}}`)
		h.tells("removed own ", "warning systemd_units b.service")
	})
}

func TestSimLostPartsOfAHost(t *testing.T) {
	tasktest.Seeds(t, 3, func(s *tasktest.Sim) {
		h := newLinuxHost(s, "disk", "bonds", "raid")
		h.results["raid"] = monitoring.NothingToCheck()
		h.results["disk"] = monitoring.Result{{Key: "/"}, {Key: "/a"}, {Key: "/b"}, {Key: "/usb", Transient: true}}
		h.results["bonds"] = monitoring.Result{{Key: "eth0"}, {Key: "eth1"}, {Key: "eth2"}, {Key: "unused", Outcome: monitoring.Down}}
		h.tells()
		if got := strings.Join(h.statuses(), ","); got != "agent-connection ok,bonds ok,disk ok" {
			s.Errorf("got the statuses %s", got)
		}
		h.betweenSteps()
		h.results["disk"] = monitoring.Result{{Key: "/"}, {Key: "/a", ReadOnly: true}}
		h.results["bonds"] = monitoring.Result{{Key: "eth0"}, {Key: "eth1", Outcome: monitoring.Down}}
		h.tells("critical disk /a", "critical disk /b", "warning bonds eth1", "warning bonds eth2")
		h.betweenSteps()
		for _, key := range []string{"/a", "/b", "eth2"} {
			h.resolve(key)
		}
		h.betweenSteps()
		h.tells()
		h.betweenSteps()
		h.results["bonds"] = monitoring.Result{{Key: "eth0"}, {Key: "eth1"}}
		h.tells("ok bonds eth1")
	})
}

func TestSimIncidents(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		h := newLinuxHost(s, "system", "systemd_units")
		h.results["system"] = monitoring.Result{{}}
		h.failedUnits()
		h.incidents = []monitoring.Incident{{Kind: monitoring.Rebooted}, {Kind: "later"}}
		h.tells()
		h.incidents = []monitoring.Incident{{Kind: monitoring.OutOfMemory, Program: "db", UnitFailed: true, Unit: "db.service", Owners: []string{"db.service"}}}
		h.failedUnits("db.service")
		h.tells("warning systemd_units db.service")
		h.incidents = []monitoring.Incident{{Kind: monitoring.Crashed}, {Kind: monitoring.OutOfMemory, Program: "java"}}
		h.tells("warning host-crashed ", "warning out-of-memory java")
		s.Transfer()
		h.incidents = []monitoring.Incident{{Kind: monitoring.Crashed}, {Kind: monitoring.OutOfMemory, Program: "java"}}
		h.tells("warning host-crashed ")
		for _, a := range s.Alerts(alert.Query{On: "n1"}) {
			if left := time.Until(a.ExpiresAt); a.Source == alert.FromSystem && (left < 23*time.Hour || left > 24*time.Hour) {
				s.Errorf("%s expires in %s", a.Name, left)
			}
		}
	})
}

func TestSimOlderAgentGetsOneFinding(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		h := newLinuxHost(s, "system", "systemd_units", "raid")
		h.mu.Lock()
		h.old = true
		h.mu.Unlock()
		for _, monitor := range []string{"system", "systemd_units", "raid"} {
			h.results[monitor] = monitoring.Unknown("the agent does not know this check; upgrade it")
		}
		h.tells()
		findings := s.Leader().Monitors.Findings()
		if len(findings) != 1 || fact.Arg(findings[0], "nodes") != "n1" || !slices.Contains(h.statuses(), "raid not monitored") {
			s.Errorf("got %v and %q", findings, h.statuses())
		}
		h.mu.Lock()
		h.old = false
		h.mu.Unlock()
		h.tells() // the upgraded agent sends what was left in its outbox
		h.results = map[string]monitoring.Result{"system": {{}}, "raid": monitoring.Unknown("sysfs is unreadable")}
		h.failedUnits("a.service")
		h.tells("unknown raid ", "warning systemd_units already-failed")
	})
}
