package rules

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/futago/futago/internal/alert/eventrule"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/store"
)

const (
	// recallTime bounds each of the two parts of a recall, because new events wait for it.
	recallTime = 500 * time.Millisecond
	// assumedSkew applies until the other manager's clock has been read.
	assumedSkew = 30 * time.Second
	// skewMemory is how long a skew counts after the clocks were corrected. Spooled events still have it.
	skewMemory = 25 * time.Hour
)

// skew is the largest recent difference between the managers' clocks.
type skew struct {
	most time.Duration
	at   time.Time // zero before the first reading
}

func (s *skew) observe(current time.Duration, known bool) time.Duration {
	if known && (current >= s.most || time.Since(s.at) > skewMemory) {
		s.most, s.at = current, time.Now()
	}
	if s.at.IsZero() {
		return assumedSkew
	}
	return s.most
}

// prepareState gives the state what it needs to order the events of one step.
func (x *run) prepareState(ctx context.Context) error {
	x.state.Skew = x.skew.observe(x.Env.Clock.Skew())
	x.state.Receipts = func(event uint64) (arrivals eventrule.Arrivals, found bool) {
		err := x.replica.Store.Heads(ctx, event, 1, func(row *store.EventRow) error {
			arrivals, found = occurrence(row, nil).Arrivals, row.ID == event
			return nil
		})
		x.unreadable = cmp.Or(x.unreadable, err)
		return arrivals, found
	}
	if x.recalled {
		return nil
	}
	x.recalled = true
	if !x.set.Ordered() {
		return nil
	}
	if err := x.recallSenders(ctx); err != nil {
		return err
	}
	if err := x.recallEvents(ctx); err != nil {
		return err
	}
	x.state.Resume(x.cursor.Provisional)
	return nil
}

// recallSenders reads the events of the open alerts, newest first.
func (x *run) recallSenders(ctx context.Context) error {
	raisers, start := x.state.Raisers(x.set), time.Now()
	for _, id := range slices.Backward(slices.Sorted(maps.Keys(raisers))) {
		if time.Since(start) > recallTime {
			break
		}
		e, err := x.replica.Store.Event(ctx, id)
		if futago.CodeOf(err) == futago.CodeNotFound {
			continue
		} else if err != nil {
			return err
		}
		for _, subject := range raisers[id] {
			x.state.RecallSender(subject, &e.Trap)
		}
	}
	return nil
}

// recallEvents matches the newest handled events again. It reads pages backwards, so that the time
// limit drops the oldest, and then recalls their hits in the order of the log.
func (x *run) recallEvents(ctx context.Context) error {
	var pages [][]eventrule.Hit
	last, start, held := x.cursor.Event, time.Now(), 0
	oldest := max(x.first, last-min(last, maxRescan))
	for last >= oldest && last > 0 && time.Since(start) < recallTime && held < pageHits {
		first := max(oldest, last-min(last, page-1))
		var hits []eventrule.Hit
		err := x.replica.Store.Traps(ctx, first, int(last-first+1), func(row *store.EventRow, t *futago.Trap) error {
			if row.ID <= last && row.Reason != futago.ReasonReplayed && time.Since(start) < 2*recallTime {
				hits = append(hits, slices.DeleteFunc(x.set.Match(occurrence(row, t), &x.allowance), eventrule.Hit.Unordered)...)
			}
			return nil
		})
		if err != nil {
			return err
		}
		pages, held, last = append(pages, hits), held+len(hits), max(first, 1)-1
	}
	x.allowance.TakeSkipped() // they were reported when they were new
	for _, hits := range slices.Backward(pages) {
		for _, h := range hits {
			x.state.Recall(h)
		}
	}
	return nil
}

func (x *run) provisionalChanged() bool {
	return !slices.Equal(x.state.Provisional(), x.cursor.Provisional)
}
