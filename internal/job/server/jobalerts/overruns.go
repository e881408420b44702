package jobalerts

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact/jobfact"
	"github.com/futago/futago/internal/fact/workfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/job/work"
)

// overruns raises one warning for each unit with a scheduled session that is open for too long,
// and adds those units to overdue. Any session counts if a schedule quietly skips its due times for it.
func (r *round) overruns(ctx context.Context, open []futago.SessionHead, overdue map[string]bool) error {
	enabled, err := r.jobs.triggers.Get(ctx, r.replica)
	if err != nil {
		return err
	}
	for _, h := range slices.Backward(open) {
		unit := string(h.Unit)
		if overdue[unit] || r.Env.Now().Sub(h.StartedAt) < turnGrace {
			continue
		}
		isScheduled := slices.ContainsFunc(enabled, func(t watchedTrigger) bool { return t.Schedule != nil && t.Start.Unit == h.Unit })
		if h.Trigger.Kind != "schedule" && !isScheduled {
			continue
		}
		s, err := r.session(ctx, h.ID)
		if err != nil {
			return err
		}
		if s == nil {
			continue
		}
		overrun := r.hasKeptSkipping(s, &h, enabled)
		if !overrun && (h.Trigger.Kind == "schedule" || slices.ContainsFunc(enabled, func(t watchedTrigger) bool { return t.skipsFor(h.Unit) })) {
			if overrun, err = r.isOverrun(ctx, s, &h); err != nil {
				return err
			}
		}
		if !overrun {
			continue
		}
		// A warning that is open stays until the session has ended, whatever else is raised.
		alerted, err := r.hasAlert(ctx, s)
		if err != nil {
			return err
		}
		overdue[unit] = !alerted || r.alerts.IsOpen(delaySubject(unit))
		if !alerted {
			r.raiseDelay(unit, &h, jobfact.Overrun.New(h.Unit, h.Day))
		}
	}
	return nil
}

// skipsFor reports whether the trigger leaves out its due times while any session of a unit is open.
func (t *watchedTrigger) skipsFor(unit futago.JobID) bool {
	return t.IfBusy == batch.SkipIfBusy && t.Start.Unit == unit
}

// hasKeptSkipping reports whether a session has held back a schedule of its unit for turnGrace.
func (r *round) hasKeptSkipping(s *session, h *futago.SessionHead, enabled []watchedTrigger) bool {
	start := &s.stored.Start
	if !start.SafeDefaults || start.Unit.Parallel || start.Unit.Alone || len(h.Persons) > 0 || h.Whole.Held {
		return false
	}
	return slices.ContainsFunc(enabled, func(t watchedTrigger) bool {
		if t.compiled == nil || t.Schedule == nil || t.Start.Unit != h.Unit {
			return false
		}
		firstSkipped := t.compiled.After(h.StartedAt)
		sameInputs := h.Trigger.By == t.Name || len(work.DistinctInputs(start)) == 0
		return sameInputs && !firstSkipped.IsZero() && r.Env.Now().Sub(firstSkipped) >= turnGrace
	})
}

func delaySubject(key string) alert.Subject {
	return alert.Subject{Source: alert.FromSystem, Name: jobDelayed, Key: key}
}

// isOverrun reports whether a session is open past its next due time and twice its usual duration.
func (r *round) isOverrun(ctx context.Context, s *session, h *futago.SessionHead) (bool, error) {
	next, err := r.nextDue(ctx, s)
	if err != nil || r.Env.Now().Before(next) {
		return false, err
	}
	page, err := r.replica.Store.Sessions(ctx, futago.SessionQuery{Unit: h.Unit, Result: "succeeded", Limit: pastRuns})
	var past []futago.SessionJob
	for _, p := range page.Sessions {
		past = append(past, p.Whole)
	}
	return r.Env.Now().Sub(h.StartedAt) >= 2*batch.Usual(past)[h.Whole.Job], err
}

// hasAlert reports whether an alert is open about a session or one that it has started. That is
// assumed until the first survey.
func (r *round) hasAlert(ctx context.Context, s *session) (bool, error) {
	x := r.active[s.stored.Start.Work.ID]
	forecast := slices.ContainsFunc(r.alerts.Open(jobDelayed), func(o alert.Subject) bool { return strings.HasPrefix(o.Key, s.id+"/") })
	if r.obstructed == nil || forecast || (x != nil && x.Unfinished()) {
		return true, nil
	}
	for _, j := range s.jobs {
		if r.obstructed[s.id+"/"+string(j.Job)] {
			return true, nil
		}
		id := s.stored.Child(j.Job)
		if id == "" || j.State == futago.JobEnded {
			continue
		}
		child, err := r.session(ctx, id)
		if err != nil || child == nil {
			return false, err
		}
		alerted, err := r.hasAlert(ctx, child)
		if alerted || err != nil {
			return alerted, err
		}
	}
	return false, nil
}

// stalledFilesInterval is how often the waiting arrivals are read.
const stalledFilesInterval = time.Minute

// stalledFiles raises the same warning for a file that has waited for longer than its trigger's late.
func (r *round) stalledFiles(ctx context.Context, overdue map[string]bool) error {
	if time.Since(r.jobs.filesRead) >= stalledFilesInterval {
		if err := r.readStalledFiles(ctx); err != nil {
			return err
		}
	}
	for unit, said := range r.jobs.stalledFiles {
		overdue[string(unit)] = true
		r.raiseDelay(string(unit), &futago.SessionHead{Unit: unit}, said)
	}
	return nil
}

func (r *round) readStalledFiles(ctx context.Context) error {
	enabled, err := r.jobs.triggers.Get(ctx, r.replica)
	if err != nil {
		return err
	}
	waiting, err := r.ledger().Waiting(ctx)
	r.jobs.filesRead, r.jobs.stalledFiles = time.Now(), map[futago.JobID]*futago.Fact{}
	for _, t := range enabled {
		late := cmp.Or(t.Late, futago.DefaultFileLate).D()
		if slices.ContainsFunc(waiting, func(x work.Record) bool { return x.Cause.By == t.Name && r.Env.Now().Sub(x.Since) > late }) {
			r.jobs.stalledFiles[t.Start.Unit] = workfact.FilesStalled.New(t.Name, late)
		}
	}
	return err
}
