package forwarding

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/metric/timeseries"
	"github.com/futago/futago/internal/monitoring/destination"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/store"
)

// behindAfter is the age of a backlog that is more than the data on its way.
const behindAfter = 15 * time.Second

// Statuses returns the status of each destination, as the log has it.
func Statuses(ctx context.Context, r *task.Replica, now time.Time) ([]destination.Status, error) {
	all, err := destination.Destinations.All(ctx, r.Records())
	if err != nil {
		return nil, err
	}
	open := map[alert.Subject]string{}
	err = alert.EachOpen(ctx, r.Records(), alert.FromSystem, []string{failedAlert, gapAlert}, func(a *alert.Alert) {
		open[alert.Subject{Name: a.Name, Key: a.Key}] = a.Message
	})
	list := make([]destination.Status, len(all))
	for i := 0; err == nil && i < len(all); i++ {
		s := &list[i]
		*s, err = backlogOf(ctx, r, &all[i])
		failure, isFailing := open[alert.Subject{Name: failedAlert, Key: s.Name}]
		loss, isLosing := open[alert.Subject{Name: gapAlert, Key: s.Name}]
		switch {
		case isFailing:
			s.State, s.Problem = destination.StateFailing, failure
		case isLosing:
			s.State, s.Problem = destination.StateLosing, loss
		case s.Backlog > 0 && now.Sub(s.Oldest) >= behindAfter:
			s.State, s.Problem = destination.StateBehind, cmp.Or(s.Problem, "the receiver takes data, but has yet to catch up")
		default:
			s.State, s.Problem = destination.StateOK, ""
		}
	}
	return list, err
}

func backlogOf(ctx context.Context, r *task.Replica, d *destination.Destination) (destination.Status, error) {
	s := destination.Status{Name: d.Name, Unit: "events"}
	if d.RemoteWrite != nil {
		s.Unit = "batches"
	}
	cursor, found, err := destination.Cursors.Get(ctx, r.Records(), d.Name)
	switch {
	case err != nil || !found || cursor.Samples != (d.RemoteWrite != nil): // its sender has yet to start
	case cursor.Samples:
		s.Backlog, s.Oldest, err = waitingBatches(ctx, r, cursor.Complete())
	default:
		s.Backlog, s.Oldest, err = waitingEvents(ctx, r, cursor.Last)
		if len(cursor.Held) > 0 && err == nil {
			s.Backlog += heldCount(cursor.Held)
			_, s.Oldest, err = waitingEvents(ctx, r, cursor.Held[0].From-1)
		}
	}
	s.Problem = cursor.Problem
	return s, err
}

func waitingBatches(ctx context.Context, r *task.Replica, after uint64) (count uint64, oldest time.Time, _ error) {
	batches, err := r.Metrics.Batches(ctx, after, 1)
	if err != nil || len(batches) == 0 {
		return 0, oldest, err
	}
	list, err := timeseries.DecodeBatch(nil, batches[0].Data)
	if err != nil || len(list) == 0 {
		return 0, oldest, err
	}
	stored, err := r.Metrics.Backlog(ctx)
	// The newest sample of a batch shows when it was written.
	written := time.UnixMilli(slices.MaxFunc(list, byTimeAndSeries).T).UTC()
	return max(stored.Last, batches[0].Number) - batches[0].Number + 1, written, err
}

func waitingEvents(ctx context.Context, r *task.Replica, after uint64) (count uint64, oldest time.Time, _ error) {
	var first uint64
	err := r.Store.Heads(ctx, after+1, 1, func(row *store.EventRow) error {
		first, oldest = row.ID, time.Unix(0, row.At).UTC()
		return nil
	})
	if err != nil || first == 0 {
		return 0, oldest, err
	}
	newest, err := r.Store.NewestEvent(ctx)
	return max(newest, first) - first + 1, oldest, err
}
