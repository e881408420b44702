package engine

import "github.com/futago/futago/internal/futago"

// Repeats returns the jobs that have succeeded, and that a start of an ended job makes run again: that job,
// those within it, and those after it. whole is the session's top job, and jobs are the states of all its jobs.
func Repeats(unit *futago.JobUnit, whole futago.JobID, jobs []futago.SessionJob, started futago.JobID) (ids []futago.JobID) {
	s := newSession(nil, futago.JobSession{Unit: *unit, Job: whole})
	if s == nil {
		return nil
	}
	for _, j := range jobs {
		if k, ok := s.index[j.Job]; ok {
			s.jobs[k].SessionJob = j
		}
	}
	i, ok := s.index[started]
	if !ok || s.jobs[i].State != futago.JobEnded {
		return nil
	}
	reset := s.successors(i)
	for k := range s.jobs {
		j := &s.jobs[k]
		within := i <= k && k <= s.jobs[i].last
		succeeded := j.State == futago.JobEnded && j.Status != futago.JobAbnormal && (j.Reason == futago.JobRan || j.Reason == futago.JobSet)
		skipped := k != i && (j.def.Skip || j.WasSkip)
		if (within || reset[k]) && j.def.Jobs == nil && succeeded && !skipped {
			ids = append(ids, j.def.ID)
		}
	}
	return ids
}

// successors returns which jobs return to waiting when one that has ended restarts.
func (s *session) successors(i int) []bool {
	return s.later(i, func(*job) bool { return true })
}
