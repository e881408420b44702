package queries

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/metric/exposition"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/gap"
	"github.com/futago/futago/internal/replica/samples"
)

// judge collects the gaps that may concern a result, and applies them. It reads no series unless an alert is ending.
func (q *query) judge(ctx context.Context, r monitoring.Result) (monitoring.Result, error) {
	gaps, err := q.dropped(ctx)
	if err != nil {
		return nil, err
	}
	judged := gap.Query{Policy: q.Policy, Began: q.began, Open: q.alerts()}
	if len(judged.Open)+len(gaps) > 0 {
		r = q.Policy.Select(r).Bounded() //nolint:contextcheck // it has its own time limit
	}
	if len(gaps) == 0 && len(judged.Ending(r)) > 0 {
		gaps, err = q.ofSources(ctx)
		if err == nil && len(gaps) > 0 {
			judged.Inputs, err = q.inputs(ctx, q.steps(q.own())...)
		}
		if err != nil {
			return nil, err
		}
	} else {
		q.troubled = nil
	}
	resumed := gap.ResumedAt(gap.Source{}, q.o.Outages.Resumed(), alertfact.LeaderResumed.New())
	if len(judged.Open) > 0 && time.Now().Before(resumed.Period.Until) {
		resumed.Negligible = negligible(q.o.Outages.Missed(), q.Policy.Interval())
	}
	r, removed := gap.Judge(judged, append(gaps, resumed), r, time.Now())
	for _, key := range removed {
		q.Remove(key, alertfact.TargetRemoved.New())
	}
	return r, nil
}

// alerts returns the open alerts that a gap may hold. One that is new was raised by the previous evaluation.
func (q *query) alerts() (list []gap.Alert) {
	if q.Query.Record != "" {
		return nil
	}
	raised := map[string]time.Time{}
	for _, v := range q.Open() {
		at, known := q.raised[v.Key]
		if !known {
			at = q.evaluated
		}
		raised[v.Key] = at
		list = append(list, gap.Alert{Verdict: v, Raised: at})
	}
	q.raised = raised
	q.evaluated = time.Now()
	return list
}

// dropped returns a gap if the history has lost samples in the query's range.
func (q *query) dropped(ctx context.Context) ([]gap.Gap, error) {
	if q.o.History == nil {
		return nil, nil
	}
	last, err := q.o.History.LastLoss(ctx, "", "")
	if err != nil || last.IsZero() {
		return nil, err
	}
	for _, s := range q.steps(q.own()) {
		for _, metric := range s.metrics {
			last, err := q.o.History.LastLoss(ctx, metric, s.node)
			if err != nil {
				return nil, err
			}
			if q.o.Env.Now().Before(last.Add(s.reach)) {
				return []gap.Gap{{Kind: gap.Dropped, Why: alertfact.SamplesDropped.New()}}, nil
			}
		}
	}
	return nil, nil
}

// ofSources returns the gaps of targets, scrapes and senders. A source that had failed at the
// previous evaluation, and has no gap now, has resumed.
func (q *query) ofSources(ctx context.Context) ([]gap.Gap, error) {
	feeds := q.o.Feeds()
	gaps, err := q.ofTargets(ctx, feeds)
	if err != nil {
		return nil, err
	}
	gaps = append(gaps, ofScrapes(feeds, q.o.Outages.Resumed())...)
	if q.o.Senders != nil {
		gaps = append(gaps, q.o.Senders.Gaps()...)
	}
	troubled := map[gap.Source]gap.Gap{}
	for _, g := range gaps {
		delete(q.troubled, g.Source)
		if g.Kind == gap.Failed {
			troubled[g.Source] = g
		}
	}
	for source, g := range q.troubled {
		if g.Kind == gap.Failed {
			reported := g.Reported
			g = gap.ResumedAt(source, time.Now(), alertfact.SourceResumed.New())
			g.Reported = reported
		}
		troubled[source] = g
		gaps = append(gaps, g)
	}
	q.troubled = troubled
	return append(gaps, q.ofSecondRound(feeds)...), nil
}

// ofSecondRound returns a gap for each scrape that an outage has interrupted, until its second sample is due.
// With only one new sample, a rate loses its value when the last old one leaves its range. So unlike
// the others, these gaps also hold the alerts that were raised after the outage.
func (q *query) ofSecondRound(feeds []Feed) (gaps []gap.Gap) {
	resumed, missed := q.o.Outages.Resumed(), q.o.Outages.Missed()
	for _, f := range feeds {
		interrupted := f.Policy.Scrape != nil && !f.Resting && !negligible(missed, f.Policy.Interval())
		if !interrupted {
			continue
		}
		twoScrapes := 2*f.Policy.Interval() + f.Policy.TimeLimit()
		recordingLag := q.Policy.Interval()
		until := resumed.Add(min(twoScrapes+recordingLag, gap.Wait))
		if time.Now().Before(until) {
			rest := futago.Period{From: time.Now(), Until: until}
			gaps = append(gaps, gap.Gap{Source: f.source(), Kind: gap.Resumed, Period: rest, Reported: true, Why: alertfact.LeaderResumed.New()})
		}
	}
	return gaps
}

// ofScrapes returns the gaps of the scrapes that do not run, as behind a lost relay.
func ofScrapes(feeds []Feed, resumed time.Time) (gaps []gap.Gap) {
	for _, f := range feeds {
		if f.Policy.Scrape == nil || f.Resting {
			continue
		}
		since := latest(f.Began, f.Delivered, resumed)
		due := since.Add(2*f.Policy.Interval() + f.Policy.TimeLimit())
		switch {
		case time.Now().After(due):
			gaps = append(gaps, gap.Gap{Source: f.source(), Kind: gap.Failed, Why: alertfact.ScrapeOverdue.New(f.Policy.Name, f.Node)})
		case f.Delivered.Before(since):
			awaited := futago.Period{From: since, Until: due}
			gaps = append(gaps, gap.Gap{Source: f.source(), Kind: gap.Resumed, Period: awaited, Why: alertfact.SourceLate.New(f.Policy.Name)})
		}
	}
	return gaps
}

// ofTargets returns the gaps that the series up shows: it is 0 for a failed target, and has ended for a removed one.
// So it also covers the targets of a Prometheus that sends its samples, and a new leader comes to the same result.
func (q *query) ofTargets(ctx context.Context, feeds []Feed) (gaps []gap.Gap, _ error) {
	up := step{query: &monitoring.PromQL{Query: "min by (job, instance) (up)"}, node: q.own().node}
	source, err := q.source(up)
	if err != nil {
		return nil, err
	}
	elements, err := source.Instant(ctx, up.query.Query, q.o.Env.Now())
	if err != nil {
		return nil, err
	}
	current := map[gap.Source]bool{{}: true} // no scrape writes up without labels
	honoring := map[gap.Source]gap.Source{}
	for _, f := range feeds {
		for _, t := range f.Targets {
			target, stored := targetOf(t.Labels), gap.Source{Monitor: f.Policy.Name, Node: t.Node}
			current[target], current[stored] = true, true
			if f.Policy.Scrape.HonorLabels {
				honoring[target] = stored
			}
		}
	}
	for _, el := range elements {
		target := targetOf(el.All)
		current[target] = true
		if el.Value != 0 || target == (gap.Source{}) {
			continue
		}
		failed := gap.Gap{Source: target, Kind: gap.Failed, Reported: true, Why: alertfact.TargetLost.New(target.Instance, target.Job)}
		gaps = append(gaps, failed)
		stored, honors := honoring[target]
		if honors { // its series have a job and an instance of their own
			failed.Source = stored
			gaps = append(gaps, failed)
		}
	}
	known, err := q.inputs(ctx, up)
	return append(gaps, removedTargets(known, current)...), err
}

// removedTargets returns a gap for each series up whose target is not current.
func removedTargets(known []gap.Input, current map[gap.Source]bool) (gaps []gap.Gap) {
	for _, in := range known {
		target := gap.Source{Job: in.Job, Instance: in.Instance}
		if current[target] {
			continue
		}
		gaps = append(gaps, gap.Gap{Source: target, Kind: gap.Removed})
		stored := gap.Source{Monitor: in.Monitor, Node: in.Node}
		if in.Node != "" && !current[stored] && !isSender(in.Monitor) { // it may have honoured other labels
			gaps = append(gaps, gap.Gap{Source: stored, Kind: gap.Removed})
		}
	}
	return gaps
}

func isSender(monitor string) bool { return strings.HasPrefix(monitor, samples.SenderPrefix) }

func targetOf(labels exposition.Labels) gap.Source {
	return gap.Source{Job: labels.Get(exposition.Job), Instance: labels.Get(exposition.Instance)}
}

func latest(times ...time.Time) time.Time { return slices.MaxFunc(times, time.Time.Compare) }
