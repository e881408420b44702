// Package nodeapi applies the limits of custom roles to nodes.
package nodeapi

import (
	"context"
	"sync"

	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/site/service"
)

// limited is the service as a custom role sees it.
type limited struct {
	rest.Limits
	next  service.Nodes // not embedded: a new method must state its limits to compile
	cache *visibleNodes
}

// Limited returns the service within the limits of a custom role.
func Limited(next service.Nodes, limits rest.Limits) service.Nodes {
	return limited{limits, next, &visibleNodes{}}
}

// visibleNodes keeps the part of the last index that the role sees.
type visibleNodes struct {
	mu             sync.Mutex
	whole, visible *node.Index
}

func (v limited) Repository(ctx context.Context) (*node.Index, error) {
	r, err := v.Reach(ctx)
	if err != nil || !v.Reads("nodes") {
		return node.New(nil, nil), err
	}
	v.cache.mu.Lock()
	defer v.cache.mu.Unlock()
	if v.cache.whole != r.Index {
		v.cache.whole, v.cache.visible = r.Index, r.Visible()
	}
	return v.cache.visible, nil
}

// These have no limits beyond the permission of their routes.

func (v limited) ChangeRepository(ctx context.Context, a service.Actor, edit func(*node.Edit) error) ([]node.Difference, error) {
	return v.next.ChangeRepository(ctx, a, edit)
}

func (v limited) Registration(ctx context.Context) (futago.Registration, error) {
	return v.next.Registration(ctx)
}

func (v limited) PutRegistration(ctx context.Context, a service.Actor, r futago.Registration) (futago.Registration, error) {
	return v.next.PutRegistration(ctx, a, r)
}
