package monitors

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/futago/futago/internal/monitoring"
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
	return item
}
