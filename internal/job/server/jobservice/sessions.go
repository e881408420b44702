package jobservice

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/job/engine"
	"github.com/futago/futago/internal/job/server/ledger"
	"github.com/futago/futago/internal/job/server/scheduler"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/run/server/runsecrets"
	"github.com/futago/futago/internal/site/service"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/raftfsm/command"
)

// StartDays starts a session for each requested day. Each waits for the one before.
func (s Service) StartDays(ctx context.Context, a service.Actor, req batch.BusinessDays) (out batch.StartedDays, _ error) {
	if first, repeated := service.FirstReply[batch.StartedDays](a); repeated {
		return first, nil
	}
	r, err := s.request(a)
	if err != nil {
		return out, err
	}
	if len(req.On) > 0 {
		if err := s.RequireVersion(ctx, clusterversion.V9); err != nil {
			return out, err
		}
	}
	if !req.At.IsZero() {
		return s.startLater(ctx, a, r, req)
	}
	out, proposals, err := s.Scheduler.StartByHand(ctx, r, req)
	var warnings []*futago.Fact
	if err == nil && len(proposals) > 0 {
		warnings, err = scheduler.Warnings(ctx, r.Replica, &proposals[0].Session)
	}
	for i := 0; err == nil && i < len(proposals); i++ {
		a.Proposal = proposals[i].ID
		if i == len(proposals)-1 { // until then, a repetition must start the remaining days
			a = service.Replying(a, out)
		}
		err = s.Propose(ctx, proposals[i], a)
		if err != nil && i > 0 {
			err = fmt.Errorf("only the days before %s were started: %w", proposals[i].Session.Day, err)
		}
	}
	if err != nil {
		return batch.StartedDays{}, err
	}
	for _, w := range warnings {
		a.Request.Note(fact.Text(w))
	}
	return out, nil
}

// SessionUnit returns the definition that a job session started with. Its secret variables stay sealed.
func (s Service) SessionUnit(ctx context.Context, id string) (futago.JobUnit, error) {
	replica, err := s.Env.Replica()
	if err != nil {
		return futago.JobUnit{}, err
	}
	v, err := replica.Store.Session(ctx, id)
	resource.Mask(&v.Start.Unit)
	return v.Start.Unit, err
}

// OperateSession commits an operation on a job session, and returns the session that continues.
func (s Service) OperateSession(ctx context.Context, a service.Actor, op futago.JobOperation) (string, error) {
	if first, repeated := service.FirstReply[string](a); repeated {
		return first, nil
	}
	if err := s.checkBindingOperation(ctx, a, op); err != nil {
		return "", err
	}
	r, err := s.request(a)
	if err != nil {
		return "", err
	}
	p, err := s.Scheduler.Operate(ctx, r, op)
	if err != nil {
		return "", err
	}
	switch next := p.(type) {
	case *command.StartSession:
		op.Session = next.Session.ID
	case *command.OperateSession:
		op.Session = next.Operation.Session
	}
	return op.Session, s.Propose(ctx, p, service.Replying(a, op.Session))
}

func (s Service) Sessions(ctx context.Context, q futago.SessionQuery) (futago.SessionPage, error) {
	replica, err := s.Env.Replica()
	if err != nil {
		return futago.SessionPage{}, err
	}
	page, err := replica.Store.Sessions(ctx, q)
	if err != nil {
		return page, err
	}
	if err := maskHeads(ctx, replica, page.Sessions); err != nil {
		return futago.SessionPage{}, err
	}
	for i := range page.Sessions {
		if page.Sessions[i].AwaitsAgent, err = s.awaitsAgent(ctx, replica, &page.Sessions[i]); err != nil {
			return page, err
		}
	}
	return page, ledger.Ledger{Replica: replica}.MarkMadeUp(ctx, page.Sessions)
}

// agentPatience is how long an agent may take to fetch a run before a list says that the session waits for it.
const agentPatience = 2 * time.Second

// awaitsAgent reports whether nothing in a running session has begun, because its runs are not fetched.
func (s Service) awaitsAgent(ctx context.Context, replica *task.Replica, h *futago.SessionHead) (bool, error) {
	now := s.Env.Now()
	if h.Whole.State != futago.JobRunning || !h.Whole.BeganAt.IsZero() || now.Sub(h.Whole.StartedAt) < agentPatience {
		return false, nil
	}
	v, err := replica.Store.Session(ctx, h.ID)
	if err != nil {
		return false, err
	}
	e := engine.New(nil)
	e.Load(v.Start, v.Jobs, v.Runs)
	return slices.ContainsFunc(e.Waits(now, h.ID), func(w futago.JobWait) bool { return w.Agent }), nil
}

func (s Service) Session(ctx context.Context, id string) (d futago.SessionDetail, err error) {
	replica, err := s.Env.Replica()
	if err != nil {
		return d, err
	}
	v, err := replica.Store.Session(ctx, id)
	if err != nil {
		return d, err
	}
	if err := s.maskRuns(ctx, v.Runs); err != nil {
		return d, err
	}
	unsealed, err := runsecrets.Finder{Replica: replica}.Unsealed(ctx, id)
	if err != nil {
		return d, err
	}
	d = futago.SessionDetail{SessionStart: v.Start.Head(v.Number), Whole: engine.Tree(s.Env.Now(), v.Start, v.Jobs, v.Runs)}
	d.Given = shownGiven(unsealed, &d.SessionStart)
	maskTree(unsealed, id, &d.Whole)
	return d, nil
}
