package monitors

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/monitoring"
)

// maxFirstSamples bounds the wait of afterFirstSamples, because a scrape may never run.
const maxFirstSamples = 2 * time.Minute

// afterFirstSamples keeps a new query for absent series from alerting on those of monitors that
// started with it, as after an import. It waits for the first scrapes, and then for the recording
// rules that the query names.
func (e *Engine) afterFirstSamples(in *instance, check monitoring.Checker) monitoring.Checker {
	query := in.policy.PromQL.Query
	if !strings.Contains(query, "absent") || in.policy.PromQL.Record != "" {
		return check
	}
	start, waiting := time.Now(), true
	var scraped time.Time
	awaits := func(c *config) bool {
		e.mu.Lock()
		defer e.mu.Unlock()
		if c.find(in.target) != in || len(in.state.Problems()) > 0 { // a test or job, or an open alert
			return false
		}
		if scraped.IsZero() {
			if slices.ContainsFunc(c.instances, func(o *instance) bool {
				return o.policy.Scrape != nil && o.at.IsZero() && time.Since(o.awaited) < maxFirstSamples
			}) {
				return true
			}
			scraped = e.env.Now()
		}
		return slices.ContainsFunc(c.instances, func(o *instance) bool {
			q := o.policy.PromQL
			return q != nil && q.Record != "" && strings.Contains(query, q.Record) && !o.at.After(scraped)
		})
	}
	return func(ctx context.Context) monitoring.Result {
		waiting = waiting && time.Since(start) < maxFirstSamples && awaits(e.config.Load())
		if waiting {
			return monitoring.Result{{Outcome: monitoring.Pending, Message: "waiting for the first scrapes"}}
		}
		return check(ctx)
	}
}
