package engine

import (
	"slices"
	"sync"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/clusterversion"
)

// departures returns a test of whether a run's node has become unmanaged, or has left the job's scope, since the job began.
// It is for a job on all nodes. Only a run that has waited for its turn, or is tried again, is compared with the scope.
func (s *session) departures(i int) func(*run) bool {
	def := s.jobs[i].def
	if s.ClusterVersion < clusterversion.V8 || oneByOne(def) {
		return func(*run) bool { return false }
	}
	members := sync.OnceValue(func() map[futago.FacilityID]bool {
		on, err := s.expand(i, nil, def.On)
		if err != nil {
			return nil
		}
		ids := map[futago.FacilityID]bool{}
		for _, node := range s.e.world.Nodes(futago.FacilityID(on)) {
			ids[node.ID] = true
		}
		return ids
	})
	return func(r *run) bool {
		if r.Node == "" {
			return false
		}
		node := s.e.node(r.Node)
		if node == nil { // the run fails, and says so
			return false
		}
		isLate := rolls(def) || r.Run != ""
		return node.Unmanaged || isLate && members() != nil && !members()[r.Node]
	}
}

func (r *run) leftOut() bool {
	return r.State == futago.JobEnded && r.End == futago.RunNotStarted && r.Status == futago.JobNormal
}

// allLeftOut reports whether a job had nodes, and has run on none of them for that reason.
func allLeftOut(j *job) bool {
	return len(j.runs) > 0 && !slices.ContainsFunc(j.runs, func(r run) bool { return !r.leftOut() })
}
