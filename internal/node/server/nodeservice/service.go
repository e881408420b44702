// Package nodeservice answers the requests about nodes, scopes and the rules that register hosts.
package nodeservice

import (
	"context"
	"slices"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/manager/serve"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/site/service"
)

// Service implements [service.Nodes].
type Service struct{ *serve.Host }

// ChangeRepository implements [service.Nodes].
func (s Service) ChangeRepository(ctx context.Context, a service.Actor, edit func(*node.Edit) error) ([]node.Difference, error) {
	e, err := s.Editor(a)
	if err != nil {
		return nil, err
	}
	return e.ChangeRepository(ctx, edit)
}

func (s Service) Registration(ctx context.Context) (futago.Registration, error) {
	replica, err := s.Env.Replica()
	if err != nil {
		return futago.Registration{}, err
	}
	return replica.Store.Registration(ctx)
}

func (s Service) PutRegistration(ctx context.Context, a service.Actor, want futago.Registration) (futago.Registration, error) {
	err := serve.SetObjects(ctx, s.Host, a, kinds.Registration, func(ctx context.Context) ([]futago.Registration, error) {
		x, err := s.Repository(ctx)
		if err != nil {
			return nil, err
		}
		rules := slices.Clone(want.Rules)
		for i := range rules {
			rules[i].Scopes = slices.DeleteFunc(slices.Clone(rules[i].Scopes), func(id futago.FacilityID) bool {
				return a.Request.Assumes(resource.Target{Class: resource.ClassFacility, Name: string(id)})
			})
		}
		return []futago.Registration{want}, x.CheckRules(rules)
	})
	want.Revision++
	return want, err
}
