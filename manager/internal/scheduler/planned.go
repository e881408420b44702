package scheduler

import (
	"cmp"
	"context"
	"strings"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/calendar/zone"
	"github.com/futago/futago/internal/batch"
	"github.com/futago/futago/manager/internal/task"
	"github.com/futago/futago/store"
	"github.com/futago/futago/triggers"
)

// refusePlanned keeps a run from being made up while its schedule will still start it. Otherwise
// it returns what operators have changed about that run.
func refusePlanned(ctx context.Context, db *store.Store, schedules []*triggers.Trigger, due, now time.Time) (change batch.Change, _ error) {
	states, err := db.TriggerStates(ctx)
	if err != nil {
		return change, err
	}
	for _, x := range schedules {
		planned := due.After(now) && len(x.Plan(due, due.Add(time.Second), 1)) > 0
		for _, s := range states {
			if i := batch.IndexOf(s.Changes, due); s.Trigger == x.Name && i >= 0 {
				planned = s.Changes[i].At.After(now) && !s.Changes[i].Cancel
				change = s.Changes[i]
			}
		}
		if stored, err := db.Trigger(ctx, x.Name); err != nil {
			return change, err
		} else if planned && !stored.Disabled {
			return change, futago.Errorf(futago.CodeConflict, "trigger %s has yet to start the run of %s, so it would run twice", x.Name, due.Format(dueLayout)).
				WithAction("move that run, or use futago trigger cancel %s %s; for an additional run, choose another --time", x.Name, due.Format(time.RFC3339))
		}
	}
	return change, nil
}

// Mark skips and holds jobs within a session as the plan did, and returns notes for the operator.
func (m *Manual) Mark(s *futago.JobSession) (notes string) {
	top := batch.Find(&s.Unit.Job, s.Job)
	for _, id := range m.change.Skip {
		if j := batch.Find(top, id); j != nil && j != top {
			notes += skipAsPlanned(j)
		}
	}
	for _, id := range m.change.Hold {
		if j := batch.Find(top, id); j != nil && j != top {
			notes += holdAsPlanned(j)
		}
	}
	return notes
}

func holdAsPlanned(j *futago.Job) (note string) {
	j.Hold = true
	return "; job " + string(j.ID) + " is held, as planned for this run"
}

func skipAsPlanned(j *futago.Job) (note string) {
	j.Skip = true
	return "; job " + string(j.ID) + " is skipped, as planned for this run"
}

// RefuseReplanned keeps a session that was started with --day from continuing after its run has been planned again.
func RefuseReplanned(ctx context.Context, replica *task.Replica, stored store.Session, op futago.JobOperation, now time.Time) (err error) {
	s := new(batch.Session(stored))
	closes := s.Start.Trigger.Run == "" && (op.Job == "" || op.Job == batch.WorkOf(&s.Start).Whole)
	if op.Verb != batch.Resume && op.Verb != futago.JobVerbStart && (op.Verb != futago.JobVerbEnd || closes) {
		return nil
	}
	for s.Start.Trigger.Run != "" {
		id, _, _ := strings.Cut(s.Start.Trigger.Run, "~")
		if s, err = readSession(ctx, replica.Store, id); s == nil {
			return err
		}
	}
	if !batch.WorkOf(&s.Start).ForDay() {
		return nil
	}
	schedules, err := schedulesOf(ctx, replica, &s.Start.Unit, batch.BusinessDays{JobStart: futago.JobStart{Job: s.Start.Job}})
	if err == nil {
		_, err = refusePlanned(ctx, replica.Store, schedules, s.Start.Trigger.Due, now)
	}
	return err
}

// CheckRevived keeps a run from being planned again after it has begun with --day. If only parts
// of it have, it returns the jobs that have succeeded.
func CheckRevived(ctx context.Context, db *store.Store, u *futago.JobUnit, part futago.JobID, due time.Time) (done []futago.JobID, _ error) {
	home, err := zone.Load(cmp.Or(u.TimeZone, "UTC"))
	if err != nil {
		return nil, err
	}
	top := batch.Find(&u.Job, part)
	list, err := makeUps(ctx, db, u.ID, due.In(home).Format(time.DateOnly), due)
	for _, h := range list {
		switch whole := h.Whole.Job == u.ID || h.Whole.Job == part; {
		case !whole && batch.Find(top, h.Whole.Job) == nil:
		case h.Whole.State != futago.JobEnded:
			return nil, stillOpen(&h)
		case h.Whole.StartedAt.IsZero():
		case whole:
			refused := futago.Errorf(futago.CodeConflict, "session %s has taken the place of this run, so it would run twice", h.ID)
			if h.Whole.Status == futago.JobAbnormal {
				return nil, refused.WithAction("to retry what has failed, use futago session resume %s", h.ID)
			}
			return nil, refused.WithAction("to run it again, use futago jobs run %s --day %s", u.ID, h.Day)
		default:
			s, err := readSession(ctx, db, h.ID)
			if s == nil {
				return done, err
			}
			done = append(done, succeededIn(batch.Find(top, h.Whole.Job), s)...)
		}
	}
	return done, err
}

// succeededIn returns the outermost jobs that have succeeded among a job and those within it.
func succeededIn(def *futago.Job, s *batch.Session) (list []futago.JobID) {
	if batch.Succeeded(new(s.Job(def.ID))) {
		return []futago.JobID{def.ID}
	}
	for i := range def.Jobs {
		list = append(list, succeededIn(&def.Jobs[i], s)...)
	}
	return list
}
