package catalog

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/futago/futago/internal/calendar"
	"github.com/futago/futago/internal/calendar/sitezone"
	"github.com/futago/futago/internal/fact/inputfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/trigger"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/resource/effect"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/text/human"
)

// findPlannedRuns finds the cancelled, held, skipped and moved runs that end with their trigger,
// or that its new schedule or calendar no longer has.
func (x *aftermath) findPlannedRuns(ctx context.Context) error {
	calendarWrite := slices.IndexFunc(x.writes, func(w record.Doc) bool { return w.Class == kinds.Calendars.Class })
	written := map[string]bool{}
	for _, w := range x.writes {
		if w.Class == kinds.Triggers.Class {
			written[w.Name] = true
		}
	}
	if calendarWrite < 0 && len(written) == 0 {
		return nil
	}
	var states []futago.TriggerState
	var err error
	if calendarWrite >= 0 {
		states, err = x.Replica.Store.TriggerStates(ctx)
	} else {
		states, err = x.Replica.Store.StatesOfTriggers(ctx, slices.Sorted(maps.Keys(written))...)
	}
	if err != nil {
		return err
	}
	after := x.newOverlay(x.before, futago.RepositoryChange{})
	if err := after.add(record.Batch{Writes: x.writes}, resource.Outcome{}, nil); err != nil {
		return err
	}
	for _, state := range states {
		if len(state.Changes) == 0 {
			continue
		}
		had, errBefore := changedRuns(ctx, x.Replica.Records(), state, x.Now())
		has, errAfter := changedRuns(ctx, after, state, x.Now())
		if err := cmp.Or(errBefore, errAfter); err != nil {
			return err
		}
		var lost []string
		for _, run := range had {
			if !slices.ContainsFunc(has, func(other futago.PlannedStart) bool { return other.At.Equal(run.At) }) {
				lost = append(lost, run.At.Format("2006-01-02 15:04 MST")+" ("+run.Change+")")
			}
		}
		if len(lost) == 0 {
			continue
		}
		of := objectOf(kinds.Triggers, state.Trigger)
		if !written[state.Trigger] {
			of = objectOf(kinds.Calendars, x.writes[calendarWrite].Name)
		}
		x.addSaid(effect.LostWork, of, inputfact.EndsPlannedChanges.New(state.Trigger, human.Few(lost)))
	}
	return nil
}

// changedRuns returns the future runs that operators have changed, and that the trigger in r has.
// A disabled trigger keeps them for when it is enabled again.
func changedRuns(ctx context.Context, r record.Reader, state futago.TriggerState, now time.Time) (runs []futago.PlannedStart, _ error) {
	t, exists, errTrigger := kinds.Triggers.Records().Get(ctx, r, state.Trigger)
	stored, errCalendars := sitezone.Calendars(ctx, r)
	site, errSite := sitezone.Read(ctx, r)
	if err := cmp.Or(errTrigger, errCalendars, errSite); err != nil || !exists {
		return nil, err
	}
	t.Disabled = false
	calendars, _ := calendar.Compile(stored) // a trigger that needs an invalid one is invalid
	compiled, err := trigger.New(site.Trigger(t), calendars)
	if err != nil {
		return nil, nil //nolint:nilerr // an invalid trigger has no runs
	}
	for _, c := range state.Changes {
		at := c.At
		if c.Done { // a run that was moved forward still keeps its original one from starting
			at = c.Due
		}
		if at.After(now) {
			runs = append(runs, compiled.Starts(state, at, at.Add(1), 1)...)
		}
	}
	return runs, nil
}
