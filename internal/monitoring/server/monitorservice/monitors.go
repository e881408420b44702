package monitorservice

import (
	"context"
	"encoding/json"
	"net/url"
	"strconv"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/manager/catalog"
	"github.com/futago/futago/internal/manager/clock"
	"github.com/futago/futago/internal/manager/serve"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/device"
	"github.com/futago/futago/internal/resource"
)

// TestMonitor validates a monitor like a change, so masked secrets are the stored ones.
func (s Service) TestMonitor(ctx context.Context, m monitoring.Monitor) ([]monitoring.Status, error) {
	replica, err := s.Env.Replica()
	if err != nil {
		return nil, err
	}
	e, err := s.MonitorEngine()
	if err != nil {
		return nil, err
	}
	m.InferDirections()
	on := m.On
	if on == futago.ScopeUnregistered { // valid only in a test
		m.On = futago.ScopeAll
	}
	doc, err := json.Marshal(m)
	if err != nil {
		return nil, err
	}
	b, _, err := catalog.Of(replica, s.Keys).Plan(ctx, monitoring.Monitors, resource.Change{Set: []json.RawMessage{doc}})
	if err != nil {
		return nil, err
	}
	if err := json.Unmarshal(b.Writes[0].Value, &m); err != nil {
		return nil, err
	}
	if err := resource.Open(&m, s.Keys); err != nil {
		return nil, err
	}
	m.On = on
	return e.Test(ctx, &m)
}

func (s Service) WalkSNMP(ctx context.Context, q device.WalkRequest) (device.WalkPage, error) {
	e, err := s.MonitorEngine()
	if err != nil {
		return device.WalkPage{}, err
	}
	return e.Walk(ctx, q)
}

var monitorsQuery = serve.Query[monitoring.Page]{Path: "/peer/v1/monitor-status", What: "the status of monitors"}

func (s Service) answerMonitors(ctx context.Context, params url.Values) (monitoring.Page, error) {
	e, err := s.MonitorEngine()
	if err != nil {
		return monitoring.Page{}, err
	}
	limit, _ := strconv.Atoi(params.Get("limit")) // the API has validated it
	return e.Status(ctx, monitoring.Query{Monitor: params.Get("monitor"), On: params.Get("on"), After: params.Get("after"), Limit: limit})
}

var summaryQuery = serve.Query[monitoring.Summary]{Path: "/peer/v1/monitor-summary", What: "the results of monitors"}

func (s Service) answerSummary(ctx context.Context, params url.Values) (monitoring.Summary, error) {
	e, err := s.MonitorEngine()
	if err != nil {
		return monitoring.Summary{}, err
	}
	return e.Summary(ctx, monitoring.Query{Monitor: params.Get("monitor"), On: params.Get("on")})
}

func (s Service) MonitorStatus(ctx context.Context, q monitoring.Query) (monitoring.Page, error) {
	if q.Summary {
		summary, err := summaryQuery.Ask(ctx, s.Host, url.Values{"monitor": {q.Monitor}, "on": {q.On}}, s.answerSummary)
		return monitoring.Page{Summary: summary}, err
	}
	return monitorsQuery.Ask(ctx, s.Host, url.Values{"monitor": {q.Monitor}, "on": {q.On}, "after": {q.After}, "limit": {strconv.Itoa(q.Limit)}}, s.answerMonitors)
}

func (s Service) MonitorPlan(ctx context.Context, a futago.Agent) (monitoring.Plan, error) {
	e, err := s.MonitorEngine()
	if err != nil {
		return monitoring.Plan{}, err
	}
	return e.Plan(ctx, a)
}

func (s Service) MonitorReport(ctx context.Context, a futago.Agent, r monitoring.Report) error {
	e, err := s.MonitorEngine()
	if err != nil {
		return err
	}
	correctReport(r, s.AgentSkew(a.ID), s.Env.Now())
	return e.Report(ctx, a, r)
}

// correctReport converts an agent's times to the leader's. An entry cannot be from the
// future, even if it was written before the agent's clock was set back.
func correctReport(r monitoring.Report, skew time.Duration, now time.Time) {
	for i := range r.Entries {
		e := &r.Entries[i]
		e.At = e.At.Add(-skew)
		if e.At.After(now.Add(clock.Tolerance)) {
			e.At = now
		}
	}
}
