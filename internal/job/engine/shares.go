package engine

import (
	"fmt"

	"github.com/futago/futago/internal/limits/share"
	"github.com/futago/futago/internal/replica/clusterversion"
)

func (s *session) countRuns() (n int64) {
	for i := range s.jobs {
		n += int64(len(s.jobs[i].runs))
	}
	return n
}

func (s *session) runHolder() share.Holder { return share.Holder{Source: string(s.Unit.ID)} }

// otherRuns counts the runs of the other open sessions, by unit.
func (s *session) otherRuns() *share.Pool {
	pool := &share.Pool{}
	for _, other := range s.e.sessions {
		if other != s {
			pool.Add(other.runHolder(), other.countRuns())
		}
	}
	return pool
}

// checksRuns reports whether a job on n nodes is checked against the limit, which reads all open
// sessions. From cluster version 4, so is a narrow job that passes another resultBudget runs of its session.
func (s *session) checksRuns(n int) bool {
	if s.ClusterVersion < clusterversion.V4 {
		return n > resultBudget
	}
	has := s.countRuns()
	return (has+int64(n))/(resultBudget+1) > has/(resultBudget+1)
}

// mayAddRuns reports whether a job gets its runs. One session may use the whole limit, but
// the sessions of one unit leave space for other units.
func (s *session) mayAddRuns(n int, limit int64) bool {
	pool, wanted := s.otherRuns(), s.countRuns()+int64(n)
	if s.ClusterVersion < clusterversion.V4 {
		return pool.Total()+wanted <= limit
	}
	pool.Limit = limit
	return pool.Accepts(s.runHolder(), wanted)
}

// largestUser continues the sentence that refuses a job.
func (s *session) largestUser() string {
	largest := s.otherRuns().Largest()
	if s.ClusterVersion < clusterversion.V4 || largest.Amount == 0 {
		return ""
	}
	return fmt.Sprintf("; unit %q has the most, %d", largest.Source, largest.Amount)
}
