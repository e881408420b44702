package scheduler

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/futago/futago/internal/fact/workfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/job/server/ledger"
	"github.com/futago/futago/internal/resource/tzdata/zone"
	"github.com/futago/futago/internal/task"
)

// Warnings says whether an earlier day is still owed than that of a session by hand, and whether
// a schedule will run its day again.
func Warnings(ctx context.Context, replica *task.Replica, js *futago.JobSession) (list []*futago.Fact, _ error) {
	unfinished, err := ledger.Ledger{Replica: replica}.Unfinished(ctx, js.Unit.ID)
	if err != nil {
		return nil, err
	}
	i := slices.IndexFunc(unfinished, func(e *ledger.Entry) bool { return e.Day < js.Day })
	if i >= 0 {
		list = append(list, workfact.EarlierOwed.New(unfinished[i].Day, unfinished[i].ID))
	}
	if batch.ForDay(js.Trigger) { // a run that is still planned is refused
		return list, nil
	}
	planned, err := plannedToday(ctx, replica, js)
	return append(list, planned...), err
}

// plannedToday names the schedules whose only run of a session's day is still to come.
func plannedToday(ctx context.Context, replica *task.Replica, js *futago.JobSession) (list []*futago.Fact, _ error) {
	home, errZone := zone.Load(cmp.Or(js.Unit.TimeZone, "UTC"))
	schedules, errSchedules := schedulesOf(ctx, replica, &js.Unit, batch.BusinessDays{Job: js.Job})
	states, errStates := replica.Store.TriggerStates(ctx)
	if err := cmp.Or(errZone, errSchedules, errStates); err != nil {
		return nil, err
	}
	midnight := at(js.StartedAt.In(home), time.Time{}, home)
	for _, x := range schedules {
		stored, err := replica.Store.Trigger(ctx, x.Name)
		if err != nil {
			return nil, err
		}
		due := x.Plan(midnight, midnight.AddDate(0, 0, 1), 2)
		if stored.Disabled || len(due) != 1 {
			continue
		}
		run := batch.Change{At: due[0]}
		for _, s := range states {
			i := batch.IndexOf(s.Changes, due[0])
			if s.Trigger == x.Name && i >= 0 {
				run = s.Changes[i]
			}
		}
		if !run.Cancel && run.At.After(js.StartedAt) {
			list = append(list, workfact.AlsoPlanned.New(x.Name, js.Day, run.At.In(home).Format(dueLayout)))
		}
	}
	return list, nil
}
