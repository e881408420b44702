package httpapi

import (
	"context"

	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/raftfsm/command"
)

// proposalID ignores JSON whitespace, unless a manager that does not may have seen the
// request or may still see it.
func (a *API) proposalID(ctx context.Context, p *pending) command.ID {
	exact, compact := command.ID(p.hash.Sum(nil)), command.ID(p.compact.Sum(nil))
	b := a.o.Services.Cluster
	if b != nil && exact != compact && (b.ClusterVersion() < clusterversion.V2 || b.Applied(ctx, exact)) {
		return exact
	}
	return compact
}
