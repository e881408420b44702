package jobservice

import (
	"cmp"
	"context"
	"reflect"
	"slices"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/job/server/ledger"
	"github.com/futago/futago/internal/job/trigger"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/service"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/raftfsm/command"
)

// keepPause decides whether a trigger is paused after a change. A patch that disables it is a pause.
// A whole definition ends one only if its author has seen it.
func (s Service) keepPause(request *resource.Request, stored, next *futago.Trigger) error {
	replica, err := s.Env.Replica()
	if err != nil {
		return err
	}
	isPatch := request.Merged && !request.Declarative
	switch {
	case isPatch && next.Disabled && !stored.Disabled && stored.Name != "":
		next.Paused = replica.Machine.Version() >= clusterversion.V9
	case next.Disabled:
		next.Paused = next.Paused && (stored.Paused || replica.Machine.Version() >= clusterversion.V9)
	case next.Paused:
		next.Paused = false
	default:
		next.Disabled, next.Paused = stored.Paused, stored.Paused
	}
	return nil
}

// storedTriggers returns the stored trigger for each of some. That of a new one is empty.
func (s Service) storedTriggers(ctx context.Context, list []futago.Trigger) ([]futago.Trigger, error) {
	stored := make([]futago.Trigger, len(list))
	for i := range list {
		var err error
		if stored[i], err = s.Trigger(ctx, list[i].Name); err != nil && futago.CodeOf(err) != futago.CodeNotFound {
			return nil, err
		}
	}
	return stored, nil
}

// followEdits carries today's runs over to the schedules that were just set, and gives the client their warnings.
func (s Service) followEdits(ctx context.Context, a service.Actor, before, set []futago.Trigger) {
	w, err := s.surroundingsOf(ctx, set)
	for i := 0; err == nil && i < len(set); i++ {
		t := set[i]
		status := futago.TriggerStatus{Trigger: t}
		x, problem := w.arm(t)
		if x == nil || t.Disabled {
			continue
		}
		status.Next = x.After(s.Env.Now())
		notes := append(w.warnings(status, s.Env.Now()), texts(w.mistakes(t, s.Env.Now()))...)
		if ended := w.ended(t, cmp.Or(status.Next, s.Env.Now())); ended != "" && problem == nil {
			notes = append(notes, ended)
		}
		for _, text := range notes {
			a.Request.Note("trigger " + t.Name + ": " + text)
		}
		err = s.carryOver(ctx, a, &w, before[i], x)
	}
	if err != nil {
		a.Request.Note("cannot check its triggers: " + err.Error())
	}
}

// carryOver changes today's planned run of a trigger whose schedule was edited, if it would be repeated or lost.
func (s Service) carryOver(ctx context.Context, a service.Actor, w *surroundings, before futago.Trigger, x *trigger.Trigger) error {
	old, invalid := trigger.New(w.zone.Trigger(before), w.calendars)
	if invalid != nil || x.Schedule == nil || reflect.DeepEqual(old.Schedule, x.Schedule) {
		return nil //nolint:nilerr // a new or invalid trigger had no run today
	}
	replica, err := s.Env.Replica()
	if err != nil {
		return err
	}
	states, err := replica.Store.TriggerStates(ctx)
	state := triggerState(states, x.Name)
	last, errLast := ledger.Ledger{Replica: replica}.Session(ctx, state.Session)
	if err := cmp.Or(err, errLast); err != nil {
		return err
	}
	var lastDue time.Time
	if last != nil && work.New(&last.Start).CountsItself(&last.Start.Unit, false) {
		lastDue = last.Start.Due()
	}
	change, note := x.CarryOver(old, state, lastDue, s.Env.Now())
	if change == nil {
		return nil
	}
	a.Request.Note(fact.Text(note))
	if a.Request.DryRun {
		return nil
	}
	change.By, a.Proposal = a.Name, task.NewID()
	state.Changes = append(slices.DeleteFunc(slices.Clone(state.Changes), func(c batch.Change) bool { return c.Due.Equal(change.At) && !change.Cancel }), *change)
	state.Step++
	return s.Propose(ctx, &command.StepTrigger{State: state}, a)
}
