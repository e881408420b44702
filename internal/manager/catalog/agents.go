package catalog

import (
	"context"

	"github.com/futago/futago/internal/futago"
)

// listAgents asks the leader for the agents. Like a proposal, it waits for an election
// that has begun while the change waited for its turn.
func (e Editor) listAgents(ctx context.Context) ([]futago.AgentStatus, error) {
	list, err := e.Agents(ctx)
	if futago.CodeOf(err) != futago.CodeUnavailable || e.AwaitLeader == nil {
		return list, err
	}
	if err := e.AwaitLeader(ctx, e.Request.DryRun); err != nil {
		return nil, err
	}
	return e.Agents(ctx)
}
