package report

import (
	"context"
	"slices"

	"github.com/futago/futago/internal/metric/timeseries"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/replica/samples"
)

// agentSeries selects the times in which nodes had lost their agents.
var agentSeries = samples.Filter{Name: monitoring.UpType + "_" + monitoring.AgentUpMetric, Monitor: monitoring.AgentConnection, Own: true}

// selectSeries returns the results that the query is about.
func (b *builder) selectSeries(ctx context.Context, within timeseries.Source) ([]samples.Series, error) {
	wanted := []samples.Filter{upSeries(""), agentSeries}
	if b.Monitor != "" {
		wanted = nil
		for _, name := range distinct(b.monitors()) {
			wanted = append(wanted, upSeries(name))
		}
	}
	nodes := b.onlyNodes(within.Nodes)
	if nodes == nil {
		return within.Select(ctx, wanted...)
	}
	var ofNodes []samples.Filter
	for _, f := range wanted {
		for _, id := range nodes {
			f.Node = id
			ofNodes = append(ofNodes, f)
		}
	}
	return within.Select(ctx, ofNodes...)
}

// whileUnanswered adds a lost agent to the states of its node. The node is down for as long as
// none of its checks succeeds either. While one does, the agent alone has failed.
func whileUnanswered(agent, node states) states {
	excused := union(agent.outages.without(node.monitored), node.up)
	down := agent.down.without(excused).without(node.maintenance)
	outages := slices.DeleteFunc(agent.outages.without(excused), func(outage span) bool { return down.length(outage) == 0 })
	node.down, node.outages = union(node.down, down), union(node.outages, outages)
	return node
}
