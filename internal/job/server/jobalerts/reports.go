package jobalerts

import (
	"time"

	"github.com/futago/futago/internal/futago"
)

// report is an event of the job engine: an end, a missed deadline, or else a start.
type report struct {
	*futago.Event
	sessionJob
	whole  bool // the job stands for its session
	status futago.JobStatus
	must   string // of a deadline
}

type sessionJob struct {
	session string
	job     futago.JobID
}

// noteReports indexes the starts and ends in a page of events.
func (r *round) noteReports(events []futago.Event) {
	r.reports = map[sessionJob][]report{}
	for i := range events {
		if e, ok := reportOf(&events[i]); ok && e.must == "" {
			r.reports[e.sessionJob] = append(r.reports[e.sessionJob], e)
		}
	}
}

// overwritten returns a job's starts and ends after the one that was last notified and before the
// one that its state shows, if any. The next round of a net replaces that state within a second.
func (r *round) overwritten(s *session, j *job, notified, shown time.Time) (list []report) {
	for _, e := range r.reports[sessionJob{s.id, j.Job}] {
		if e.At.After(notified) && (shown.IsZero() || e.At.Before(shown)) {
			list = append(list, e)
		}
	}
	return list
}
