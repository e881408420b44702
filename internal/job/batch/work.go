package batch

import (
	"time"

	"github.com/futago/futago/internal/futago"
)

// MakeUpWindow is how long lists and plans expect a run to be made up.
const MakeUpWindow = 31 * 24 * time.Hour

// ForDay reports whether a session with this cause was started by hand for a due time.
func ForDay(t futago.JobTrigger) bool { return t.Kind == "manual" && !t.Due.IsZero() }

// Succeeded reports whether a job ran and did not end abnormal, so that a resume leaves it alone.
func Succeeded(j *futago.SessionJob) bool {
	return j.State == futago.JobEnded && j.Reason == futago.JobRan && j.Status != futago.JobAbnormal
}

// States returns the states of the jobs by their IDs.
func (s *Session) States() map[futago.JobID]*futago.SessionJob {
	states := make(map[futago.JobID]*futago.SessionJob, len(s.Jobs))
	for i := range s.Jobs {
		states[s.Jobs[i].Job] = &s.Jobs[i]
	}
	return states
}

// Child returns the session that a job started last, or "".
func (s *Session) Child(job futago.JobID) string {
	for i := range s.Runs {
		if s.Runs[i].Job == job {
			return s.Runs[i].Child
		}
	}
	return ""
}
