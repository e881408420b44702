package manager

import (
	"context"
	"errors"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/node"
)

// repository returns the index of the nodes and scopes as of the last commit.
func (s *session) repository(context.Context) (*node.Index, error) {
	return s.machine.Index(), nil
}

// origins returns what is from some nodes and scopes.
func (s *session) origins(ctx context.Context, ids []futago.FacilityID) (*futago.Origins, error) {
	x, err := s.repository(ctx)
	if err != nil {
		return nil, err
	}
	origins, err := x.Origins(ids...)
	unknown, ok := errors.AsType[*futago.Error](err)
	if ok {
		return nil, unknown.WithAction("see futago nodes and futago scopes; a removed node's events are in the scope UNREGISTERED")
	}
	return origins, err
}
