package agents

import (
	"slices"

	"github.com/futago/futago/internal/failover/lb"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/run/capability"
)

// realServerPlanner is implemented by a [Runs] that has a load balancer. It answers from memory.
type realServerPlanner interface {
	RealServerRevision(nodes []futago.FacilityID) (revision string, known bool)
}

// realServerTopics tells an agent that its load balancer plan is outdated. An agent that serves
// no node keeps its plan, so that a fault in the node list stops no traffic. The caller holds mu.
func (l *List) realServerTopics(s *session) []futago.Topic {
	if p, ok := l.o.Runs.(realServerPlanner); ok && len(s.serves) > 0 && slices.Contains(s.poll.Capabilities, capability.RealServer) {
		if revision, known := p.RealServerRevision(s.serves); known && revision != s.poll.RealServer {
			return []futago.Topic{lb.PlanTopic(revision)}
		}
	}
	return nil
}
