package httpapi

import (
	"context"
	"encoding/json"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
)

// calendarBackend keeps the calendar routes working with another program's Backend,
// which cannot implement objectBackend.
type calendarBackend struct{ Backend }

func (calendarBackend) ListObjects(context.Context, resource.Kind, record.Range) ([]resource.Object, error) {
	return nil, errUnsupported
}

func (b calendarBackend) GetObject(ctx context.Context, k resource.Kind, name string) (resource.Object, error) {
	if k != kinds.Calendars {
		return resource.Object{}, errUnsupported
	}
	c, err := b.Calendar(ctx, name)
	if err != nil {
		return resource.Object{}, err
	}
	doc, err := json.Marshal(c)
	return resource.Object{Name: name, Revision: resource.Revision(doc), Value: doc}, err
}

func (b calendarBackend) ChangeObjects(ctx context.Context, a Actor, k resource.Kind, c resource.Change) ([]resource.Object, error) {
	if k != kinds.Calendars || len(c.Set) > 1 || c.IfMatch+c.IfNoneMatch != "" {
		return nil, errUnsupported
	}
	if c.Remove != "" {
		return nil, b.DeleteCalendar(ctx, a, c.Remove)
	}
	var v futago.Calendar
	if err := json.Unmarshal(c.Set[0], &v); err != nil {
		return nil, invalid("body", err)
	}
	if err := b.PutCalendar(ctx, a, v); err != nil {
		return nil, err
	}
	o, err := b.GetObject(ctx, k, v.Name)
	return []resource.Object{o}, err
}
