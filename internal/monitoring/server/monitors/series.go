package monitors

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/metric/exposition"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/promalert"
	"github.com/futago/futago/internal/monitoring/targets"
)

// storesSeries reports whether the instance's results have labelled samples.
func (in *instance) storesSeries() bool {
	return in.policy.Scrape != nil || in.policy.PromQL != nil && in.policy.PromQL.Record != ""
}

// storeSeries hands the samples of a scrape or recording rule to the history. A healthy result
// is evaluated only once they are committed, because it is not healthy if some were dropped.
func (e *Engine) storeSeries(in *instance, at time.Time, r monitoring.Result) (changed bool) {
	r = slices.Clone(r)
	sets := map[int]monitoring.SeriesSet{}
	for i := range r {
		found := r[i].Samples
		r[i].Samples = nil
		if found == nil || e.o.History == nil || !in.storesSeries() {
			continue
		}
		set, err := e.seriesSet(in, at, found, r[i].Outcome != monitoring.Failed)
		if err != nil {
			return e.evaluate(in, at, monitoring.Unknown(err.Error()), true)
		}
		sets[i] = set
	}
	if e.queueSeries(in, at, r, sets) {
		return false
	}
	return e.evaluate(in, at, r, true)
}

// queueSeries queues the sets of a result's items, and notes their losses in it. It reports whether
// the result waits for a commit, which then evaluates it.
func (e *Engine) queueSeries(in *instance, at time.Time, r monitoring.Result, sets map[int]monitoring.SeriesSet) (waits bool) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if len(sets) == 0 || (in.stopped && e.config.Load().find(in.target) == nil) { // its series have been ended
		return false
	}
	var sources []seriesSource
	waiting := 0
	unsettled := in.at.IsZero() || in.demand != nil || !in.state.Settled() || len(in.state.Open()) > 0
	for i, set := range sets {
		healthy := r[i].Outcome == ""
		set.Urgent = healthy && (unsettled || len(in.policy.ThresholdsOf(r[i].Key)) > 0)
		set.Done = func(dropped error) {
			e.mu.Lock()
			if healthy {
				r[i] = withLoss(r[i], dropped)
				waiting--
			}
			current := healthy && waiting == 0 && !in.at.After(at)
			e.mu.Unlock()
			if current {
				e.evaluate(in, at, r, true)
			}
		}
		err := e.o.History.AddSeries(set)
		if err == nil && healthy {
			waiting++
		}
		r[i] = withLoss(r[i], err)
		sources = append(sources, seriesSource{set.Source, set.Node, set.Target, set.Honor})
	}
	slices.SortFunc(sources, seriesSource.compare)
	in.sources = slices.DeleteFunc(in.sources, func(source seriesSource) bool {
		_, continues := slices.BinarySearchFunc(sources, source, seriesSource.compare)
		return continues
	})
	e.endSeries(in)
	in.sources, in.awaited = sources, time.Now()
	return waiting > 0
}

func withLoss(item monitoring.Item, dropped error) monitoring.Item {
	if dropped != nil && item.Outcome != monitoring.Failed {
		item.Outcome, item.Empty, item.Message = monitoring.Degraded, false, strings.TrimSuffix(dropped.Error()+"; "+item.Message, "; ")
	}
	return item
}

func (e *Engine) seriesSet(in *instance, at time.Time, found *monitoring.Samples, up bool) (set monitoring.SeriesSet, err error) {
	set = monitoring.SeriesSet{Series: found.Series, At: at, Source: in.String(), Owner: in.monitor, Node: in.node}
	s, nodes := in.policy.Scrape, e.config.Load().nodes
	if s == nil {
		if in.policy.PromQL.AllNodes {
			set.Node, set.NodeOf = "", func(labels exposition.Labels) futago.FacilityID {
				return cmp.Or(found.Nodes[labels.Get(exposition.Instance)], promalert.Registered(nodes, labels))
			}
		}
		return set, nil
	}
	set.Honor = s.HonorLabels
	set.Target, err = cmp.Or(found.Target, s).Target(in.monitor, in.host)
	if found.Target != nil {
		set.Source, set.Node = set.Source+" "+targets.Identity(found.Target), promalert.Registered(nodes, set.Target)
	}
	set.Report = func(added int) exposition.Packed {
		var p exposition.Packer
		add := func(name string, v float64) { _ = p.Add(&exposition.Sample{Name: name, Value: v}) } // the names are valid
		if up {
			add("up", 1)
		} else {
			add("up", 0)
		}
		add("scrape_duration_seconds", found.Seconds)
		add("scrape_samples_scraped", float64(found.Scraped))
		add("scrape_samples_post_metric_relabeling", float64(found.Kept))
		add("scrape_series_added", float64(added))
		return p.Packed
	}
	return set, err
}

// endSeries marks the series that an instance has reported stale. The caller holds mu.
func (e *Engine) endSeries(in *instance) {
	e.endSources(in.monitor, in.sources)
	in.sources = nil
}

func (e *Engine) endSources(monitor string, sources []seriesSource) {
	for _, s := range sources {
		empty := monitoring.SeriesSet{Source: s.Name, Owner: monitor, At: e.env.Now(), Node: s.Node, Target: s.Target, Honor: s.Honor}
		_ = e.o.History.AddSeries(empty) // without markers they end after 5 minutes
	}
}

// succeed ends what a changed instance will not continue. The caller holds mu.
func (e *Engine) succeed(in, next *instance) {
	if !next.storesSeries() {
		e.endSeries(in)
	}
	next.sources, in.sources = in.sources, nil
	if in.policy.Kind.DiskSource() != next.policy.Kind.DiskSource() {
		next.state.ForgetMounts()
		e.remember(next)
	}
	// A rule's labels are part of its keys, and a key that vanished would count as a recovery.
	before, after := in.policy.PromQL, next.policy.PromQL
	rekeyed := before.Alerting() != after.Alerting() || before.Alerting() && !maps.Equal(before.Labels, after.Labels)
	if rekeyed || in.alertsOnOtherNodes() != next.alertsOnOtherNodes() {
		e.retire(in, retired)
		next.state = monitoring.State{}
		next.stored = memory{}
	}
	e.remove(in, next.state.ChangePolicy(in.policy, next.policy), retired)
}
