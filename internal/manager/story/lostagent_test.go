package story

import (
	"context"
	"fmt"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/report"
	"github.com/futago/futago/internal/site/display"
	"github.com/futago/futago/internal/task/tasktest"
)

// agentHosts are the nodes alone and pinged, whose agents check their memory while they are connected.
type agentHosts struct {
	*tasktest.Sim
	connected atomic.Bool
	// expected says that the leader is too new to miss them.
	expected atomic.Bool
	sent     uint64
}

func (h *agentHosts) Presence(futago.FacilityID) monitoring.Presence {
	if !h.connected.Load() {
		return monitoring.Presence{Expected: h.expected.Load()}
	}
	return monitoring.Presence{Connected: true, Capable: true, Polled: time.Now()}
}
func (*agentHosts) News(...futago.FacilityID) {}
func (*agentHosts) Prod(...futago.FacilityID) {}
func (*agentHosts) Served(a futago.Agent) (current, former []futago.FacilityID, _ error) {
	return []futago.FacilityID{futago.FacilityID(a.ID)}, nil, nil
}

func newAgentHosts(s *tasktest.Sim) *agentHosts {
	h := &agentHosts{Sim: s}
	s.SetAgents(h)
	s.OnCheck(func(context.Context, *monitoring.Check, *futago.Node) monitoring.Result { return monitoring.Result{up} })
	s.AddNodes("alone", "pinged")
	s.Set(alert.Silences, `{"name":"install-alone","on":["alone"],"alerts":["agent-connection"],"until":%q}`, time.Now().Add(time.Hour).Format(time.RFC3339))
	s.Set(monitoring.Monitors, `{"name":"memory","on":"linux","every":"30s","memory":{}}`)
	s.Set(monitoring.Monitors, `{"name":"ping","on":"pinged","every":"30s","ping":{}}`)
	return h
}

func (h *agentHosts) pass(length time.Duration, connected bool) {
	h.connected.Store(connected)
	for range length / (30 * time.Second) {
		time.Sleep(30 * time.Second)
		if connected {
			h.report("alone")
			h.report("pinged")
		}
	}
}

func (h *agentHosts) report(node futago.FacilityID) {
	engine, agent := h.Leader().Monitors, futago.Agent{ID: string(node)}
	plan, err := engine.Plan(h.Context(), agent)
	h.Must(err)
	h.sent++
	h.Must(engine.Report(h.Context(), agent, monitoring.Report{Entries: []monitoring.Entry{{
		Monitor: "memory", Node: node, Revision: plan.Assignments[0].Revision, At: time.Now(),
		Stream: "s", Number: h.sent, Result: monitoring.Result{up},
	}}}))
}

// outages returns each node's number of outages and whole minutes of downtime.
func (h *agentHosts) outages() string {
	history, err := h.Services().Monitors.MetricHistory(h.Context())
	h.Must(err)
	r, err := report.Available(h.Context(), history, report.Period{From: tasktest.Epoch, To: time.Now()}, report.Query{})
	h.Must(err)
	text := ""
	for _, row := range r.Rows {
		text += fmt.Sprintf("%s %d %.0f;", row.Node, row.Outages, row.Down/60)
	}
	return text
}

func TestSimFirstConnectionEndsTheInstallation(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		ops := s.RouteAll()
		h := newAgentHosts(s)
		notified := func() bool {
			return slices.ContainsFunc(ops.Accepted(), func(m tasktest.Accepted) bool {
				return slices.ContainsFunc(m.Alerts, func(n alert.Notice) bool { return n.Node == "alone" })
			})
		}
		h.pass(5*time.Minute, false)
		if notified() {
			s.Errorf("a host is notified while its agent is being installed: %+v", ops.Accepted())
		}
		h.pass(time.Minute, true)
		s.Transfer()
		h.pass(2*time.Minute, false)
		if !notified() {
			s.Errorf("the loss of a new host is not notified: %+v", s.Alerts(alert.Query{}))
		}
	})
}

func TestSimHostWithALostAgentIsDownUnlessItAnswers(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		h := newAgentHosts(s)
		h.pass(5*time.Minute, true)
		h.pass(5*time.Minute, false)
		h.expected.Store(true)
		s.Transfer()
		h.pass(30*time.Second, false)
		state := statusOf(s, "alone").State
		if state != display.Outage {
			s.Errorf("under a new leader, alone is %s", state)
		}
		h.expected.Store(false)
		h.pass(5*time.Minute+30*time.Second, false)
		alone, pinged := statusOf(s, "alone"), statusOf(s, "pinged")
		if alone.State != display.Outage || *alone.Available > 50 || pinged.State == display.Outage || *pinged.Available != 100 {
			s.Errorf("alone is %s with %v%%, and pinged %s with %v%%", alone.State, *alone.Available, pinged.State, *pinged.Available)
		}
		for _, length := range []time.Duration{5 * time.Minute, 70 * time.Minute} { // then the hour is stored
			h.pass(length, true)
			got, state := h.outages(), statusOf(s, "alone").State
			if got != "alone 1 11;pinged 0 0;" || state != display.Operational {
				s.Errorf("after %s, alone is %s, and the report has %s", length, state, got)
			}
		}
	})
}

func TestSimLostAgentSaysWhetherItsHostAnswers(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		h := newAgentHosts(s)
		h.pass(time.Minute, true)
		h.pass(2*time.Minute, false)
		says := func(node string, kinds ...*fact.Kind) bool {
			open := s.Alerts(alert.Query{Name: monitoring.AgentConnection, On: node})
			return len(open) == 1 && fact.Find(open[0].Fact, kinds...) != nil
		}
		if !says("pinged", alertfact.HostAnswers) || says("alone", alertfact.HostAnswers, alertfact.HostFailsToo) {
			s.Errorf("while ping succeeds: %+v", s.Alerts(alert.Query{}))
		}
		s.OnCheck(func(context.Context, *monitoring.Check, *futago.Node) monitoring.Result {
			return monitoring.Result{down}
		})
		h.pass(3*time.Minute, false)
		if !says("pinged", alertfact.HostFailsToo) {
			s.Errorf("after ping has failed: %+v", s.Alerts(alert.Query{}))
		}
	})
}
