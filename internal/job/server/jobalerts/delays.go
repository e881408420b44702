package jobalerts

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact/jobfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/job/engine"
)

const (
	// jobDelayed has the key SESSION/JOB for a forecast, and UNIT for work that has not begun or is overdue.
	jobDelayed = "job-delayed"
	turnGrace  = time.Hour
	// A forecast uses pastRuns sessions that did not fail, among the unit's last pastSearched.
	pastRuns     = 7
	pastSearched = 200
	// maxNewForecasts bounds the sessions whose history one round reads.
	maxNewForecasts = 50
)

// delays reports the jobs that will miss a deadline, and the work that has not begun or ended for long.
func (r *round) delays(ctx context.Context) error {
	open, err := r.openSessions(ctx)
	if err != nil {
		return err
	}
	known, fresh, stalled := r.jobs.usual, 0, map[string]bool{}
	r.jobs.usual = map[string]batch.Durations{}
	for _, h := range slices.Backward(open) {
		if h.Whole.State != futago.JobRunning && h.Whole.Times == 0 && r.Env.Now().Sub(h.StartedAt) >= turnGrace {
			stalled[string(h.Unit)] = true
			r.raiseDelay(string(h.Unit), &h, jobfact.Stalled.New(h.Unit, h.Day))
		}
		usual, found := known[h.ID]
		if !found {
			fresh++
			if fresh > maxNewForecasts {
				continue
			}
			usual, err = r.usualDurations(ctx, &h)
		}
		r.jobs.usual[h.ID] = usual
		if err == nil && len(usual) > 0 {
			err = r.forecast(ctx, &h, usual)
		}
		if err != nil {
			return err
		}
	}
	if err := errors.Join(r.overruns(ctx, open, stalled), r.stalledFiles(ctx, stalled)); err != nil {
		return err
	}
	return r.closeDelays(ctx, stalled)
}

func (r *round) openSessions(ctx context.Context) (list []futago.SessionHead, _ error) {
	for q := (futago.SessionQuery{Open: true, Limit: futago.MaxPage}); ; {
		page, err := r.replica.Store.Sessions(ctx, q)
		list, q.Before = append(list, page.Sessions...), page.Next
		if err != nil || page.Next == 0 {
			return list, err
		}
	}
}

// storedSession returns zero for a session that has expired.
func (r *round) storedSession(ctx context.Context, id string) (batch.Session, error) {
	s, err := r.replica.Store.Session(ctx, id)
	if futago.CodeOf(err) == futago.CodeNotFound {
		err = nil
	}
	return batch.Session{Number: s.Number, Start: s.Start, Jobs: s.Jobs, Runs: s.Runs}, err
}

func (r *round) usualDurations(ctx context.Context, h *futago.SessionHead) (batch.Durations, error) {
	s, err := r.storedSession(ctx, h.ID)
	if err != nil || batch.First(&s.Start.Unit.Job, func(j *futago.Job) bool { return len(j.Deadlines) > 0 }) == nil {
		return nil, err
	}
	page, err := r.replica.Store.Sessions(ctx, futago.SessionQuery{Unit: h.Unit, Before: h.Number, Limit: pastSearched})
	good := slices.DeleteFunc(page.Sessions, func(p futago.SessionHead) bool {
		return p.Whole.Reason != futago.JobRan || p.Whole.Status == futago.JobAbnormal || p.Whole.Job != h.Whole.Job && p.Whole.Job != h.Unit
	})
	var past []futago.SessionJob
	for i := 0; err == nil && i < min(len(good), pastRuns); i++ {
		s, err = r.storedSession(ctx, good[i].ID)
		past = append(past, s.Jobs...)
	}
	return batch.Usual(past), err
}

func (r *round) forecast(ctx context.Context, h *futago.SessionHead, usual batch.Durations) error {
	s, err := r.storedSession(ctx, h.ID)
	if err != nil || s.Jobs == nil {
		return err
	}
	now := r.Env.Now()
	for _, e := range engine.Forecast(now, s, usual) {
		if late := e.End.Sub(e.Deadline).Round(time.Second); late > 0 && !e.Passed && now.Before(e.Deadline) {
			r.raiseDelay(h.ID+"/"+string(e.Job), h, jobfact.WillBeLate.New(titleOf(h.Unit, e.Job), e.Deadline.Sub(now).Round(time.Second), late))
		}
	}
	return nil
}

func (r *round) raiseDelay(key string, h *futago.SessionHead, message *futago.Fact) {
	if s := about(h.ID, jobSignal(jobDelayed, key, h.Unit, alert.Warning, message)); !r.alerts.IsOpen(s.Subject) && !r.full() {
		r.alerts.Send(s)
	}
}

// closeDelays ends a forecast's alert with its job. Only an end in time is a recovery.
func (r *round) closeDelays(ctx context.Context, stalled map[string]bool) error {
	for _, subject := range r.alerts.Open(jobDelayed) {
		if stalled[subject.Key] || r.full() {
			continue
		}
		id, name, forecast := strings.Cut(subject.Key, "/")
		if !forecast {
			r.alerts.Send(jobSignal(jobDelayed, id, futago.JobID(id), alert.Removed, jobfact.NotStalled.New(id)))
			continue
		}
		s, err := r.storedSession(ctx, id)
		if err != nil {
			return err
		}
		j := s.Job(futago.JobID(name))
		if s.Jobs != nil && j.State != futago.JobEnded {
			continue
		}
		p, outcome := alert.Removed, jobfact.NotInTime
		missed := func(e batch.Estimate) bool { return e.Job == j.Job && e.End.After(e.Deadline) }
		if j.Reason == futago.JobRan && j.Status != futago.JobAbnormal && !slices.ContainsFunc(engine.Forecast(r.Env.Now(), s, nil), missed) {
			p, outcome = alert.OK, jobfact.InTime
		}
		r.alerts.Send(about(id, jobSignal(jobDelayed, subject.Key, s.Start.Unit.ID, p, outcome.New(name))))
	}
	return nil
}
