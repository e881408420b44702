package httpapi

import (
	"context"

	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/raftfsm/command"
)

type proposalBackend interface {
	// Applied reports whether the proposal has taken effect within the last day.
	Applied(ctx context.Context, id command.ID) bool
	ClusterVersion() clusterversion.Version
}

// proposalID ignores JSON whitespace, unless a manager that does not may have seen the
// request or may still see it.
func (a *API) proposalID(ctx context.Context, p *pending) command.ID {
	exact, compact := command.ID(p.hash.Sum(nil)), command.ID(p.compact.Sum(nil))
	if b, ok := a.o.Backend.(proposalBackend); ok && exact != compact && (b.ClusterVersion() < clusterversion.V2 || b.Applied(ctx, exact)) {
		return exact
	}
	return compact
}
