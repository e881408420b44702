package triggerrunner

import (
	"context"
	"reflect"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/trigger"
	"github.com/futago/futago/internal/task"
)

// compiledSet is all triggers under one state of the calendars.
type compiledSet struct {
	calendars *task.Calendars
	list      []compiled
}

// compiled is a stored trigger. It is either ready or invalid.
type compiled struct {
	futago.Trigger
	ready *trigger.Trigger
	err   error
}

// watchTriggers compiles a trigger again only if it has changed, or its schedule may have.
func watchTriggers() *task.View[*compiledSet] {
	calendars := task.WatchCalendars()
	return task.Watch(func(ctx context.Context, r *task.Replica, old *compiledSet) (*compiledSet, error) {
		stored, err := r.ZonedTriggers(ctx)
		if err != nil {
			return nil, err
		}
		set, before := new(compiledSet), map[string]compiled{}
		if set.calendars, err = calendars.Get(ctx, r); err != nil {
			return nil, err
		}
		if old != nil {
			for _, c := range old.list {
				if c.Schedule == nil || old.calendars == set.calendars {
					before[c.Name] = c
				}
			}
		}
		for _, t := range stored {
			c, known := before[t.Name]
			if !known || !reflect.DeepEqual(c.Trigger, t) {
				c.Trigger = t
				c.ready, c.err = trigger.New(t, set.calendars.Compiled)
			}
			set.list = append(set.list, c)
		}
		return set, nil
	}, task.Triggers, calendars)
}
