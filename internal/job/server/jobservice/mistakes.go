package jobservice

import (
	"cmp"
	"context"
	"reflect"
	"slices"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/jobfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/jobtext"
	"github.com/futago/futago/internal/job/trigger"
	"github.com/futago/futago/internal/manager/catalog"
	"github.com/futago/futago/internal/site/kinds"
)

// refuseNew fails for the first mistake that the stored object does not have. Otherwise it returns them as warnings.
func refuseNew(mistakes, stored []*futago.Fact) (warnings []string, _ error) {
	for _, f := range mistakes {
		if !slices.ContainsFunc(stored, func(old *futago.Fact) bool { return reflect.DeepEqual(old, f) }) {
			return nil, futago.Errorf(futago.CodeInvalid, "%s", fact.Text(f))
		}
	}
	return texts(mistakes), nil
}

func texts(facts []*futago.Fact) (list []string) {
	for _, f := range facts {
		list = append(list, fact.Text(f))
	}
	return list
}

// mistakes returns those of a trigger with its unit. A trigger that is not valid has its own error.
func (w *surroundings) mistakes(t futago.Trigger, now time.Time) []*futago.Fact {
	x, err := trigger.New(w.zone.Trigger(t), w.calendars)
	i := slices.IndexFunc(w.units, func(u futago.JobUnit) bool { return u.ID == t.Start.Unit })
	if err != nil || i < 0 {
		return nil
	}
	return x.Mistakes(&t, w.units[i], w.zone, now)
}

// checkMistakes is [refuseNew] for a unit and its stored schedules.
func (s Service) checkMistakes(ctx context.Context, u futago.JobUnit) (warnings []string, _ error) {
	replica, err := s.Env.Replica()
	if err != nil {
		return nil, err
	}
	stored, _ := s.JobUnit(ctx, u.ID) // a new unit has none
	triggers, errTriggers := kinds.TriggersOf(ctx, catalog.Of(replica, nil), []futago.JobUnit{u})
	w, err := s.surroundingsOf(ctx, nil)
	if err := cmp.Or(errTriggers, err); err != nil {
		return nil, err
	}
	of := func(u futago.JobUnit) []*futago.Fact {
		w.units = []futago.JobUnit{u}
		list := jobtext.Mistakes(&u, jobtext.LacksShell(w.nodes))
		for _, t := range triggers {
			for _, f := range w.mistakes(t, s.Env.Now()) {
				list = append(list, jobfact.Mistake.New(kinds.Triggers.Name, t.Name, f))
			}
		}
		return list
	}
	mistakes := of(u)
	// The schedule keeps its times, and can follow only after its unit has the zone.
	tolerated := slices.DeleteFunc(slices.Clone(mistakes), func(f *futago.Fact) bool { return fact.Find(f, jobfact.ScheduleLacksZone) == nil })
	return refuseNew(mistakes, append(of(stored), tolerated...))
}
