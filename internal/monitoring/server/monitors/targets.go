package monitors

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/metric/exposition"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/promalert"
	"github.com/futago/futago/internal/monitoring/targets"
)

// targetsChecker scrapes the exporters that files and DNS list now. Each is an item.
func (e *Engine) targetsChecker(s *monitoring.Scrape, in *instance) monitoring.Checker {
	follower, err := targets.Follow(in.monitor, s, targets.SystemResolver())
	if err != nil {
		return monitoring.Constant(err)
	}
	return func(ctx context.Context) monitoring.Result {
		found := follower.Find(ctx, in.policy.TimeLimit()/2) // the known targets need the rest
		if len(found.Scrapes) > monitoring.MaxItems {
			return monitoring.Unknown(fmt.Sprintf("there are more than %d targets; divide them among several monitors", monitoring.MaxItems))
		}
		slices.SortFunc(found.Scrapes, func(a, b *monitoring.Scrape) int { return strings.Compare(targets.Identity(a), targets.Identity(b)) })
		r := make(monitoring.Result, len(found.Scrapes))
		var scrapes sync.WaitGroup
		for i, target := range found.Scrapes {
			scrapes.Go(func() { r[i] = e.scrapeTarget(ctx, target, in) })
		}
		scrapes.Wait()
		for _, source := range slices.Sorted(maps.Keys(found.Problems)) {
			r = append(r, monitoring.Item{Key: source, Outcome: monitoring.NoData, Message: found.Problems[source].Error(), Unlisted: found.Unlisted[source]})
		}
		return r
	}
}

func (e *Engine) scrapeTarget(ctx context.Context, s *monitoring.Scrape, in *instance) monitoring.Item {
	e.inFlight.Add(1)
	defer e.inFlight.Add(-1)
	item := e.networkChecker(&monitoring.Check{Scrape: s}, in.host).Run(ctx, in.policy.TimeLimit())[0]
	item.Key = cmp.Or(s.Instance, monitoring.InstanceOf(s.URL))
	if item.Samples != nil {
		item.Samples.Target = s
	}
	labels, _ := s.Target(in.monitor, in.host) // storing the samples reports an error
	item.Target = alertTarget(labels)
	if in.policy.On == in.node { // on a scope, every node scrapes the same targets, and has its own results
		item.Target.Node = promalert.Registered(e.config.Load().nodes, labels)
	}
	return item
}

func alertTarget(labels exposition.Labels) *alert.Target {
	t := &alert.Target{Labels: make(map[string]string, len(labels))}
	for _, l := range labels {
		t.Labels[l.Name] = l.Value
	}
	return t
}

// targetsOf returns the exporter of each item of a scrape's result, by key, if there are changes to signal.
func (in *instance) targetsOf(r monitoring.Result, changes []monitoring.Verdict) map[string]*alert.Target {
	if in.policy.Scrape == nil || len(changes) == 0 {
		return nil
	}
	if !in.followsTargets() {
		labels, _ := in.policy.Scrape.Target(in.monitor, in.host) // the check reports an error
		return map[string]*alert.Target{"": alertTarget(labels)}
	}
	byKey := make(map[string]*alert.Target, len(r))
	for _, item := range r {
		byKey[item.Key] = item.Target
	}
	return byKey
}

// byNode divides the result of listed targets among their nodes. The monitor's node has the rest.
func (in *instance) byNode(r monitoring.Result) map[futago.FacilityID]monitoring.Result {
	if len(r) == 0 {
		return map[futago.FacilityID]monitoring.Result{in.node: r}
	}
	parts := map[futago.FacilityID]monitoring.Result{}
	for _, item := range r {
		node := in.node
		if item.Target != nil {
			node = cmp.Or(item.Target.Node, node)
		}
		parts[node] = append(parts[node], item)
	}
	return parts
}
