package jobservice

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/workfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/job/trigger"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/site/service"
)

const (
	pauseSequence = "trigger pauses"
	pauseLayout   = "2006-01-02 15:04 MST"
	// endedPauseKept outlasts the time by which a start may be late.
	endedPauseKept = 2 * time.Duration(futago.MaxJobWait)
)

func (s Service) pauses(ctx context.Context) (batch.Pauses, error) {
	replica, err := s.Env.Replica()
	if err != nil {
		return nil, err
	}
	return batch.StoredPauses.Scan(ctx, replica.Records(), record.Range{})
}

// checkAhead refuses a time that has passed, or is too far ahead to plan.
func checkAhead(field string, t, now time.Time) error {
	if !t.After(now) || t.Sub(now) > batch.MaxAhead {
		return workfact.TimeOutOfRange.Error(futago.CodeInvalid, field)
	}
	return nil
}

func (s Service) checkUnitsExist(ctx context.Context, units []futago.JobID) error {
	for _, id := range units {
		if _, err := s.sealedUnit(ctx, id); err != nil {
			return err
		}
	}
	return nil
}

// PauseTriggers begins a pause, or changes the end of a current one.
func (s Service) PauseTriggers(ctx context.Context, a service.Actor, req batch.PauseRequest) error {
	now := s.Env.Now().UTC()
	if err := cmp.Or(checkAhead("until", req.Until, now), s.checkUnitsExist(ctx, req.Units)); err != nil {
		return err
	}
	if err := s.RequireVersion(ctx, clusterversion.V9); err != nil {
		return err
	}
	units := req.Units
	if len(units) == 0 {
		units = []futago.JobID{""}
	}
	return s.WriteRecords(ctx, a, pauseSequence, func(b *record.Batch) error {
		stored, err := s.pauses(ctx)
		if err != nil {
			return err
		}
		deleted := 0
		for _, old := range stored {
			if now.Sub(old.Until) > endedPauseKept && deleted < record.MaxWrites/4 { // the batch also has the new ones
				batch.StoredPauses.Delete(b, old.Name())
				deleted++
			}
		}
		for _, unit := range units {
			p := batch.Pause{Unit: unit, From: now, Until: req.Until.UTC(), By: a.Name, Comment: req.Comment}
			current := slices.IndexFunc(stored, func(old batch.Pause) bool { return old.Unit == unit && old.Covers(now) })
			if current >= 0 {
				p.From = stored[current].From
			}
			if err := batch.StoredPauses.Put(b, p.Name(), p); err != nil {
				return err
			}
		}
		b.Require(clusterversion.V9)
		announce(b, workfact.TriggersPaused.New(namesOf(req.Units), req.Until.Format(pauseLayout), a.Name, req.Comment))
		return nil
	})
}

// ResumeTriggers ends pauses, and returns the unfinished work that pauses have left. It starts none of that.
func (s Service) ResumeTriggers(ctx context.Context, a service.Actor, req batch.ResumeRequest) ([]work.UnfinishedWork, error) {
	if err := s.checkUnitsExist(ctx, req.Units); err != nil {
		return nil, err
	}
	selects := func(unit futago.JobID) bool { return len(req.Units) == 0 || slices.Contains(req.Units, unit) }
	if !a.Repeated {
		if err := s.endPauses(ctx, a, req.Units, selects); err != nil {
			return nil, err
		}
	}
	list, err := s.UnfinishedWork(ctx, "")
	return slices.DeleteFunc(list, func(w work.UnfinishedWork) bool { return !selects(w.Unit) || !fact.Is(w.Obstacle, workfact.WasPaused) }), err
}

func (s Service) endPauses(ctx context.Context, a service.Actor, units []futago.JobID, selects func(futago.JobID) bool) error {
	now := s.Env.Now().UTC()
	return s.WriteRecords(ctx, a, pauseSequence, func(b *record.Batch) error {
		stored, err := s.pauses(ctx)
		if err != nil {
			return err
		}
		for _, p := range stored {
			switch {
			case !p.Until.After(now):
			case selects(p.Unit):
				p.Until = now
				err = cmp.Or(err, batch.StoredPauses.Put(b, p.Name(), p))
			case p.Unit == "":
				return workfact.AllArePaused.Error(futago.CodeConflict)
			}
		}
		if len(b.Writes) > 0 {
			announce(b, workfact.TriggersResumed.New(namesOf(units), a.Name))
		}
		return err
	})
}

func announce(b *record.Batch, said *futago.Fact) {
	b.Events = append(b.Events, record.Event{Topic: trigger.Topic, Severity: futago.SeverityNotice, Message: fact.Text(said)})
}

func namesOf(units []futago.JobID) string {
	if len(units) == 0 {
		return ""
	}
	return work.Names(units)
}

// pauseText says until when a trigger is paused at a time, or returns "".
func pauseText(pauses batch.Pauses, t *futago.Trigger, at time.Time) string {
	p := pauses.OfTrigger(t).At(at)
	if p == nil {
		return ""
	}
	return fact.Text(workfact.IsPaused.New(p.Until.In(at.Location()).Format(pauseLayout), p.By, p.Comment))
}
