package manager

import (
	"slices"

	"github.com/futago/futago/internal/failover/lb"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
)

// PlanRevision tells the list of agents which monitoring plan is current.
func (o orders) PlanRevision(nodes []futago.FacilityID) (revision string, known bool) {
	if l := o.m.leadership.Load(); l != nil {
		return l.Monitors.PlanRevision(nodes)
	}
	return "", false
}

// withoutLeaderJobs removes the runs that the leader performs from an agent's orders.
func withoutLeaderJobs(topics []futago.Topic) []futago.Topic {
	return slices.DeleteFunc(topics, func(t futago.Topic) bool { return monitoring.OrderedMonitor(t.Run) != "" || lb.StepOf(t.Run) != nil })
}
