package manager

import (
	"context"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/futago/futago/httpapi"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/manager/internal/alerting"
	"github.com/futago/futago/manager/internal/task"
)

// sessionKeyPurpose derives the key of the console's sessions, which also signs the links in messages.
const sessionKeyPurpose = "console sessions"

func (m *Manager) courier() alerting.Courier {
	return alerting.Courier{Keys: m.dir.Keys(), Sender: m.sender(), Replica: m.taskEnv().Replica, LinkKey: m.dir.Keys().Derive(sessionKeyPurpose), Now: m.now, Console: func() string {
		return consoleURL(&m.cfg, m.dir.Node().Members[m.node.Member].API, m.acting())
	}}
}

func (m *Manager) alertGauge(name, help string, read func(*alerting.Engine) int64) prometheus.Collector {
	return prometheus.NewGaugeFunc(prometheus.GaugeOpts{Namespace: "futago", Name: name, Help: help}, func() float64 {
		if l := m.leadership.Load(); l != nil {
			return float64(read(l.Alerts))
		}
		return 0
	})
}

func (s service) Alerts(ctx context.Context, q alert.Query) (alert.Page, error) {
	ses, err := s.m.session()
	if err != nil {
		return alert.Page{}, err
	}
	nodes, err := ses.repository(ctx)
	if err != nil {
		return alert.Page{}, err
	}
	return alert.List(ctx, ses.replica.Records(), nodes, q, evidenceFor(ctx, s.m, q))
}

func (s service) Alert(ctx context.Context, id uint64) (alert.Alert, error) {
	ses, err := s.m.session()
	if err != nil {
		return alert.Alert{}, err
	}
	a, err := alert.Explain(ctx, ses.replica.Records(), id)
	if err != nil {
		return a, err
	}
	nodes, err := ses.repository(ctx)
	if err == nil {
		a.Labels = a.AllLabels(nodes)
	}
	return a, err
}

// OperateAlerts commits a request for the leader's engine and waits briefly for its effect.
func (s service) OperateAlerts(ctx context.Context, a httpapi.Actor, op alert.Operation) error {
	return s.requestOfAlerts(ctx, a, alert.Request{Operation: op})
}

// AcknowledgeByLink is OperateAlerts for the link in a message.
func (s service) AcknowledgeByLink(ctx context.Context, a httpapi.Actor, id uint64, owner string) error {
	return s.requestOfAlerts(ctx, a, alert.Request{Operation: alert.Operation{Action: alert.ActionAck, IDs: []uint64{id}, Owner: owner}, ByLink: true})
}

func (s service) requestOfAlerts(ctx context.Context, a httpapi.Actor, req alert.Request) error {
	ses, err := s.m.session()
	if err != nil {
		return err
	}
	if err := req.Validate(); err != nil {
		return err
	}
	req.ID, req.By, req.At = a.Proposal.String(), a.Name, s.m.now().UTC()
	records := ses.replica.Records()
	targets, err := req.Targets(ctx, records)
	if err != nil || len(targets) == 0 {
		return err
	}
	switch req.Action {
	case alert.ActionSilence:
		err = silenceAlerts(ctx, s, a, &req, targets)
	case alert.ActionUnsilence:
		if err = checkOwnSilences(targets); err == nil {
			err = endAlertSilences(ctx, s, a, records, targets)
		}
	}
	if err != nil {
		return err
	}
	err = s.writeRecords(ctx, a, "alert requests", func(b *record.Batch) error { return alert.Requests.Put(b, req.DocName(), req) })
	if err != nil {
		return err
	}
	if l := s.m.leadership.Load(); l != nil {
		l.Alerts.Wake()
	}
	wait, cancel := context.WithTimeout(ctx, awaitPatience)
	defer cancel()
	for pending := true; pending && wait.Err() == nil; _, pending, _ = alert.Requests.Get(wait, records, req.DocName()) {
		task.Sleep(wait, task.MinWait)
	}
	if req.Action == alert.ActionResolve { // only now, or the alerts would be notified first
		return endAlertSilences(ctx, s, a, records, targets)
	}
	return nil
}
