package scheduler

import (
	"cmp"
	"context"
	"slices"

	"github.com/futago/futago/internal/fact/workfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/job/server/ledger"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/raftfsm/command"
)

// decidedComment is noted in a held session that is stopped because its work is over.
const decidedComment = "its work has been settled after a lost history"

// Conclude ends what a lost history has left of a piece of work that is no longer unfinished.
//
// Work that agents have shown to be complete gets a session that keeps all its results and runs
// nothing, so that other units and reports see its success. Otherwise its held session is stopped.
func (s *Scheduler) Conclude(ctx context.Context, replica *task.Replica, id string) error {
	l := ledger.Ledger{Replica: replica}
	e, err := l.Find(ctx, id)
	if e == nil || err != nil || e.Unfinished() || len(e.Open) > 0 {
		return err
	}
	js, err := s.closingSession(ctx, l, e)
	if js != nil {
		return s.env.Propose(ctx, replica, task.NewID(), &command.StartSession{Session: *js})
	}
	for _, held := range e.Held {
		stop := futago.JobOperation{Session: held, Verb: futago.JobVerbStop, Comment: decidedComment}
		err = cmp.Or(err, s.env.Propose(ctx, replica, task.NewID(), &command.OperateSession{Operation: stop}))
	}
	return err
}

// closingSession returns the session that ends complete work, or nil if that is not complete or a job might run.
func (s *Scheduler) closingSession(ctx context.Context, l ledger.Ledger, e *ledger.Entry) (*futago.JobSession, error) {
	done, _ := e.Progress()
	latest, err := l.Session(ctx, e.Latest)
	if err != nil || done == "" || e.Waiver != nil || !e.Complete() {
		return nil, err
	}
	js, err := s.nextAttempt(ctx, Request{Replica: l.Replica, ID: task.NewID(), User: string(s.env.Member)}, e.Record, latest)
	switch futago.CodeOf(err) {
	case "":
	case futago.CodeInvalid, futago.CodeNotFound, futago.CodeForbidden: // the unit has changed, or only its approvers may start it
		return nil, nil //nolint:nilnil // as documented
	default:
		return nil, err
	}
	plan := e.Continue(&js, members(l.Replica))
	if len(plan.Runs)+len(plan.Unknown) > 0 {
		return nil, nil //nolint:nilnil // as documented
	}
	marks(e.Record, &js) // the plan's skips
	return &js, nil
}

// refuseNewJobs refuses to run jobs that doubted work does not know. The lost history may have had them too.
func refuseNewJobs(e *ledger.Entry, plan work.Plan) error {
	added := slices.DeleteFunc(slices.Clone(plan.Runs), func(id futago.JobID) bool { return e.Job(id) != nil })
	if len(added) == 0 || !e.Doubted() {
		return nil
	}
	return workfact.NewInDoubt.Error(futago.CodeConflict, work.Names(added), e.ID, work.Arguments(added))
}

// refuseStartInDoubt refuses to start a job of a session that does not know what a lost history has run.
func refuseStartInDoubt(ctx context.Context, l ledger.Ledger, s *batch.Session) error {
	e, err := l.Of(ctx, s)
	if err != nil {
		return err
	}
	return refuseAfterLoss(e)
}

// refuseAfterLoss refuses to go on in a session if only the record of its work knows of a lost history.
func refuseAfterLoss(e *ledger.Entry) error {
	switch {
	case e.Doubted():
		return refuseDoubted(e)
	case e.SpansLoss():
		return workfact.KnownToAgents.Error(futago.CodeConflict, e.ID)
	}
	return nil
}
