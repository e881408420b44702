package scheduler

import (
	"cmp"
	"context"
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/resource/tzdata/zone"
	"github.com/futago/futago/internal/task"
)

// CheckRevived keeps a run from being planned again after any of it has begun with --day. Skipping
// what ran would be a guess: a skip has no nodes, rounds, variables or end value of its own.
func CheckRevived(ctx context.Context, replica *task.Replica, u *futago.JobUnit, t *futago.Trigger, due time.Time) error {
	home, err := zone.Load(cmp.Or(u.TimeZone, "UTC"))
	if err != nil {
		return err
	}
	part := cmp.Or(t.Start.Job, u.ID)
	within := func(outer, inner futago.JobID) bool { return batch.Find(batch.Find(&u.Job, outer), inner) != nil }
	list, err := allSessions(ctx, replica, futago.SessionQuery{Unit: u.ID, Day: due.In(home).Format(time.DateOnly)}, func(h *futago.SessionHead) bool {
		return batch.ForDay(h.Trigger) && h.Trigger.Due.Equal(due)
	})
	for _, h := range list {
		switch whole, begun := within(h.Whole.Job, part), !h.Whole.StartedAt.IsZero(); {
		case !whole && !within(part, h.Whole.Job):
		case begun && whole:
			return tookThePlace(&h)
		case begun:
			err = futago.Errorf(futago.CodeConflict, "session %s has begun job %s of this run, so it would run twice", h.ID, h.Whole.Job).
				WithAction("finish that session if it has failed; run the other jobs with futago jobs run %s, the same --day, and --missing",
					strings.TrimSpace(string(u.ID+" "+t.Start.Job)))
		case h.Whole.State != futago.JobEnded && err == nil:
			err = stillOpen(&h)
		}
	}
	return err
}

func tookThePlace(h *futago.SessionHead) error {
	refused := futago.Errorf(futago.CodeConflict, "session %s has taken the place of this run, so it would run twice", h.ID)
	switch {
	case h.Whole.State != futago.JobEnded:
		return refused.WithAction("follow it with futago session %s", h.ID)
	case h.Whole.Status == futago.JobAbnormal:
		return refused.WithAction("to retry what has failed, use futago job retry %s", h.ID)
	}
	return refused.WithAction("to run it again, undo what must not happen twice, and use futago jobs run %s --day %s", h.Unit, h.Day)
}
