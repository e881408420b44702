package manager

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/manager/serve"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/site/service"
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

// locate fills in the facilities of events.
func (s *session) locate(ctx context.Context, events []futago.Event) error {
	x, err := s.repository(ctx)
	if err != nil {
		return err
	}
	for i := range events {
		events[i].Facilities = x.Trap(&events[i].Trap)
		if events[i].Trap.Raw == nil {
			events[i].Trap.Raw = []byte{} // the API documents a string, never null
		}
	}
	return nil
}

// changePause is how long a standby may need to see what the leader refused a change for.
const changePause = 100 * time.Millisecond

// ChangeRepository implements [service.Nodes].
func (s nodeService) ChangeRepository(ctx context.Context, a service.Actor, edit func(*node.Edit) error) ([]node.Difference, error) {
	e, err := s.m.services.Editor(a)
	if err != nil {
		return nil, err
	}
	return e.ChangeRepository(ctx, edit)
}

func (s nodeService) Registration(ctx context.Context) (futago.Registration, error) {
	ses, err := s.m.session()
	if err != nil {
		return futago.Registration{}, err
	}
	return ses.store.Registration(ctx)
}

func (s nodeService) PutRegistration(ctx context.Context, a service.Actor, want futago.Registration) (futago.Registration, error) {
	err := serve.SetObjects(ctx, s.m.services.Host, a, kinds.Registration, func(ctx context.Context) ([]futago.Registration, error) {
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

func (s nodeService) Repository(ctx context.Context) (*node.Index, error) {
	return s.m.services.Repository(ctx)
}
