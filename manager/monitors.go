package manager

import (
	"context"
	"encoding/json"
	"net/url"
	"slices"
	"strconv"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/failover/lb"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/device"
	"github.com/futago/futago/internal/private"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/manager/agents"
	"github.com/futago/futago/manager/internal/catalog"
	"github.com/futago/futago/manager/internal/monitors"
)

func (s service) monitors() (*monitors.Engine, error) {
	if l := s.m.leadership.Load(); l != nil {
		return l.Monitors, nil
	}
	return nil, s.ofLeader(agents.ErrNotLeading)
}

// PlanRevision tells the list of agents which monitoring plan is current.
func (o orders) PlanRevision(nodes []futago.FacilityID) (revision string, known bool) {
	if l := o.m.leadership.Load(); l != nil {
		return l.Monitors.PlanRevision(nodes)
	}
	return "", false
}

// TestMonitor validates a monitor like a change, so masked secrets are the stored ones.
func (s service) TestMonitor(ctx context.Context, m monitoring.Monitor) ([]monitoring.Status, error) {
	ses, err := s.m.session()
	if err != nil {
		return nil, err
	}
	e, err := s.monitors()
	if err != nil {
		return nil, err
	}
	on := m.On
	if on == futago.ScopeUnregistered { // valid only in a test
		m.On = futago.ScopeAll
	}
	doc, err := json.Marshal(m)
	if err != nil {
		return nil, err
	}
	b, _, err := catalog.Of(ses.replica, s.m.dir.Keys()).Plan(ctx, monitoring.Monitors, resource.Change{Set: []json.RawMessage{doc}})
	if err != nil {
		return nil, err
	}
	if err := json.Unmarshal(b.Writes[0].Value, &m); err != nil {
		return nil, err
	}
	if err := resource.Open(&m, s.m.dir.Keys()); err != nil {
		return nil, err
	}
	m.On = on
	return e.Test(ctx, &m)
}

func (s service) WalkSNMP(ctx context.Context, q device.WalkRequest) (device.WalkPage, error) {
	e, err := s.monitors()
	if err != nil {
		return device.WalkPage{}, err
	}
	return e.Walk(ctx, q)
}

var monitorsQuery = leaderQuery[monitoring.Page]{
	"/peer/v1/monitor-status", "the status of monitors",
	func(ctx context.Context, m *Manager, params url.Values) (monitoring.Page, error) {
		e, err := service{m}.monitors()
		if err != nil {
			return monitoring.Page{}, err
		}
		limit, _ := strconv.Atoi(params.Get("limit")) // the API has validated it
		return e.Status(ctx, monitoring.Query{Monitor: params.Get("monitor"), On: params.Get("on"), After: params.Get("after"), Limit: limit})
	},
}

var summaryQuery = leaderQuery[monitoring.Summary]{
	"/peer/v1/monitor-summary", "the results of monitors",
	func(ctx context.Context, m *Manager, _ url.Values) (monitoring.Summary, error) {
		e, err := service{m}.monitors()
		if err != nil {
			return monitoring.Summary{}, err
		}
		return e.Summary(ctx)
	},
}

func (s service) MonitorStatus(ctx context.Context, q monitoring.Query) (monitoring.Page, error) {
	if q.Summary {
		summary, err := summaryQuery.forward(ctx, s.m, nil)
		return monitoring.Page{Summary: summary}, err
	}
	return monitorsQuery.forward(ctx, s.m, url.Values{"monitor": {q.Monitor}, "on": {q.On}, "after": {q.After}, "limit": {strconv.Itoa(q.Limit)}})
}

func (s service) MonitorPlan(ctx context.Context, a futago.Agent) (monitoring.Plan, error) {
	e, err := s.monitors()
	if err != nil {
		return monitoring.Plan{}, err
	}
	return e.Plan(ctx, a)
}

func (s service) MonitorReport(ctx context.Context, a futago.Agent, r monitoring.Report) error {
	e, err := s.monitors()
	if err != nil {
		return err
	}
	correctReport(r, s.m.agents.Skew(private.Key{}, a.ID), s.m.now())
	return e.Report(ctx, a, r)
}

// withoutLeaderJobs removes the runs that the leader performs from an agent's orders.
func withoutLeaderJobs(topics []futago.Topic) []futago.Topic {
	return slices.DeleteFunc(topics, func(t futago.Topic) bool { return monitoring.OrderedMonitor(t.Run) != "" || lb.StepOf(t.Run) != nil })
}
