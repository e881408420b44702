package triggerrunner

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/server/ledger"
	"github.com/futago/futago/internal/job/work"
)

// dayHadItsRun returns the session that has already taken a daily schedule's business day, or "". Such a session was due
// at a time that no schedule has any longer, as after an edit, a rename or a change of the site's zone.
func (r *Runner) dayHadItsRun(ctx context.Context, a *activeTrigger, js *futago.JobSession) (string, error) {
	if a.Schedule == nil || !js.SafeDefaults || !a.IsOnlyRunOfDay(js.Trigger.Due) || !work.New(js).CountsItself(&js.Unit, false) {
		return "", nil
	}
	heads, err := ledger.Sessions(ctx, r.replica, futago.SessionQuery{Unit: js.Unit.ID, Day: js.Day})
	if err != nil {
		return "", err
	}
	heads = slices.DeleteFunc(heads, func(h futago.SessionHead) bool {
		return h.Trigger.Due.IsZero() || h.Trigger.Run != "" || !hasNodesOf(h.Trigger, js.Trigger) || r.stillPlans(h.Trigger)
	})
	hasOtherTime := func(h futago.SessionHead) bool { return !h.Trigger.Due.Equal(heads[0].Trigger.Due) }
	if slices.ContainsFunc(heads, hasOtherTime) { // the former schedule was not daily
		return "", nil
	}
	for _, h := range heads {
		earlier, err := ledger.Ledger{Replica: r.replica}.Session(ctx, h.ID)
		if err != nil {
			return "", err
		}
		if earlier != nil && earlier.Start.Job == js.Job && maps.Equal(work.DistinctInputs(&earlier.Start), work.DistinctInputs(js)) {
			return h.ID, nil
		}
	}
	return "", nil
}

// stillPlans reports whether the schedule that has started a session still has its due time.
func (r *Runner) stillPlans(cause futago.JobTrigger) bool {
	a := r.active[cause.Values["name"]]
	return a != nil && a.Schedule != nil && len(a.Plan(cause.Due, cause.Due.Add(time.Second), 1)) > 0
}
