package jobs

import (
	"slices"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/replica/clusterversion"
)

// passesOver reports whether a result only moves its node behind the others of a job. That needs
// a node that has yet to be tried, so the turns of a job come to an end.
func (s *session) passesOver(j *job, res *futago.RunResult) bool {
	byLeader := res.Request == work.PassOver && res.End == futago.RunNotStarted
	if !byLeader || s.ClusterVersion < clusterversion.V8 || !oneByOne(j.def) {
		return false
	}
	return slices.ContainsFunc(j.runs, func(r run) bool { return r.State == futago.JobWaiting })
}
