package monitors

import (
	"maps"
	"strings"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/metric/exposition"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/promalert"
)

// storesSeries reports whether the instance's results have labelled samples.
func (in *instance) storesSeries() bool {
	return in.policy.Scrape != nil || in.policy.PromQL != nil && in.policy.PromQL.Record != ""
}

// storeSeries hands the samples of a scrape or recording rule to the history. A healthy result
// is evaluated only once they are committed, because it is not healthy if some were dropped.
func (e *Engine) storeSeries(in *instance, at time.Time, item monitoring.Item) (changed bool) {
	found := item.Samples
	item.Samples = nil
	if e.o.History == nil || !in.storesSeries() {
		return e.evaluate(in, at, monitoring.Result{item}, true)
	}
	set, err := e.seriesSet(in, at, found, item.Outcome != monitoring.Failed)
	if err != nil {
		return e.evaluate(in, at, monitoring.Unknown(err.Error()), true)
	}
	waits := item.Outcome == ""
	if waits {
		set.Done = func(dropped error) {
			e.mu.Lock()
			overtaken := in.at.After(at)
			e.mu.Unlock()
			if !overtaken {
				e.evaluate(in, at, withLoss(item, dropped), true)
			}
		}
	}
	e.mu.Lock()
	if !in.stopped || e.config.Load().find(in.target) != nil { // otherwise its series have been ended
		err, in.awaited = e.o.History.AddSeries(set), time.Now()
	}
	e.mu.Unlock()
	if waits && err == nil {
		return false
	}
	return e.evaluate(in, at, withLoss(item, err), true)
}

func withLoss(item monitoring.Item, dropped error) monitoring.Result {
	if dropped != nil && item.Outcome != monitoring.Failed {
		item.Outcome, item.Empty, item.Message = monitoring.Degraded, false, strings.TrimSuffix(dropped.Error()+"; "+item.Message, "; ")
	}
	return monitoring.Result{item}
}

func (e *Engine) seriesSet(in *instance, at time.Time, found *monitoring.Samples, up bool) (set monitoring.SeriesSet, err error) {
	set = monitoring.SeriesSet{Series: found.Series, At: at, Source: in.String()}
	s := in.policy.Scrape
	if s == nil {
		nodes := e.config.Load().nodes
		set.NodeOf = func(instance string) futago.FacilityID { return promalert.NodeOf(nodes, instance) }
		return set, nil
	}
	set.Honor = s.HonorLabels
	set.Target, err = s.Target(in.monitor, in.host)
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

// endSeries marks the series of a removed instance stale. The caller holds mu.
func (e *Engine) endSeries(in *instance) {
	if e.o.History != nil && in.storesSeries() {
		_ = e.o.History.AddSeries(monitoring.SeriesSet{Source: in.String(), At: e.env.Now()}) // without markers they end after 5 minutes
	}
}

// succeed ends what a changed instance will not continue. The caller holds mu.
func (e *Engine) succeed(in, next *instance) {
	if !next.storesSeries() {
		e.endSeries(in)
	}
	if in.policy.DiskSource() != next.policy.DiskSource() {
		next.state.ForgetMounts()
		e.storePorts(next, nil)
	}
	// A rule's labels are part of its keys, and a key that vanished would count as a recovery.
	before, after := in.policy.PromQL, next.policy.PromQL
	rekeyed := before.Alerting() != after.Alerting() || before.Alerting() && !maps.Equal(before.Labels, after.Labels)
	if rekeyed || in.alertsOnOtherNodes() != next.alertsOnOtherNodes() {
		e.retire(in)
		next.state = monitoring.State{}
	}
}
