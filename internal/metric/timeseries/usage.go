package timeseries

import (
	"cmp"
	"context"
	"hash/maphash"
	"maps"
	"slices"

	"github.com/prometheus/prometheus/model/labels"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/limits/share"
	"github.com/futago/futago/internal/replica/samples"
)

// The routes that show and free series.
const (
	UsagePath  = "/api/v1/series/top"
	DeletePath = "/api/v1/series/delete"
)

const (
	// usageSources and usageMetrics are how many of the largest a [Usage] lists.
	usageSources = 20
	usageMetrics = 3
	// A metric after the first is listed from a tenth of its source, and from minNotable series.
	minNotable = 100
	// maxCounted bounds the names and values that one pass tells apart.
	maxCounted = 500_000
)

// VerdictSource is the source of all series of the metric with this name.
const VerdictSource = "monitor_up"

// Census is how the leader counts series against their limit. The alert about the limit names
// its first source, and so does [Source.Usage].
type Census struct {
	// Sources has the largest first.
	Sources []share.Usage
	// Ended says that the limit which includes ended series is the nearer one.
	Ended bool
	// SourceOf returns a series' source, and whether the series counts.
	SourceOf func(*samples.Series) (string, bool)
}

// Usage says who has the series that count against the limit.
type Usage struct {
	Series  int           `json:"series" doc:"Of all sources."`
	Ended   bool          `json:"ended,omitempty" doc:"Series that have ended are counted too, because they are near their own limit."`
	Metrics []MetricUsage `json:"metrics" doc:"Up to 3 large metrics of each of the 20 largest sources."`
}

// MetricUsage is one metric of one source.
type MetricUsage struct {
	Source       string `json:"source" doc:"A monitor, customtrap, remote-write:SENDER, or monitor_up for that metric of all monitors. Empty if it was stored below cluster version 4."`
	SourceSeries int    `json:"source_series"`
	Metric       string `json:"metric"`
	Series       int    `json:"series"`
	Label        string `json:"label,omitempty" doc:"The label that has the most values."`
	Values       int    `json:"values,omitempty"`
}

type sourceMetric struct{ source, metric string }

// Usage adds the largest metrics to a census. It reads the list of series twice, so that it counts
// label values only for those.
func (s Source) Usage(ctx context.Context, c Census) (Usage, error) {
	u, sources := Usage{Ended: c.Ended, Metrics: []MetricUsage{}}, map[string]int{}
	for i, source := range c.Sources {
		u.Series += int(source.Amount)
		if i < usageSources {
			sources[source.Source] = int(source.Amount)
		}
	}
	metrics, seen := map[sourceMetric]int{}, map[string]bool{}
	err := s.DB.Series(ctx, samples.Filter{}, func(series samples.Series) error {
		source, counts := c.SourceOf(&series)
		if !counts || sources[source] == 0 {
			return nil
		}
		key := sourceMetric{source, series.Name}
		if metrics[key] > 0 || (len(metrics) < maxCounted && len(key.metric) < 256) || !seen[source] {
			metrics[key]++
			seen[source] = true
		}
		return nil
	})
	if err != nil {
		return u, err
	}
	keys := slices.SortedFunc(maps.Keys(metrics), func(a, b sourceMetric) int {
		return cmp.Or(sources[b.source]-sources[a.source], cmp.Compare(a.source, b.source), metrics[b]-metrics[a], cmp.Compare(a.metric, b.metric))
	})
	listed := map[string]int{}
	for _, key := range keys {
		listed[key.source]++
		notable := listed[key.source] == 1 || (listed[key.source] <= usageMetrics && 10*metrics[key] >= sources[key.source] && metrics[key] >= minNotable)
		if notable {
			u.Metrics = append(u.Metrics, MetricUsage{Source: key.source, SourceSeries: sources[key.source], Metric: key.metric, Series: metrics[key]})
		}
	}
	return u, s.countValues(ctx, c, u.Metrics)
}

// countValues finds the label with the most values in each metric.
func (s Source) countValues(ctx context.Context, census Census, list []MetricUsage) error {
	type counter struct {
		seen   map[uint64]bool
		counts map[string]int
	}
	seed, counters := maphash.MakeSeed(), map[sourceMetric]counter{}
	for _, m := range list {
		counters[sourceMetric{m.Source, m.Metric}] = counter{map[uint64]bool{}, map[string]int{}}
	}
	err := s.DB.Series(ctx, samples.Filter{}, func(series samples.Series) error {
		source, counts := census.SourceOf(&series)
		c, listed := counters[sourceMetric{source, series.Name}]
		if !counts || !listed || len(c.seen) >= maxCounted {
			return nil
		}
		labelsOf(&series).Range(func(l labels.Label) {
			hash := maphash.Comparable(seed, l)
			if !c.seen[hash] && (c.counts[l.Name] > 0 || len(c.counts) < maxWriteLabels) {
				c.seen[hash] = true
				c.counts[l.Name]++
			}
		})
		return nil
	})
	for i := range list {
		m := &list[i]
		counts := counters[sourceMetric{m.Source, m.Metric}].counts
		for _, name := range slices.Sorted(maps.Keys(counts)) {
			if counts[name] > max(m.Values, 1) {
				m.Label, m.Values = name, counts[name]
			}
		}
	}
	return err
}

// Deletion selects series to delete. They must pass both conditions.
type Deletion struct {
	Match  string `json:"match,omitempty" maxLength:"16384" doc:"A PromQL selector, such as requests_total{job=\"shop\"}."`
	Source string `json:"source,omitempty" maxLength:"300" doc:"A monitor or sender, as the list of the largest users names it."`
	DryRun bool   `json:"dry_run,omitempty" doc:"Only count them."`
}

// Deleted is the answer to a [Deletion].
type Deleted struct {
	Series int `json:"series"`
}

// ToDelete returns the IDs of the series that a deletion selects, whatever their age.
func (s Source) ToDelete(ctx context.Context, d Deletion) (ids []uint32, _ error) {
	var selectors []string
	if d.Match != "" {
		selectors = []string{d.Match}
	} else if d.Source == "" {
		return nil, futago.Errorf(futago.CodeInvalid, "name the series to delete with a selector or a source")
	}
	err := s.eachMatch(ctx, selectors, nil, "", func(series samples.Series, _ labels.Labels) error {
		if d.Source == "" || d.Source == series.Monitor || d.Source == VerdictSource && series.Name == VerdictSource {
			ids = append(ids, series.ID)
		}
		return nil
	})
	return ids, err
}
