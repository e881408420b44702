package monitors

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/futago/futago/internal/metric/timeseries"
	"github.com/futago/futago/internal/monitoring"
)

const (
	// rangeParts is the number of equal parts of a range. A part without a scrape is a gap.
	rangeParts = 4
	// longestRefill limits the range that is awaited, and so the delay of a true recovery.
	longestRefill = time.Hour
	// recordingLag is the time for a recording rule to run after a sample.
	recordingLag = time.Minute
)

// rangeGap keeps a query's alerts open while its range includes a time in which no leader scraped.
// A rate over such a range is missing or too low, which is no evidence of a recovery.
type rangeGap struct {
	*failedTargets
	// began is when this leader took the query over, and inherited has the alerts that were open then.
	began     time.Time
	inherited []string
}

// inherit notes the open alerts at the first evaluation. The caller holds the engine's mu.
func (g *rangeGap) inherit() {
	if !g.began.IsZero() {
		return
	}
	g.began = g.in.sampling.began
	for _, v := range g.in.state.Problems() {
		g.inherited = append(g.inherited, v.Key)
	}
}

// keep takes the alerts whose series have left the result, and returns an item for each that stays open.
func (g *rangeGap) keep(ctx context.Context, gone []monitoring.Verdict) (kept monitoring.Result, _ error) {
	if len(gone) == 0 || len(g.inherited) == 0 {
		return nil, nil
	}
	length, refill := g.engine.rangeOf(g.in)
	if length == 0 || time.Since(g.began) > refill {
		g.inherited = nil
		return nil, nil
	}
	interrupted, err := g.interrupted(ctx, length)
	if err != nil || len(interrupted) == 0 {
		return nil, err
	}
	inputs, err := g.inputs(ctx, interrupted)
	if err != nil {
		return nil, err
	}
	for _, v := range gone {
		feeders, err := g.feeders(ctx, v, inputs, interrupted, g.engine.env.Now())
		if err != nil {
			return nil, err
		}
		if len(feeders) > 0 && slices.Contains(g.inherited, v.Key) {
			kept = append(kept, awaitingSample(v))
		}
	}
	return kept, nil
}

// rangeOf returns the longest range that a query reads, and how long that takes to fill.
func (e *Engine) rangeOf(in *instance) (length, refill time.Duration) {
	queries := e.config.Load().inputsOf(in.policy.PromQL)
	for _, q := range queries {
		length = max(length, timeseries.LongestRange(q.Query))
	}
	length = min(length, longestRefill)
	refill = length + length/rangeParts // the first scrape is not immediate
	if len(queries) > 1 {
		refill += recordingLag
	}
	return length, refill
}

// interrupted returns the current targets with a gap in the range before this leader began.
func (g *rangeGap) interrupted(ctx context.Context, length time.Duration) (map[exporter]float64, error) {
	now := g.engine.env.Now()
	current, err := g.targets(ctx, "up", now)
	if err != nil {
		return nil, err
	}
	part := max(length/rangeParts, time.Millisecond)
	end := now.Add(-time.Since(g.began))
	found := map[exporter]float64{}
	for range rangeParts {
		sampled, err := g.targets(ctx, fmt.Sprintf("count_over_time(up[%dms])", part.Milliseconds()), end)
		if err != nil {
			return nil, err
		}
		for t, up := range current {
			if sampled[t] == 0 {
				found[t] = up
			}
		}
		end = end.Add(-part)
	}
	return found, nil
}

// awaitingSample is the item that leaves an alert as it is.
func awaitingSample(v monitoring.Verdict) monitoring.Item {
	return monitoring.Item{Key: v.Key, Outcome: monitoring.Pending, Message: "waiting for the next sample"}
}
