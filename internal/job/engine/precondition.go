package engine

import (
	"slices"

	"github.com/futago/futago/internal/futago"
)

// unmet refuses an operation on job i whose precondition does not hold, so that a second call repeats nothing.
func (s *session) unmet(i int, op futago.JobOperation) *futago.Error {
	failed := func(j job) bool {
		return j.State == futago.JobEnded && j.Status == futago.JobAbnormal && len(j.runs) > 0
	}
	switch {
	case op.IfFailed && !slices.ContainsFunc(s.jobs, failed):
		return refuse("the session has no failed job, so nothing was started").WithAction("see futago session %s", s.ID)
	case op.IfUnknown && s.unknownIn(i) == nil:
		return refuse("job %q has no unknown outcome, so it was not started", s.jobs[i].Job).WithAction("see futago session %s", s.ID)
	}
	return nil
}

// unknownIn returns the jobs with an unknown outcome in a job or net.
func (s *session) unknownIn(i int) []int {
	undecided := func(r run) bool { return r.State == futago.JobRunning && r.End == futago.RunIndeterminate }
	var unknown []int
	for k := i; k <= s.jobs[i].last; k++ {
		if slices.ContainsFunc(s.jobs[k].runs, undecided) {
			unknown = append(unknown, k)
		}
	}
	return unknown
}

// startUnknown runs again what has an unknown outcome in a job or net.
func (s *session) startUnknown(i int) *futago.Error {
	unknown := s.unknownIn(i)
	for _, k := range unknown {
		if refused := s.mayStart(k); refused != nil {
			return refused
		}
	}
	for _, k := range unknown {
		if refused := s.resolve(k); refused != nil {
			return refused
		}
	}
	return nil
}

// retryUnknown is startUnknown that also runs those jobs on the nodes where they have failed.
func (s *session) retryUnknown(i int) *futago.Error {
	unknown := s.unknownIn(i)
	refused := s.startUnknown(i)
	if refused != nil {
		return refused
	}
	for _, k := range unknown {
		j := &s.jobs[k]
		for n := range j.runs {
			if !oneByOne(j.def) && j.runs[n].State == futago.JobEnded && !j.runs[n].succeeded() {
				s.rewind(k, n)
			}
		}
	}
	return nil
}
