package task

import (
	"context"
	"errors"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/trigger"
	"github.com/futago/futago/internal/replica/record"
)

// TriggerSet is all triggers under one state of the calendars.
type TriggerSet struct {
	Calendars *Calendars
	// List is in the order of the names. An unchanged trigger keeps its pointer.
	List []*CompiledTrigger

	zones Revision // of zoneSources
}

// CompiledTrigger is a stored trigger in the site's zone. It is either ready or invalid.
type CompiledTrigger struct {
	futago.Trigger
	Ready   *trigger.Trigger
	Invalid error

	stored *futago.Trigger
}

// CompiledTriggers is the view of a replica's triggers that its tasks share.
var CompiledTriggers = &Shared[*View[*TriggerSet]]{New: watchTriggers}

// TriggerSources is what [CompiledTriggers] is made from.
var TriggerSources = append(From(Triggers), calendarSources...)

// watchTriggers compiles a trigger again only if it has changed, or its schedule may have.
func watchTriggers() *View[*TriggerSet] {
	calendars, triggers := WatchCalendars(), WatchAll(record.Class[*futago.Trigger](Triggers))
	return Watch(func(ctx context.Context, r *Replica, old *TriggerSet) (*TriggerSet, error) {
		zones := zoneSources.Revision(r)
		stored, errStored := triggers.Get(ctx, r)
		times, errTimes := calendars.Get(ctx, r)
		site, err := r.Zone(ctx)
		if err := errors.Join(errStored, errTimes, err); err != nil {
			return nil, err
		}
		var earlier []*CompiledTrigger
		if old != nil {
			earlier = old.List
		}
		set := &TriggerSet{Calendars: times, List: make([]*CompiledTrigger, len(stored)), zones: zones}
		for i, t := range stored {
			for len(earlier) > 0 && earlier[0].Name < t.Name {
				earlier = earlier[1:]
			}
			if len(earlier) > 0 && earlier[0].stored == t && set.sameTimes(old, t.Schedule) {
				set.List[i] = earlier[0]
				continue
			}
			c := &CompiledTrigger{Trigger: site.Trigger(*t), stored: t}
			c.Ready, c.Invalid = trigger.New(c.Trigger, times.Compiled)
			set.List[i] = c
		}
		return set, nil
	}, TriggerSources)
}

// sameTimes reports whether a schedule, which may be nil, has the times that it had in an earlier set.
func (s *TriggerSet) sameTimes(old *TriggerSet, schedule *futago.Schedule) bool {
	switch {
	case schedule == nil:
		return true
	case schedule.Calendar == "":
		return s.zones == old.zones
	}
	return s.Calendars == old.Calendars
}
