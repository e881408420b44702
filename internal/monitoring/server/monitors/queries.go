package monitors

import (
	"context"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/server/queries"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/replica/record"
)

// sampling is when an instance began on this leader, and when it last delivered samples.
type sampling struct{ began, last time.Time }

func (e *Engine) newQueries() *queries.Runner {
	return queries.New(queries.Options{
		Env: e.env, Outages: e.o.Outages, History: e.o.History, Senders: e.o.Senders,
		Nodes:    func() *node.Index { return e.config.Load().nodes },
		Policies: e.policies,
		Feeds:    e.feeds,
	})
}

func (e *Engine) policies(yield func(*monitoring.Policy) bool) {
	for _, d := range e.config.Load().monitors {
		if d.Policy != nil && !yield(d.Policy) {
			return
		}
	}
}

func (e *Engine) feeds() (list []queries.Feed) {
	e.mu.Lock()
	defer e.mu.Unlock()
	c, now := e.config.Load(), time.Now()
	for _, in := range c.instances {
		computes := in.policy.PromQL != nil && !in.policy.PromQL.Alerting()
		if in.policy.Scrape == nil && !computes {
			continue
		}
		f := queries.Feed{
			Policy: in.policy, Node: in.node, Began: in.sampling.began, Delivered: in.sampling.last, Measured: in.at,
			Resting: e.outsideCalendar(c, in, now), HasSeries: len(in.sources) > 0,
		}
		for _, s := range in.sources {
			if !computes {
				f.Targets = append(f.Targets, queries.Target{Node: s.Node, Labels: s.Target})
			}
		}
		list = append(list, f)
	}
	return list
}

// noteSamples records that a scrape has run.
func (e *Engine) noteSamples(in *instance) {
	e.mu.Lock()
	defer e.mu.Unlock()
	in.sampling.last = time.Now()
}

// afterResuming returns the time of a check that was due at another. The first query after a start or a pause waits
// for a round of scrapes. That query, and a scrape that the pause has delayed, must not store samples in the past.
func (e *Engine) afterResuming(ctx context.Context, in *instance, due time.Time) time.Time {
	if in.policy.PromQL == nil && in.policy.Scrape == nil {
		return due
	}
	resumed := e.o.Outages.Resumed()
	if in.policy.PromQL != nil && !in.resumed.Equal(resumed) {
		in.resumed = resumed
		e.queries.AwaitRound(ctx, in.policy)
		return time.Now()
	}
	if due.Before(resumed) {
		return time.Now()
	}
	return due
}

func (e *Engine) queryChecker(c *monitoring.PromQL, in *instance) monitoring.Checker {
	// locked runs a change, unless the instance is that of a test or was replaced.
	locked := func(change func()) {
		e.mu.Lock()
		defer e.mu.Unlock()
		if e.config.Load().find(in.target) == in {
			change()
			e.notify()
		}
	}
	return e.queries.Checker(queries.Monitor{
		ID: in.String(), Node: in.node, Policy: in.policy, Query: c,
		OnOtherNodes: in.alertsOnOtherNodes(), Inherited: in.inherited, Slow: &in.definition.slow,
		Open: func() []monitoring.Verdict {
			e.mu.Lock()
			defer e.mu.Unlock()
			return in.state.Open()
		},
		Remove: func(key string, why *futago.Fact) {
			locked(func() {
				in.state.Forget(key)
				e.signals = append(e.signals, alert.Signal{Subject: in.subject(key), Priority: alert.Removed}.Saying(why))
			})
		},
		Store: func(docs []record.Doc) { locked(func() { e.writes = append(e.writes, docs...) }) },
	})
}

// partial reports whether the values of an item were computed without some of their samples.
func (in *instance) partial(item monitoring.Item) bool {
	return in.policy.PromQL != nil && len(item.Incomplete) > 0
}
