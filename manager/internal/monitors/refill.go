package monitors

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/replica/samples"
)

// longestPausedRange limits afterRefill, which also delays true alerts. For longer ranges, [rangeGap] only delays recoveries.
const longestPausedRange = 5 * time.Minute

// afterRefill pauses a query after an outage of the cluster, until its range is full again.
// Meanwhile its rates would be too low, which would end some alerts and raise others.
func (e *Engine) afterRefill(in *instance, check monitoring.Checker) monitoring.Checker {
	var until time.Time
	return func(ctx context.Context) monitoring.Result {
		if until.IsZero() {
			var err error
			if until, err = e.refilledAt(ctx, in); err != nil {
				return monitoring.Unknown(err.Error())
			}
		}
		if time.Now().Before(until) {
			return monitoring.Result{awaitingSample(monitoring.Verdict{})}
		}
		return check(ctx)
	}
}

// refilledAt returns when a query may first run on this leader, or the zero time with an error.
func (e *Engine) refilledAt(ctx context.Context, in *instance) (time.Time, error) {
	e.mu.Lock()
	began, takenOver := in.sampling.began, in.sampling.takenOver
	e.mu.Unlock()
	if !takenOver {
		return began, nil
	}
	length, refill := e.rangeOf(in)
	if length == 0 || length > longestPausedRange || time.Since(began) > refill {
		return began, nil
	}
	interval, err := e.shortestScrape(ctx, in)
	if err != nil {
		return time.Time{}, err
	}
	if interval == 0 {
		return began, nil
	}
	source, err := e.sourceOf(in)
	if err != nil {
		return time.Time{}, err
	}
	outage := interval + length/rangeParts
	query := fmt.Sprintf("count(count_over_time(up[%dms]))", outage.Milliseconds())
	scraped, err := source.Instant(ctx, query, e.env.Now().Add(-time.Since(began)))
	switch {
	case err != nil:
		return time.Time{}, err
	case len(scraped) > 0:
		return began, nil
	}
	return began.Add(refill), nil
}

// shortestScrape returns the shortest interval of the scrapes that a query reads, or 0.
func (e *Engine) shortestScrape(ctx context.Context, in *instance) (shortest time.Duration, _ error) {
	monitors := e.config.Load().monitors
	err := e.eachInput(ctx, in, func(s *samples.Series, _, _ string) {
		d := monitors[s.Monitor]
		if d != nil && d.Policy != nil && d.Scrape != nil {
			shortest = min(cmp.Or(shortest, d.Interval()), d.Interval())
		}
	})
	return shortest, err
}
