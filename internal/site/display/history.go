package display

import (
	"context"
	"time"

	"github.com/futago/futago/internal/monitoring/report"
)

const (
	// historyWait is how long a visitor waits for the history, which continues in the background.
	historyWait = time.Second
	// settling is the time after which a change of state is in the stored samples.
	settling = 5 * time.Second
)

// renewHistory reads the history again if it is old, or a state has changed since.
func (b *Board) renewHistory(ctx context.Context, d *Display, s Source) {
	now, life := s.Now(), historyFor
	if b.summedAt.Before(b.changedAt.Add(settling)) {
		life = statesFor
	}
	if now.Sub(b.summedAt).Abs() < life || b.summing.Swap(true) {
		return
	}
	b.summedAt = now
	done := make(chan struct{})
	go func() {
		defer close(done)
		defer b.summing.Store(false)
		b.readHistory(ctx, d, s, lastDays(now.In(d.Location())))
	}()
	select {
	case <-done:
	case <-time.After(historyWait):
	}
}

// lastDays ends with today, so that an outage stays on its day.
func lastDays(now time.Time) report.Period {
	end := time.Date(now.Year(), now.Month(), now.Day()+1, 0, 0, 0, 0, now.Location())
	return report.Period{From: end.Add(-historyDays * 24 * time.Hour), To: end}
}

// readHistory keeps the last figures of a service whose report fails.
func (b *Board) readHistory(ctx context.Context, d *Display, s Source, period report.Period) {
	for i, service := range d.Services {
		r, err := s.Availability(ctx, period, report.Query{By: report.ByMonitor, On: service.On, Monitor: service.Monitor, Confirmed: true, PastMembers: true, Until: s.Now()})
		if err == nil {
			b.history[i].Store(&History{period, r.Total.WhenMeasured, r.Total.Timeline})
		}
	}
}
