package jobalerts

import (
	"context"
	"slices"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/job/batch"
)

// maxAttempts bounds the sessions that are remembered or read for one run.
const maxAttempts = 20

// omitted returns the jobs that a failure in old kept from running, and that s gives no turn either.
func (s *session) omitted(old *session) (list []futago.JobID) {
	sameRun := s.work.Overlaps(old.work)
	if s.id == old.id || s.whole.Job == s.unit && !sameRun {
		return nil
	}
	for _, j := range old.jobs {
		if !old.blocked(j) {
			continue
		}
		if mine := s.job(j.Job); mine == nil && s.whole.Job != s.unit || sameRun && mine.passedOver() {
			list = append(list, j.Job)
		}
	}
	return list
}

// blocked reports whether a job, or a net around it, had no turn because of a failure.
func (s *session) blocked(j *job) (blocked bool) {
	for ; j != nil && j.StartedAt.IsZero(); j = j.outer {
		if j.Reason == futago.JobSkipped || j.WasSkip {
			return false
		}
		blocked = blocked || j.def.When != nil && s.blocks(*j.def.When)
	}
	return blocked
}

// passedOver reports whether a job or a net around it is skipped, other than by a calendar.
func (j *job) passedOver() bool {
	return j != nil && (j.def.Skip && j.StartedAt.IsZero() || j.Reason == futago.JobSkipped && j.def.Calendar == "" || j.outer.passedOver())
}

// blocking returns the sessions of a failure that have blocked jobs which s omits.
func (r *round) blocking(ctx context.Context, s *session, f failure) (list []*session, _ error) {
	for _, id := range append(slices.Clip(f.Earlier), f.Session) {
		if id == s.id {
			continue
		}
		old, err := r.session(ctx, id)
		if err != nil {
			return nil, err
		}
		if old != nil && s.whole != nil && s.work != nil && len(s.omitted(old)) > 0 {
			list = append(list, old)
		}
	}
	return list, nil
}

// inherit passes the blocked jobs of a failure on to the failure in s that replaces it.
func (r *round) inherit(ctx context.Context, s *session, old failure, next *failure) error {
	list, err := r.blocking(ctx, s, old)
	for _, o := range list[:min(len(list), maxAttempts)] {
		next.Earlier = append(next.Earlier, o.id)
	}
	return err
}

// leavesWork reports whether a job that a failure blocked has no turn in s, nor has succeeded in another attempt at that run.
func (r *round) leavesWork(ctx context.Context, s *session, u *unitFailures, f failure) (bool, error) {
	list, err := r.blocking(ctx, s, f)
	for _, old := range list {
		if old.whole.overruled() != nil {
			u.unproven(old.title(old.whole) + " was set to normal " + old.whole.Detail)
			continue
		}
		others, err := r.attempts(ctx, old)
		for _, id := range s.omitted(old) {
			done := func(o *session) bool { return o.number > old.number && o.settled(id) }
			if !slices.ContainsFunc(others, done) {
				return true, err
			}
		}
	}
	return false, err
}

// settled reports whether a job has succeeded, or was not needed in a session that has.
func (s *session) settled(id futago.JobID) bool {
	j := s.job(id)
	return j != nil && (j.succeeded() || j.Reason == futago.JobUnmet && !j.passedOver() && s.whole.succeeded() && len(s.causes(s.whole)) == 0)
}

// attempts returns the latest other sessions for the same run that have ended.
func (r *round) attempts(ctx context.Context, s *session) (list []*session, _ error) {
	page, err := r.replica.Store.Sessions(ctx, futago.SessionQuery{Unit: s.unit, Day: s.day, Limit: futago.MaxPage})
	for i := 0; err == nil && i < len(page.Sessions) && len(list) < maxAttempts; i++ {
		if h := &page.Sessions[i]; h.Whole.State == futago.JobEnded && s.work.Overlaps(batch.ListedWork(h)) {
			var o *session
			o, err = r.session(ctx, h.ID)
			if o != nil && o.whole != nil {
				list = append(list, o)
			}
		}
	}
	return list, err
}

// repairer returns the session that has repaired a failure, if any: s, or another attempt whose blocked jobs s has run.
func (r *round) repairer(ctx context.Context, s *session, u *unitFailures, f failure) (*session, error) {
	if repaired, err := r.repairs(ctx, s, u, f); repaired {
		return s, err
	} else if err != nil || s.work == nil || s.day != f.Day || !s.work.ForDay() && len(f.Earlier) == 0 {
		return nil, err
	}
	others, err := r.attempts(ctx, s)
	for _, o := range others {
		if repaired, err := r.repairs(ctx, o, u, f); repaired || err != nil {
			return o, err
		}
	}
	return nil, err
}
