package jobservice

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/manager/serve"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/site/service"
)

// checkQueues refuses units that could deadlock with each other or with the stored ones.
func checkQueues(ctx context.Context, s Service, list []futago.JobUnit) error {
	uses := func(f func(*futago.Job) bool) bool {
		return slices.ContainsFunc(list, func(u futago.JobUnit) bool { return u.IfBusy != "" || batch.First(&u.Job, f) != nil })
	}
	if !uses(func(j *futago.Job) bool { return j.Queue != "" || j.Start != nil }) {
		return nil
	}
	units, err := unitsWith(ctx, s, list)
	if err != nil {
		return err
	}
	return batch.CheckQueueOrder(units)
}

// queueDoubts warns of units that can deadlock if a queue has too few slots.
func queueDoubts(ctx context.Context, s Service, list []futago.JobUnit) (doubts []string) {
	hasQueuedNet := func(u futago.JobUnit) bool { return batch.First(&u.Job, batch.QueuesNet) != nil }
	if !slices.ContainsFunc(list, hasQueuedNet) {
		return nil
	}
	units, err := unitsWith(ctx, s, list)
	if err != nil {
		return []string{"cannot check its queues: " + err.Error()}
	}
	for i := range list {
		if !hasQueuedNet(list[i]) {
			continue
		}
		if err := batch.CheckQueueSources(units, &list[i]); err != nil {
			doubts = append(doubts, string(list[i].ID)+": "+err.Error())
		}
	}
	return doubts
}

// unitsWith returns the stored units as they are once some are set.
func unitsWith(ctx context.Context, s Service, list []futago.JobUnit) (map[futago.JobID]*futago.JobUnit, error) {
	replica, err := s.Env.Replica()
	if err != nil {
		return nil, err
	}
	stored, err := replica.Store.JobUnits(ctx)
	units := map[futago.JobID]*futago.JobUnit{}
	for _, u := range slices.Concat(stored, list) {
		units[u.ID] = &u
	}
	return units, err
}

// unit returns the unit of a trigger that fits.
func (w *surroundings) unit(id futago.JobID) *futago.JobUnit {
	return &w.units[slices.IndexFunc(w.units, func(u futago.JobUnit) bool { return u.ID == id })]
}

// unfitChange says whether a planned run holds or skips a job that its unit no longer has.
func (w *surroundings) unfitChange(start futago.JobStart, state futago.TriggerState, due time.Time) string {
	if i := batch.IndexOf(state.Changes, due); i >= 0 {
		if err := batch.CheckMarks(w.unit(start.Unit), start.Job, state.Changes[i]); err != nil {
			return err.Error()
		}
	}
	return ""
}

// unfitRuns warns of the planned runs that will not start, because they hold or skip a job that a unit lacks.
func unfitRuns(u *futago.JobUnit, t *futago.Trigger, state futago.TriggerState) (list []string) {
	for _, c := range state.Changes {
		if err := batch.CheckMarks(u, t.Start.Job, c); err != nil && !c.Done && !c.Cancel {
			list = append(list, fmt.Sprintf("trigger %s: the run of %s will not start: %v", t.Name, c.At.Format(time.RFC3339), err))
		}
	}
	return list
}

func (s Service) JobQueues(ctx context.Context) ([]futago.JobQueue, error) {
	replica, err := s.Env.Replica()
	if err != nil {
		return nil, err
	}
	return replica.Store.JobQueues(ctx)
}

func (s Service) PutJobQueue(ctx context.Context, a service.Actor, q futago.JobQueue) error {
	return serve.SetObjects(ctx, s.Host, a, kinds.JobQueues, serve.Given(q))
}

func (s Service) DeleteJobQueue(ctx context.Context, a service.Actor, name string) error {
	return s.RemoveObject(ctx, a, kinds.JobQueues, name)
}
