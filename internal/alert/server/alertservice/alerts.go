package alertservice

import (
	"context"
	"slices"
	"strconv"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/inputfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/server/ledger"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/site/service"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/internal/text/human"
)

// effectTimeout bounds how long a request waits for the leader's engine to act on it.
const effectTimeout = 2 * time.Second

func (s Service) Alerts(ctx context.Context, q alert.Query) (alert.Page, error) {
	replica, err := s.Env.Replica()
	if err != nil {
		return alert.Page{}, err
	}
	nodes, err := replica.Repository(ctx)
	if err != nil {
		return alert.Page{}, err
	}
	page, err := replica.Archive.List(ctx, replica.Records(), nodes, q, evidenceFor(ctx, s, q))
	if err != nil {
		return page, err
	}
	listed := make([]*alert.Alert, len(page.Alerts))
	for i := range page.Alerts {
		listed[i] = &page.Alerts[i]
	}
	return page, ledger.Ledger{Replica: replica}.NameOwedWork(ctx, listed...)
}

func (s Service) Alert(ctx context.Context, id uint64) (alert.Alert, error) {
	replica, err := s.Env.Replica()
	if err != nil {
		return alert.Alert{}, err
	}
	a, err := alert.Explain(ctx, replica.Records(), id)
	if err != nil {
		return a, err
	}
	nodes, err := replica.Repository(ctx)
	if err != nil {
		return a, err
	}
	a.Protections, err = alert.Protections(ctx, replica.Records(), nodes, &a, s.Env.Now())
	a.Labels = a.AllLabels(nodes)
	a.NameAcknowledger()
	if err == nil {
		err = ledger.Ledger{Replica: replica}.NameOwedWork(ctx, &a)
	}
	return a, err
}

// OperateAlerts commits a request for the leader's engine and waits briefly for its effect.
func (s Service) OperateAlerts(ctx context.Context, a service.Actor, op alert.Operation) (changed int, _ error) {
	if op.Action == alert.ActionResolve {
		return s.resolve(ctx, a, op)
	}
	return s.requestOfAlerts(ctx, a, alert.Request{Operation: op})
}

// resolve ends the alerts that owe no work of which every run counts, and refuses the others.
func (s Service) resolve(ctx context.Context, a service.Actor, op alert.Operation) (changed int, _ error) {
	replica, err := s.Env.Replica()
	if err != nil {
		return 0, err
	}
	if err := new(alert.Request{Operation: op}).Validate(); err != nil {
		return 0, err
	}
	owing, err := ledger.Ledger{Replica: replica}.OwingAlerts(ctx, op.IDs)
	if err != nil {
		return 0, err
	}
	op.IDs = slices.DeleteFunc(slices.Clone(op.IDs), func(id uint64) bool { return slices.Contains(owing, id) })
	if len(op.IDs) > 0 {
		changed, err = s.requestOfAlerts(ctx, a, alert.Request{Operation: op})
	}
	if err != nil || len(owing) == 0 {
		return changed, err
	}
	var ids []string
	for _, id := range owing {
		ids = append(ids, strconv.FormatUint(id, 10))
	}
	return changed, inputfact.AlertsOweWork.Error(futago.CodeInvalid, human.Few(ids))
}

// AcknowledgeByLink is OperateAlerts for the link in a message.
func (s Service) AcknowledgeByLink(ctx context.Context, a service.Actor, id uint64, owner string) error {
	_, err := s.requestOfAlerts(ctx, a, alert.Request{Action: alert.ActionAck, IDs: []uint64{id}, Owner: owner, ByLink: true})
	return err
}

func (s Service) requestOfAlerts(ctx context.Context, a service.Actor, req alert.Request) (changed int, _ error) {
	replica, err := s.Env.Replica()
	if err != nil {
		return 0, err
	}
	if err := req.Validate(); err != nil {
		return 0, err
	}
	req.ID, req.By, req.At = a.Proposal.String(), a.Name, s.Env.Now().UTC()
	records := replica.Records()
	targets, done, err := req.Targets(ctx, records)
	if err == nil && req.Action == alert.ActionUnsilence {
		targets, err = withOwnSilences(ctx, s, records, targets)
	}
	if err != nil || len(targets) == 0 {
		return done, err
	}
	req.IDs = nil
	for i := range targets {
		req.IDs = append(req.IDs, targets[i].ID)
	}
	var givenUp []work.UnfinishedWork
	switch req.Action {
	case alert.ActionResolve:
		givenUp, err = ledger.Ledger{Replica: replica}.AlertWork(ctx, req.IDs)
	case alert.ActionSilence:
		err = silenceAlerts(ctx, s, a, &req, targets)
	case alert.ActionUnsilence:
		err = endAlertSilences(ctx, s, a, records, targets)
	}
	if err != nil {
		return 0, err
	}
	err = s.WriteRecords(ctx, a, "alert requests", func(b *record.Batch) error { return alert.Requests.Put(b, req.DocName(), req) })
	if err != nil {
		return 0, err
	}
	if len(givenUp) > 0 {
		a.Request.Note(fact.Text(work.GivenUp(givenUp)))
	}
	if l := s.Term(); l != nil {
		l.Alerts.Wake()
	}
	wait, cancel := context.WithTimeout(ctx, effectTimeout)
	defer cancel()
	for pending := true; pending && wait.Err() == nil; _, pending, _ = alert.Requests.Get(wait, records, req.DocName()) {
		task.Sleep(wait, task.MinWait)
	}
	if req.Action == alert.ActionResolve { // only now, or the alerts would be notified first
		err = endAlertSilences(ctx, s, a, records, targets)
	}
	return done + len(targets), err
}
