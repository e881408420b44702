package httpapi

import (
	"context"
	"encoding/json"

	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/resource/retention"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/site/service"
)

// calendarBackend keeps the calendar routes working with another program's Backend,
// which has no services.
type calendarBackend struct{ calendarStore }

type calendarStore interface {
	Calendar(ctx context.Context, name string) (futago.Calendar, error)
	PutCalendar(ctx context.Context, a Actor, c futago.Calendar) error
	DeleteCalendar(ctx context.Context, a Actor, name string) error
}

func (calendarBackend) ListObjects(context.Context, resource.Kind, record.Range) ([]resource.Object, error) {
	return nil, rest.ErrUnsupported
}

func (b calendarBackend) GetObject(ctx context.Context, k resource.Kind, name string) (resource.Object, error) {
	if k != kinds.Calendars {
		return resource.Object{}, rest.ErrUnsupported
	}
	c, err := b.Calendar(ctx, name)
	if err != nil {
		return resource.Object{}, err
	}
	doc, err := json.Marshal(c)
	return resource.Object{Name: name, Revision: resource.Revision(doc), Value: doc}, err
}

func (b calendarBackend) ChangeObjects(ctx context.Context, a service.Actor, k resource.Kind, c resource.Change) ([]resource.Object, error) {
	if k != kinds.Calendars || len(c.Set) > 1 || c.IfMatch+c.IfNoneMatch != "" {
		return nil, rest.ErrUnsupported
	}
	if c.Remove != "" {
		return nil, b.DeleteCalendar(ctx, Actor(a), c.Remove)
	}
	var v futago.Calendar
	if err := json.Unmarshal(c.Set[0], &v); err != nil {
		return nil, invalid("body", err)
	}
	if err := b.PutCalendar(ctx, Actor(a), v); err != nil {
		return nil, err
	}
	o, err := b.GetObject(ctx, k, v.Name)
	return []resource.Object{o}, err
}

func (calendarBackend) References(context.Context, resource.Kind, string) ([]resource.Link, error) {
	return nil, rest.ErrUnsupported
}

func (calendarBackend) SetJobUnits(context.Context, service.Actor, []futago.JobUnit) ([]string, error) {
	return nil, rest.ErrUnsupported
}

func (calendarBackend) AddJob(context.Context, service.Actor, batch.Addition) (batch.Added, error) {
	return batch.Added{}, rest.ErrUnsupported
}

func (calendarBackend) SetTriggers(context.Context, service.Actor, []futago.Trigger) ([]string, error) {
	return nil, rest.ErrUnsupported
}

func (calendarBackend) SetGroups(context.Context, service.Actor, []futago.Group) ([]string, error) {
	return nil, rest.ErrUnsupported
}

func (calendarBackend) Horizons(context.Context) (retention.Horizons, error) { return nil, nil }

// InTurn has nothing to wait for, because [withRequest] makes the changes of such a Backend one at a time.
func (calendarBackend) InTurn(ctx context.Context, f func(context.Context) error) error {
	return f(ctx)
}

// CatchUp cannot ask such a Backend how current it is.
func (calendarBackend) CatchUp(context.Context) error { return rest.ErrUnsupported }
