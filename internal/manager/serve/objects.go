package serve

import (
	"context"

	"github.com/futago/futago/internal/manager/catalog"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/resource/retention"
	"github.com/futago/futago/internal/site/service"
)

// Objects implements the declared kinds of [service.Objects].
type Objects struct{ *Host }

func (s Objects) ListObjects(ctx context.Context, k resource.Kind, r record.Range) ([]resource.Object, error) {
	c, err := s.Catalog()
	if err != nil {
		return nil, err
	}
	return c.List(ctx, k, r)
}

func (s Objects) GetObject(ctx context.Context, k resource.Kind, name string) (resource.Object, error) {
	c, err := s.Catalog()
	if err != nil {
		return resource.Object{}, err
	}
	return c.Get(ctx, k, name)
}

// References returns the references to an object, or without a kind those that lead nowhere.
func (s Objects) References(ctx context.Context, k resource.Kind, name string) ([]resource.Link, error) {
	replica, err := s.Env.Replica()
	if err != nil {
		return nil, err
	} else if k == nil {
		return catalog.Broken(ctx, replica)
	}
	return catalog.Of(replica, nil).Users(ctx, k, name)
}

func (s Objects) ChangeObjects(ctx context.Context, a service.Actor, k resource.Kind, c resource.Change) ([]resource.Object, error) {
	e, err := s.Editor(a)
	if err != nil {
		return nil, err
	}
	out, err := e.Change(ctx, k, func(context.Context) (resource.Change, error) { return c, nil })
	return out.Objects, err
}

func (s Objects) InTurn(ctx context.Context, a service.Actor, f func(context.Context) error) error {
	e, err := s.Editor(a)
	if err != nil {
		return err
	}
	return e.InTurn(ctx, f)
}

func (s Objects) CatchUp(ctx context.Context) error {
	if s.AwaitLeader == nil {
		return nil
	}
	return s.AwaitLeader(ctx, false)
}

func (s Objects) Horizons(ctx context.Context) (retention.Horizons, error) {
	replica, err := s.Env.Replica()
	if err != nil {
		return nil, err
	}
	return retention.ReadHorizons(ctx, replica.Records())
}
