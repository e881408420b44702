package monitors

import (
	"context"
	"slices"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/metric/timeseries"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/replica/outage"
	"github.com/futago/futago/internal/replica/samples"
	"github.com/futago/futago/manager/internal/task"
)

const (
	// recordingLag is the time for a recording rule to run after a sample.
	recordingLag = time.Minute
	// storingTime is the time for a new leader to start a scrape and store its samples.
	storingTime = 5 * time.Second
)

// loadOutages reads those before this term.
func (e *Engine) loadOutages(ctx context.Context, replica *task.Replica) error {
	applied, err := replica.Store.Applied(ctx)
	if err != nil {
		return err
	}
	e.outages, _, err = outage.Stored.Get(ctx, replica.Records(), outage.Name)
	// This term's first entry, which records the latest one, may be yet to come.
	gap := futago.Period{From: time.Unix(0, applied.LogTime), Until: e.env.Now()}
	if outage.Counts(gap) {
		e.outages = e.outages.With(gap)
	}
	return err
}

// distortion is what outages do to one query.
type distortion struct {
	// periods are the times in which its rates, counts or sums are too low.
	periods []futago.Period
	// alertsOnLow says that this can raise an alert. Otherwise it can only hide or end one.
	alertsOnLow bool
}

// afterRefill keeps the rates that an outage has lowered from raising or ending alerts.
func (e *Engine) afterRefill(in *instance, check monitoring.Checker) monitoring.Checker {
	if in.policy.PromQL.Record != "" {
		return check
	}
	var d *distortion
	return func(ctx context.Context) monitoring.Result {
		if d == nil {
			var err error
			if d, err = e.distortionOf(ctx, in); err != nil {
				return monitoring.Unknown(err.Error())
			}
		}
		now := e.env.Now()
		current := func(p futago.Period) bool { return !now.Before(p.From) && now.Before(p.Until) }
		switch {
		case !slices.ContainsFunc(d.periods, current):
			return check(ctx)
		case d.alertsOnLow:
			return monitoring.Result{awaitingRefill("")}
		}
		return e.withoutRecoveries(in, check(ctx))
	}
}

func (e *Engine) distortionOf(ctx context.Context, in *instance) (*distortion, error) {
	d := &distortion{alertsOnLow: in.policy.HasLowerLimit()}
	if len(e.outages) == 0 {
		return d, nil
	}
	var ranges []timeseries.RateRange
	queries := e.config.Load().inputsOf(in.policy.PromQL)
	for _, q := range queries {
		found, inverts := timeseries.RatesOf(q.Query)
		ranges = append(ranges, found...)
		d.alertsOnLow = d.alertsOnLow || inverts
	}
	// Reading the interval visits every series, which only a recent outage is worth.
	var longest time.Duration
	for _, r := range ranges {
		longest = max(longest, r.Length)
	}
	recent := func(p futago.Period) bool { return e.env.Now().Sub(p.Until) < longest+recordingLag }
	if !slices.ContainsFunc(distorted(e.outages, ranges, 0), recent) {
		return d, nil
	}
	intervals, err := e.scrapeIntervals(ctx, in)
	if err != nil {
		return nil, err
	}
	for _, interval := range intervals { // senders have none, and deliver an outage's samples afterwards
		d.periods = append(d.periods, distorted(e.outages, ranges, interval)...)
	}
	if len(queries) > 1 {
		for i := range d.periods {
			d.periods[i].Until = d.periods[i].Until.Add(recordingLag)
		}
	}
	return d, nil
}

// distorted returns when an outage of over a quarter of a range's length lowers its value.
func distorted(outages outage.List, ranges []timeseries.RateRange, interval time.Duration) (periods []futago.Period) {
	for _, o := range outages {
		unsampled := futago.Period{From: o.From.Add(-interval), Until: o.Until.Add(interval + storingTime)}
		for _, r := range ranges {
			if o.Until.Sub(o.From) <= max(r.Length/4, interval+storingTime) {
				continue
			}
			leaving := futago.Period{From: unsampled.From.Add(r.Length), Until: unsampled.Until.Add(r.Length)}
			if r.Bridges {
				periods = append(periods, unsampled, leaving)
			} else {
				periods = append(periods, futago.Period{From: unsampled.From, Until: leaving.Until})
			}
		}
	}
	return periods
}

// scrapeIntervals returns the distinct intervals of the scrapes that a query reads.
func (e *Engine) scrapeIntervals(ctx context.Context, in *instance) (intervals []time.Duration, _ error) {
	monitors := e.config.Load().monitors
	err := e.eachInput(ctx, in, func(s *samples.Series, _, _ string) {
		d := monitors[s.Monitor]
		scraped := d != nil && d.Policy != nil && d.Scrape != nil
		if scraped && !slices.Contains(intervals, d.Interval()) {
			intervals = append(intervals, d.Interval())
		}
	})
	return intervals, err
}

// withoutRecoveries keeps the items that show a problem, and leaves all other alerts as they are.
func (e *Engine) withoutRecoveries(in *instance, r monitoring.Result) (kept monitoring.Result) {
	e.mu.Lock()
	alerts := append(in.state.Problems(), in.state.Unknowns()...)
	e.mu.Unlock()
	open := map[string]alert.Priority{}
	for _, v := range alerts {
		open[v.Key] = v.Priority
	}
	for _, item := range in.policy.Select(r) {
		unreadable := item.Outcome == monitoring.NoData && !item.Empty
		if unreadable || in.showsProblem(item, open[item.Key]) {
			kept = append(kept, item)
			delete(open, item.Key)
		}
	}
	if len(kept) == 0 {
		return monitoring.Result{awaitingRefill("")}
	}
	for _, v := range alerts {
		if open[v.Key] != "" {
			kept = append(kept, awaitingRefill(v.Key))
		}
	}
	return kept
}

func awaitingRefill(key string) monitoring.Item {
	item := awaitingSample(monitoring.Verdict{Key: key})
	item.Message = "waiting until the query's range is past an outage of the managers"
	return item
}

// awaitingSample is the item that leaves an alert as it is.
func awaitingSample(v monitoring.Verdict) monitoring.Item {
	return monitoring.Item{Key: v.Key, Outcome: monitoring.Pending, Unmeasured: true, Message: "waiting for the next sample"}
}
