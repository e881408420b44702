package batch

import (
	"slices"
	"time"

	"github.com/futago/futago/internal/futago"
)

// Durations is how long each job of a unit usually takes.
type Durations map[futago.JobID]time.Duration

// Usual returns the median durations of ended jobs. A job whose conditions were not met took
// no time. Skipped and failed jobs say nothing about their duration.
func Usual(past []futago.SessionJob) Durations {
	all := map[futago.JobID][]time.Duration{}
	for _, j := range past {
		if j.Reason == futago.JobUnmet {
			all[j.Job] = append(all[j.Job], 0)
		} else if j.Reason == futago.JobRan && j.Status != futago.JobAbnormal {
			all[j.Job] = append(all[j.Job], max(0, j.EndedAt.Sub(j.StartedAt)))
		}
	}
	usual := Durations{}
	for id, list := range all {
		slices.Sort(list)
		usual[id] = list[(len(list)-1)/2]
	}
	return usual
}

// Estimate is a job's expected or actual end, with one of its deadlines.
type Estimate struct {
	Job           futago.JobID
	End, Deadline time.Time
	Passed        bool // the deadline was missed, or does not apply to this session
}
