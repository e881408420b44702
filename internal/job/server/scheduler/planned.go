package scheduler

import (
	"context"
	"strings"
	"time"

	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/job/server/ledger"
	"github.com/futago/futago/internal/job/trigger"
	"github.com/futago/futago/store"
)

// refusePlanned keeps a run from being made up while its schedule will still start it. Otherwise
// it takes over what operators have changed about that run.
func (m *Manual) refusePlanned(ctx context.Context, db *store.Store, schedules []*trigger.Trigger, now time.Time, advice string) error {
	states, err := db.TriggerStates(ctx)
	if err != nil {
		return err
	}
	due := m.Cause.Due
	for _, x := range schedules {
		planned := due.After(now) && len(x.Plan(due, due.Add(time.Second), 1)) > 0
		for _, s := range states {
			if i := batch.IndexOf(s.Changes, due); s.Trigger == x.Name && i >= 0 {
				planned = s.Changes[i].At.After(now) && !s.Changes[i].Cancel
				m.change = s.Changes[i]
			}
		}
		switch stored, err := db.Trigger(ctx, x.Name); {
		case err != nil:
			return err
		case planned && stored.Disabled:
			m.Note += "; trigger " + x.Name + " will start this run again if it is enabled before it is due"
		case planned:
			return futago.Errorf(futago.CodeConflict, "trigger %s has yet to start the run of %s, so it would run twice", x.Name, due.Format(dueLayout)).
				WithAction("move that run, or use futago trigger cancel %s %s%s", x.Name, due.Format(time.RFC3339), advice)
		}
	}
	return nil
}

// Mark skips and holds jobs within a session as the plan did, and returns notes for the operator.
func (m *Manual) Mark(s *futago.JobSession) (notes string) {
	top := batch.Find(&s.Unit.Job, s.Job)
	for _, id := range m.change.Skip {
		if j := batch.Find(top, id); j != nil && j != top && !j.Skip {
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

// SkipJobs skips the jobs that a user has named for one session, and returns a note.
func SkipJobs(s *futago.JobSession, ids []futago.JobID, user string) (note string, _ error) {
	if len(ids) == 0 {
		return "", nil
	}
	top := batch.Find(&s.Unit.Job, s.Job)
	for _, id := range ids {
		j := batch.Find(top, id)
		if j == nil || j == top {
			return "", futago.Errorf(futago.CodeInvalid, "%s contains no job %.80q to skip", top.ID, id)
		}
		j.Skip, note = true, note+"; job "+string(id)+" is skipped"
	}
	return note, access.CheckApprover(&s.Unit, user, "skip a job")
}

func holdAsPlanned(j *futago.Job) (note string) {
	j.Hold = true
	return "; job " + string(j.ID) + " is held, as planned for this run"
}

func skipAsPlanned(j *futago.Job) (note string) {
	j.Skip = true
	return "; job " + string(j.ID) + " is skipped, as planned for this run"
}

// refuseReplanned keeps a session that was started with --day from continuing after its run has been planned again.
func refuseReplanned(ctx context.Context, l ledger.Ledger, s *batch.Session, now time.Time) (err error) {
	for s.Start.Trigger.Run != "" {
		id, _, _ := strings.Cut(s.Start.Trigger.Run, "~")
		s, err = l.Session(ctx, id)
		if s == nil || err != nil {
			return err
		}
	}
	if !batch.ForDay(s.Start.Trigger) {
		return nil
	}
	schedules, err := schedulesOf(ctx, l.Replica, &s.Start.Unit, batch.BusinessDays{Job: s.Start.Job})
	if err == nil {
		err = (&Manual{Cause: s.Start.Trigger}).refusePlanned(ctx, l.Store, schedules, now, "")
	}
	return err
}
