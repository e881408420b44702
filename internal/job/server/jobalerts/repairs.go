package jobalerts

import (
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/server/ledger"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/raftfsm/command"
)

// withdrawnReason is the comment of the operation that stops a repair which is no longer needed.
const withdrawnReason = "the problem ended before the repair began"

// classWithdrawn names the sessions that were stopped for that reason, each by its ID.
const classWithdrawn record.Class[string] = ledger.Withdrawn

// repairedAlert returns the alert of a session that a job channel started for a problem, or 0.
func repairedAlert(t futago.JobTrigger) uint64 {
	id, err := strconv.ParseUint(t.Values["alert"], 10, 64)
	if err != nil || t.Kind != "event" || !strings.HasPrefix(t.By, "channel ") || alert.Priority(t.Values["priority"]).Rank() <= 0 {
		return 0
	}
	return id
}

// noteRepair remembers the alert of an open session that is a repair.
func (j *jobWatch) noteRepair(s *futago.SessionStart) {
	if id := repairedAlert(s.Trigger); id != 0 {
		j.repairs[s.ID] = id
	}
}

// withdrawRepairs stops the sessions that still wait, for a queue, an agent or an approval,
// although their problem is over.
func (w *watch) withdrawRepairs(ctx context.Context) error {
	for id, number := range w.jobs.repairs {
		if over, err := w.withdrawIfOver(ctx, repair{id, number}); err != nil {
			return err
		} else if over {
			delete(w.jobs.repairs, id)
		}
	}
	return nil
}

// repair is a session and the alert that started it. The zero value is none.
type repair struct {
	session string
	alert   uint64
}

func (w *watch) withdrawIfOver(ctx context.Context, r repair) (over bool, _ error) {
	a, found, err := alert.Live.Get(ctx, w.replica.Records(), alert.DocName(r.alert))
	if err != nil || found && a.Open() && !a.Quiet() {
		return false, err
	}
	return true, w.withdraw(ctx, r.session)
}

func (w *watch) withdraw(ctx context.Context, id string) error {
	s, err := w.session(ctx, id)
	if err != nil || s == nil || s.whole == nil || s.over() || s.whole.Stopping {
		return err
	}
	if begun, err := w.anyBegun(ctx, s); begun || err != nil {
		return err
	}
	if err := w.markWithdrawn(ctx, id); err != nil {
		return err
	}
	err = w.Env.Propose(ctx, w.replica, task.NewID(), &command.OperateSession{Operation: futago.JobOperation{
		Session: id, Job: s.whole.Job, Verb: futago.JobVerbStop, Comment: withdrawnReason,
	}})
	if slices.Contains([]futago.Code{futago.CodeConflict, futago.CodeNotFound}, futago.CodeOf(err)) {
		return nil // it has just ended
	}
	return err
}

const maxMarkAttempts = 5

// markWithdrawn precedes the stop, so that no leader takes that for a failure.
func (w *watch) markWithdrawn(ctx context.Context, id string) error {
	log := w.Env.RecordLog(w.replica)
	for attempt := 1; ; attempt++ {
		b, err := record.Begin(ctx, log, "withdrawn repairs")
		if err := errors.Join(err, classWithdrawn.Put(&b, id, id)); err != nil {
			return err
		}
		// Gates and the periodic check write concurrently.
		if err := log.Write(ctx, b); futago.CodeOf(err) != futago.CodeConflict || attempt == maxMarkAttempts {
			return err
		}
	}
}

// pruneWithdrawn deletes the marks of sessions that have expired.
func (r *round) pruneWithdrawn(ctx context.Context) error {
	ids, err := classWithdrawn.Scan(ctx, r.replica.Records(), record.Range{After: r.jobs.pruned, Limit: prunePage / 10})
	r.jobs.pruned = ""
	for _, id := range ids {
		s, err := r.session(ctx, id)
		if err != nil {
			return err
		}
		r.jobs.pruned = id
		if s == nil {
			classWithdrawn.Delete(&r.batch, id)
		}
	}
	return err
}

// anyBegun reports whether a session may have had an effect. A repair that has begun must finish.
func (w *watch) anyBegun(ctx context.Context, s *session) (bool, error) {
	for _, j := range s.jobs {
		for _, run := range j.runs {
			if begun, err := w.begun(ctx, j, run); begun || err != nil {
				return true, err
			}
		}
	}
	return false, nil
}

func (w *watch) begun(ctx context.Context, j *job, run futago.SessionRun) (bool, error) {
	switch {
	case j.def.Approval != nil || j.def.Monitor != nil || j.def.File != nil: // these change nothing
		return false, nil
	case j.Times > 1:
		return true, nil
	case run.State == futago.JobWaiting || run.State == futago.JobQueued || j.def.Start != nil && run.Child == "":
		return false, nil
	case run.Child != "":
		child, err := w.session(ctx, run.Child)
		if err != nil || child == nil {
			return true, err
		}
		return w.anyBegun(ctx, child)
	case run.State == futago.JobEnded || run.Node == "":
		return true, nil
	}
	stored, err := w.replica.Store.Run(ctx, run.Run)
	if futago.CodeOf(err) == futago.CodeNotFound {
		return true, nil
	}
	return stored.State != futago.RunStateOrdered, err
}

// withdrawn reports whether withdrawRepairs stopped a session or one around it, which is not a failure.
func (w *watch) withdrawn(ctx context.Context, s *session) (_ bool, err error) {
	for s != nil && s.whole != nil && (s.whole.Stopping || s.whole.Reason == futago.JobStopped) {
		if _, ours, err := classWithdrawn.Get(ctx, w.replica.Records(), s.id); ours || err != nil || s.parent == "" {
			return ours, err
		}
		s, err = w.session(ctx, s.parent)
	}
	return false, err
}
