package monitoring

import (
	"github.com/futago/futago/internal/alert"
)

// Worst returns the highest priority of the node's latest results, whether or not they are confirmed.
func (n *NodeSummary) Worst() alert.Priority {
	worst := alert.NotMonitored
	for _, result := range n.Results {
		if state := summaryStates[result%len(summaryStates)]; state.Rank() > worst.Rank() {
			worst = state
		}
	}
	return worst
}
