package monitors

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/metric/exposition"
	"github.com/futago/futago/internal/metric/timeseries"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/replica/samples"
)

// warmUp is how long a target that answers again may take to give a rate its two samples.
const warmUp = 3 * time.Minute

// exporter is a target of Futago's own scrapes, or of a Prometheus that sends its samples.
type exporter struct{ job, instance string }

// scraped is the series that come from one target, and have the same node, job and instance.
type scraped struct {
	node   futago.FacilityID
	labels exporter
	target exporter // differs from labels with honor_labels
}

// failedTargets keeps the alerts of one query open while a target that fed them cannot be scraped.
// It judges by the stored series up, so a new leader comes to the same result.
type failedTargets struct {
	engine *Engine
	in     *instance
	// held has the time at which each alert lost its data, by key. It is nil until it is loaded.
	held map[string]time.Time
}

// divide takes the alerts whose series have left the query's result. It returns an item for each
// that stays open, and the others as they are.
func (f *failedTargets) divide(ctx context.Context, gone []monitoring.Verdict) (kept monitoring.Result, rest []monitoring.Verdict, _ error) {
	if len(gone) == 0 {
		clear(f.held)
		return nil, nil, nil
	}
	now := f.engine.env.Now()
	troubled, err := f.targets(ctx, fmt.Sprintf("up == 0 or up and min_over_time(up[%s]) == 0", warmUp), now)
	if err != nil || len(troubled) == 0 {
		return nil, gone, err
	}
	inputs, err := f.inputs(ctx, troubled)
	if err := errors.Join(err, f.load(ctx)); err != nil {
		return nil, nil, err
	}
	held := map[string]time.Time{}
	for _, v := range gone {
		since, wasHeld := f.held[v.Key]
		since = cmp.Or(since, now)
		feeders, err := f.feeders(ctx, v, inputs, troubled, since)
		if err != nil {
			return nil, nil, err
		}
		down := slices.IndexFunc(feeders, func(s scraped) bool { return troubled[s.target] == 0 })
		switch {
		case down >= 0:
			t := feeders[down].target
			held[v.Key] = since
			kept = append(kept, monitoring.Item{Key: v.Key, Outcome: monitoring.NoData}.Saying(alertfact.TargetLost.New(t.instance, t.job)))
		case wasHeld && len(feeders) > 0:
			held[v.Key] = since
			kept = append(kept, awaitingSample(v))
		default:
			rest = append(rest, v)
		}
	}
	f.held = held
	return kept, rest, nil
}

// load continues from the alerts that had lost their data before an edit or a failover.
func (f *failedTargets) load(ctx context.Context) error {
	replica, err := f.engine.env.Replica()
	if err != nil || f.held != nil {
		return err
	}
	held := map[string]time.Time{}
	own := f.in.subject("")
	err = alert.EachOpen(ctx, replica.Records(), own.Source, []string{own.Name}, func(a *alert.Alert) {
		if a.NoData && a.Subject == f.in.subject(a.Key) {
			held[a.Key] = cmp.Or(a.DataChangedAt, a.ChangedAt)
		}
	})
	if err == nil {
		f.held = held
	}
	return err
}

// targets evaluates a query of the series up.
func (f *failedTargets) targets(ctx context.Context, query string, at time.Time) (map[exporter]float64, error) {
	source, err := f.engine.sourceOf(f.in)
	if err != nil {
		return nil, err
	}
	elements, err := source.Instant(ctx, "min by (job, instance) ("+query+")", at)
	values := make(map[exporter]float64, len(elements))
	for _, el := range elements {
		values[exporter{el.All.Get(exposition.Job), el.All.Get(exposition.Instance)}] = el.Value
	}
	delete(values, exporter{}) // no scrape has written that
	return values, err
}

// inputs lists what the query reads, except for the series that a failed scrape still writes.
func (f *failedTargets) inputs(ctx context.Context, troubled map[exporter]float64) (list []scraped, _ error) {
	honoring := f.engine.honoringTargets(troubled)
	seen := map[scraped]bool{}
	err := f.engine.eachInput(ctx, f.in, func(series *samples.Series, job, instance string) {
		s := scraped{node: series.Node, labels: exporter{job, instance}}
		s.target = cmp.Or(honoring[target{series.Monitor, series.Node}], s.labels)
		reportsScrape := series.Name == "up" || strings.HasPrefix(series.Name, "scrape_")
		recorded := f.engine.config.Load().isRecording(series.Monitor) // its own inputs are visited too
		if !seen[s] && !reportsScrape && !recorded {
			seen[s] = true
			list = append(list, s)
		}
	})
	return list, err
}

// isRecording reports whether a monitor is a recording rule.
func (c *config) isRecording(monitor string) bool {
	d := c.monitors[monitor]
	return d != nil && d.Policy != nil && d.PromQL != nil && d.PromQL.Record != ""
}

// honoringTargets has the troubled targets whose series keep their own job and instance, by monitor and node.
func (e *Engine) honoringTargets(troubled map[exporter]float64) map[target]exporter {
	e.mu.Lock()
	defer e.mu.Unlock()
	found := map[target]exporter{}
	for _, in := range e.config.Load().instances {
		for _, source := range in.sources {
			t := exporter{source.Target.Get(exposition.Job), source.Target.Get(exposition.Instance)}
			_, isTroubled := troubled[t]
			if source.Honor && isTroubled {
				found[target{in.monitor, source.Node}] = t
			}
		}
	}
	return found
}

// feeders returns the troubled inputs from which an alert can have come, which left the result at a time.
func (f *failedTargets) feeders(ctx context.Context, v monitoring.Verdict, inputs []scraped, troubled map[exporter]float64, left time.Time) ([]scraped, error) {
	if v.Priority == alert.Unknown {
		return nil, nil
	}
	inputs = narrow(inputs, labelOf(v, exposition.Instance), func(s scraped) string { return s.labels.instance })
	inputs = narrow(inputs, labelOf(v, exposition.Node), func(s scraped) string { return string(s.node) })
	inputs = narrow(inputs, labelOf(v, exposition.Job), func(s scraped) string { return s.labels.job })
	feeders := slices.DeleteFunc(slices.Clone(inputs), func(s scraped) bool {
		_, isTroubled := troubled[s.target]
		return !isTroubled
	})
	if len(feeders) == 0 || len(feeders) == len(inputs) {
		return feeders, nil
	}
	// The alert is about several targets. One that had failed long before was no part of it.
	_, reach, err := timeseries.Reads(f.in.policy.PromQL.Query)
	if err != nil {
		return nil, err
	}
	reach += f.in.policy.PromQL.KeepFiringFor.D() + 3*f.in.policy.Interval()
	wasUp, err := f.targets(ctx, fmt.Sprintf("max_over_time(up[%dms])", reach.Milliseconds()), left)
	return slices.DeleteFunc(feeders, func(s scraped) bool { return wasUp[s.target] == 0 }), err
}

// narrow returns the inputs with a label's value, or all if none has it: the rule has then set or dropped that label.
func narrow(inputs []scraped, value string, label func(scraped) string) (matching []scraped) {
	for _, s := range inputs {
		if value != "" && label(s) == value {
			matching = append(matching, s)
		}
	}
	if matching == nil {
		return inputs
	}
	return matching
}

// labelOf returns a label of an alert, or "". Only the alerts of rules have them outside their keys.
func labelOf(v monitoring.Verdict, name string) string {
	for pair := range strings.SplitSeq(v.Key, ",") {
		value, found := strings.CutPrefix(pair, name+"=")
		if found {
			return value
		}
	}
	return v.Labels[name]
}
