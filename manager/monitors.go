package manager

import (
	"context"
	"encoding/json"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strconv"

	"github.com/futago/futago"
	"github.com/futago/futago/cluster/link"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/lb"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/private"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/manager/agents"
	"github.com/futago/futago/manager/internal/monitors"
)

// peerMonitorStatus is where the standby reads the leader's latest results.
const peerMonitorStatus = "/peer/v1/monitor-status"

func (m *Manager) newMonitors(term context.Context, alerts alert.Sink, history monitoring.History) *monitors.Engine {
	return monitors.New(term, m.taskEnv(), monitors.Options{
		Keys: m.dir.Keys(), Alerts: alerts, Agents: m.agents.Monitored(private.Key{}), Metrics: monitors.NewMetrics(m.registry),
		Memory: m.room.setMonitors, History: history,
	})
}

func (s service) monitors() (*monitors.Engine, error) {
	if l := s.m.leadership.Load(); l != nil {
		return l.monitors, nil
	}
	return nil, s.ofLeader(agents.ErrNotLeading)
}

// PlanRevision tells the list of agents which monitoring plan is current.
func (o orders) PlanRevision(nodes []futago.FacilityID) (revision string, known bool) {
	if l := o.m.leadership.Load(); l != nil {
		return l.monitors.PlanRevision(nodes)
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
	doc, err := json.Marshal(m)
	if err != nil {
		return nil, err
	}
	b, _, err := s.m.catalog(ses).Plan(ctx, monitoring.Monitors, resource.Change{Set: []json.RawMessage{doc}})
	if err != nil {
		return nil, err
	}
	if err := json.Unmarshal(b.Writes[0].Value, &m); err != nil {
		return nil, err
	}
	if err := resource.Open(&m, s.m.dir.Keys()); err != nil {
		return nil, err
	}
	return e.Test(ctx, &m)
}

type monitorStatusReply struct {
	monitoring.Page
	Error *link.Error `json:"error,omitempty"`
}

func (s service) MonitorStatus(ctx context.Context, q monitoring.Query) (monitoring.Page, error) {
	e, err := s.monitors()
	if err == nil {
		return e.Status(ctx, q)
	}
	leader, _ := s.Leader()
	if leader == "" || leader == s.m.node.Member {
		return monitoring.Page{}, err
	}
	ctx, cancel := context.WithTimeout(ctx, fetchTimeout)
	defer cancel()
	query := url.Values{"monitor": {q.Monitor}, "on": {q.On}, "after": {q.After}, "limit": {strconv.Itoa(q.Limit)}}
	body, err := s.m.link.Fetch(ctx, leader, peerMonitorStatus+"?"+query.Encode())
	if err != nil {
		return monitoring.Page{}, err
	}
	defer body.Close()
	var reply monitorStatusReply
	if err := json.NewDecoder(io.LimitReader(body, 64<<20)).Decode(&reply); err != nil {
		return monitoring.Page{}, futago.Errorf(futago.CodeUnavailable, "manager %s did not return the status of monitors", leader).Wrap(err)
	}
	return reply.Page, reply.Error.Err()
}

func (m *Manager) serveMonitorStatus(w http.ResponseWriter, r *http.Request) {
	var reply monitorStatusReply
	e, err := service{m}.monitors()
	if err == nil {
		q := r.URL.Query()
		limit, _ := strconv.Atoi(q.Get("limit")) // the standby has validated it
		reply.Page, err = e.Status(r.Context(), monitoring.Query{Monitor: q.Get("monitor"), On: q.Get("on"), After: q.Get("after"), Limit: limit})
	}
	reply.Error = link.ErrorOf(err)
	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(reply) // the standby reports a broken reply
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
	return e.Report(ctx, a, r)
}

// withoutLeaderJobs removes the runs that the leader performs from an agent's orders.
func withoutLeaderJobs(topics []futago.Topic) []futago.Topic {
	return slices.DeleteFunc(topics, func(t futago.Topic) bool { return monitoring.OrderedMonitor(t.Run) != "" || lb.StepOf(t.Run) != nil })
}
