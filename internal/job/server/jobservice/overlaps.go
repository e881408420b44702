package jobservice

import (
	"context"
	"slices"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/workfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/site/kinds"
)

// checkSkipping refuses if_busy: skip for a unit that needs each of its due times.
func (w *surroundings) checkSkipping(t *futago.Trigger) error {
	if t.IfBusy != batch.SkipIfBusy {
		return nil
	}
	for i := range w.units {
		everyRun, _ := work.Counting(&w.units[i])
		if w.units[i].ID == t.Start.Unit && everyRun && !t.Disabled {
			return futago.Errorf(futago.CodeInvalid, "if_busy: skip would lose work, because every run of unit %s counts", t.Start.Unit).
				WithAction("let the start wait instead, or set latest_only on the unit")
		}
	}
	return nil
}

// overlapWarnings names the triggers whose alone does not cover another trigger of their unit, once some are set.
func (s Service) overlapWarnings(ctx context.Context, w *surroundings, set []futago.Trigger) (list []string, _ error) {
	replica, err := s.Env.Replica()
	if err != nil {
		return nil, err
	}
	stored, err := kinds.TriggersOf(ctx, replica.Store.Records(), w.units)
	isSet := func(t futago.Trigger) bool {
		return slices.ContainsFunc(set, func(other futago.Trigger) bool { return other.Name == t.Name })
	}
	all := slices.DeleteFunc(slices.Concat(set, slices.DeleteFunc(stored, isSet)), func(t futago.Trigger) bool { return t.Disabled })
	for _, t := range all {
		mayOverlap := func(u futago.JobUnit) bool { return u.ID == t.Start.Unit && !u.Alone }
		if !t.Alone || !slices.ContainsFunc(w.units, mayOverlap) {
			continue
		}
		i := slices.IndexFunc(all, func(other futago.Trigger) bool {
			sameWork := other.Start.Unit == t.Start.Unit && other.Start.Job == t.Start.Job
			return other.Name != t.Name && sameWork && (isSet(t) || isSet(other))
		})
		if i >= 0 {
			list = append(list, fact.Text(workfact.AloneTrigger.New(t.Name, all[i].Name, t.Start.Unit)))
		}
	}
	return list, err
}
