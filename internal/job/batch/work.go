package batch

import (
	"cmp"
	"maps"
	"strings"
	"time"

	"github.com/futago/futago"
)

// MakeUpWindow is how long lists and plans expect a run to be made up.
const MakeUpWindow = 31 * 24 * time.Hour

// Work is what a session was started for.
type Work struct {
	futago.SessionStart
	Whole futago.JobID
}

// WorkOf returns the work of a stored session.
func WorkOf(s *futago.JobSession) *Work { return &Work{s.Head(0), cmp.Or(s.Job, s.Unit.ID)} }

// ListedWork returns the work of a listed session.
func ListedWork(h *futago.SessionHead) *Work { return &Work{h.SessionStart, h.Whole.Job} }

// ForDay reports whether the session was started with --day.
func (w *Work) ForDay() bool { return w.Trigger.Kind == "manual" && !w.Trigger.Due.IsZero() }

// Same reports whether two sessions are attempts at the same run. The job engine uses it, so a
// change needs a new cluster version.
func (w *Work) Same(o *Work) bool { return w.Whole == o.Whole && w.Overlaps(o) }

// Overlaps is Same, but also for another part of the unit.
func (w *Work) Overlaps(o *Work) bool { return w.sameInput(o) && w.sameTime(o) }

func (w *Work) sameInput(o *Work) bool {
	return w.ID != o.ID && w.Unit == o.Unit && w.Day == o.Day && maps.Equal(w.Given, o.Given) && w.Trigger.Values["path"] == o.Trigger.Values["path"]
}

func (w *Work) sameTime(o *Work) bool {
	if o.StartedAt.Before(w.StartedAt) {
		w, o = o, w
	}
	if !w.Trigger.Due.Equal(o.Trigger.Due) {
		return o.ForDay() && w.Trigger.Kind == "manual" && !w.ForDay()
	}
	run, other := strings.Split(w.Trigger.Run, "~"), strings.Split(o.Trigger.Run, "~")
	return w.ForDay() || o.ForDay() || len(run) > 1 && len(other) > 1 && run[1] == other[1]
}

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
