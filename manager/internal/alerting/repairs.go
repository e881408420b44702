package alerting

import (
	"context"
	"slices"
	"strconv"
	"strings"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/manager/internal/task"
	"github.com/futago/futago/raftfsm/command"
)

// withdrawnReason is the comment of the operation that stops a repair which is no longer needed.
const withdrawnReason = "the problem ended before the repair began"

// noteRepair remembers the alert of an open session that a job channel started for a problem.
func (j *jobWatch) noteRepair(s *futago.SessionStart) {
	t := s.Trigger
	id, err := strconv.ParseUint(t.Values["alert"], 10, 64)
	if err == nil && t.Kind == "event" && strings.HasPrefix(t.By, "channel ") && alert.Priority(t.Values["priority"]).Rank() > 0 {
		j.repairs[s.ID] = id
	}
}

// withdrawRepairs stops the sessions that still wait, for a queue, an agent or an approval,
// although their problem is over.
func (w *watch) withdrawRepairs(ctx context.Context) error {
	for id, number := range w.jobs.repairs {
		a, found, err := alert.Live.Get(ctx, w.replica.Records(), alert.DocName(number))
		if err != nil {
			return err
		} else if found && a.Open() && !a.Quiet() {
			continue
		}
		if err := w.withdraw(ctx, id); err != nil {
			return err
		}
		delete(w.jobs.repairs, id)
	}
	return nil
}

func (w *watch) withdraw(ctx context.Context, id string) error {
	s, err := w.session(ctx, id)
	if err != nil || s == nil || s.whole == nil || s.over() || s.whole.Stopping {
		return err
	}
	if begun, err := w.anyBegun(ctx, s); begun || err != nil {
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
		if ours := strings.HasSuffix(s.whole.Detail, ": "+withdrawnReason); ours || s.parent == "" {
			return ours, nil
		}
		s, err = w.session(ctx, s.parent)
	}
	return false, err
}
