package scheduler

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/calendar/zone"
	"github.com/futago/futago/internal/batch"
	"github.com/futago/futago/store"
)

// CheckRevived keeps a run from being planned again after it has begun with --day. If only parts
// of it have, it returns the jobs to skip, or an error if skips cannot stand for what has run.
func CheckRevived(ctx context.Context, db *store.Store, u *futago.JobUnit, part futago.JobID, due time.Time) ([]futago.JobID, error) {
	home, err := zone.Load(cmp.Or(u.TimeZone, "UTC"))
	if err != nil {
		return nil, err
	}
	top := batch.Find(&u.Job, part)
	list, err := makeUps(ctx, db, u.ID, due.In(home).Format(time.DateOnly), due)
	if err != nil || top == nil {
		return nil, err
	}
	var parts []*batch.Session
	for _, h := range list {
		switch whole := batch.Find(batch.Find(&u.Job, h.Whole.Job), top.ID) != nil; {
		case !whole && batch.Find(top, h.Whole.Job) == nil:
		case whole && !h.Whole.StartedAt.IsZero():
			return nil, tookThePlace(&h)
		case h.Whole.State != futago.JobEnded:
			return nil, stillOpen(&h)
		case !whole:
			s, err := readSession(ctx, db, h.ID)
			if err != nil {
				return nil, err
			} else if s != nil {
				parts = append(parts, s)
			}
		}
	}
	return doneIn(top, parts)
}

func tookThePlace(h *futago.SessionHead) error {
	refused := futago.Errorf(futago.CodeConflict, "session %s has taken the place of this run, so it would run twice", h.ID)
	switch {
	case h.Whole.State != futago.JobEnded:
		return refused.WithAction("follow it with futago session %s", h.ID)
	case h.Whole.Status == futago.JobAbnormal:
		return refused.WithAction("to retry what has failed, use futago session resume %s", h.ID)
	}
	return refused.WithAction("to run it again, use futago jobs run %s --day %s", h.Unit, h.Day)
}

// doneIn returns the outermost jobs, among a job and those within it, that one of the sessions has completed.
func doneIn(def *futago.Job, parts []*batch.Session) (list []futago.JobID, _ error) {
	for _, s := range parts {
		j := s.Job(def.ID)
		accepted := j.Reason == futago.JobSet && j.Status != futago.JobAbnormal
		if !accepted && !batch.Succeeded(&j) {
			continue
		}
		if !sameAsSkipped(def, s) {
			return nil, futago.Errorf(futago.CodeConflict, "job %s has run in session %s, and skipping it would lose its end value or variables", def.ID, s.Start.ID).
				WithAction("run the other jobs with futago jobs run %s JOB --day %s", s.Start.Unit.ID, s.Start.Day)
		}
		return []futago.JobID{def.ID}, nil
	}
	for _, s := range parts {
		if partlyDone(def, s) {
			return nil, futago.Errorf(futago.CodeConflict, "job %s is unfinished in session %s, and this run would repeat all of it", def.ID, s.Start.ID).
				WithAction("finish it with futago session resume %s; to continue without it, use futago session end %[1]s %s --value 0", s.Start.ID, def.ID)
		}
	}
	for i := range def.Jobs {
		inner, err := doneIn(&def.Jobs[i], parts)
		if err != nil {
			return nil, err
		}
		list = append(list, inner...)
	}
	return list, nil
}

// sameAsSkipped reports whether a skip gives a job's successors what its end in a session would.
func sameAsSkipped(def *futago.Job, s *batch.Session) bool {
	j := s.Job(def.ID)
	return j.Status == futago.JobNormal && (j.Value == def.IfSkipped || def.HTTP != nil && def.IfSkipped == 0) &&
		!slices.ContainsFunc(s.Runs, func(r futago.SessionRun) bool { return len(r.Output) > 0 && batch.Find(def, r.Job) != nil })
}

// partlyDone reports whether a job that did not succeed may have done work: in a nested session,
// on some of its nodes, in an earlier round, or with an unknown outcome.
func partlyDone(def *futago.Job, s *batch.Session) bool {
	return s.Job(def.ID).Times > 1 || slices.ContainsFunc(s.Runs, func(r futago.SessionRun) bool {
		return r.Job == def.ID && (r.Child != "" || r.Interrupted || r.End == futago.RunIndeterminate || r.Status != "" && r.Status != futago.JobAbnormal)
	})
}
