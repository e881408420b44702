package monitors

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/metric/exposition"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/promalert"
	"github.com/futago/futago/internal/private"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/repository"
)

// pendingSeries has the waits of each alerting rule, by target. It is written from cluster version 4.
const pendingSeries record.Class[promalert.Waits] = "monitor waits"

// ruleState is the pending and firing series of an alerting rule. It continues from the open
// alerts and the stored waits, so neither an edit nor a failover restarts the rule's for.
type ruleState struct {
	engine *Engine
	in     *instance
	active promalert.Active
	stored promalert.Waits
}

// update takes the series of an evaluation, and returns an item for each active one.
func (s *ruleState) update(ctx context.Context, c *monitoring.PromQL, found []promalert.Firing, now time.Time) monitoring.Result {
	e, in := s.engine, s.in
	replica, err := e.env.Replica()
	if err == nil && s.active == nil {
		s.stored, _, err = pendingSeries.Get(ctx, replica.Records(), in.String())
	}
	if err != nil {
		return monitoring.Unknown(err.Error())
	}
	e.mu.Lock()
	open := in.state.Problems()
	e.mu.Unlock()
	if s.active == nil {
		s.active = promalert.Resume(open, now.Add(-in.policy.Interval()))
	}
	for _, f := range found {
		f.Labels[alert.LabelName] = cmp.Or(f.Labels[alert.LabelName], in.monitor)
	}
	// The waits are dates, which the next leader reads by its own clock.
	offset := e.wall(now).Sub(now)
	s.active.Continue(found, open, s.stored, offset)
	r := s.active.Update(c, found, now, in.policy.Interval())
	waits := s.active.Waits(offset)
	if !maps.Equal(waits, s.stored) && replica.Machine.Version(private.Key{}) >= clusterversion.V4 {
		s.store(waits)
	}
	return r
}

func (s *ruleState) store(waits promalert.Waits) {
	e := s.engine
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.config.Load().find(s.in.target) != s.in { // a test, or it was replaced
		return
	}
	var b record.Batch
	if len(waits) == 0 {
		pendingSeries.Delete(&b, s.in.String())
	} else {
		_ = pendingSeries.Put(&b, s.in.String(), waits) // numbers always encode
	}
	s.stored, e.writes = waits, append(e.writes, b.Writes...)
	e.notify()
}

// forgetWaits is called when a rule's alerts are retired. The caller holds mu.
func (e *Engine) forgetWaits(in *instance) {
	if in.policy.PromQL != nil && in.policy.PromQL.For > 0 {
		e.writes = append(e.writes, record.Doc{Class: string(pendingSeries), Name: in.String()})
	}
}

// pruneWaits deletes those of rules that were removed between two leaders. The caller holds mu.
func (e *Engine) pruneWaits(ctx context.Context, r record.Reader, c *config) error {
	docs, err := r.Scan(ctx, string(pendingSeries), record.Range{})
	for _, d := range docs {
		monitor, node, _ := strings.Cut(d.Name, "/")
		in := c.find(target{monitor, futago.FacilityID(node)})
		if in == nil || !in.policy.PromQL.Alerting() {
			e.writes = append(e.writes, record.Doc{Class: d.Class, Name: d.Name})
		}
	}
	return err
}

// sampling is when a scrape began on this leader, last delivered samples, and did so after a gap.
type sampling struct {
	began, last, resumed time.Time
	// queued says that its first samples are on their way to the log, and stored is when they arrived.
	queued bool
	stored time.Time
}

// silentScrape is a scrape whose series may have ended only because it has not run, as behind a lost relay.
type silentScrape struct {
	node   futago.FacilityID
	labels exposition.Labels // of its target
	// lost says that its samples are overdue. Otherwise it has only just begun or resumed.
	lost bool
	// first says that this leader has yet to learn whether it can store its samples.
	first bool
}

// noteSamples records that a scrape has run.
func (e *Engine) noteSamples(in *instance) {
	e.mu.Lock()
	defer e.mu.Unlock()
	now := time.Now()
	if in.samplesOverdue(now) {
		in.sampling.resumed = now
	}
	in.sampling.last = now
}

func (in *instance) samplesOverdue(now time.Time) bool {
	last := in.sampling.last
	if last.IsZero() {
		last = in.sampling.began
	}
	return now.Sub(last) > 2*in.policy.Interval()+in.policy.TimeLimit()
}

// silentScrapes lists those of the configuration, for a query that began at a time. The caller holds mu.
func (e *Engine) silentScrapes(c *config, queried time.Time) (list []silentScrape) {
	now := time.Now()
	for _, in := range c.instances {
		if in.policy.Scrape == nil || !c.operates(in.policy.Calendar, e.wall(now)) {
			continue
		}
		// A rate needs two samples, and a recording rule may have to run after them.
		resuming := now.Sub(in.sampling.resumed) < 2*in.policy.Interval()+recordingLag
		lost := in.samplesOverdue(now)
		unseen := in.sampling.queued || !in.sampling.stored.Before(queried)
		first := !lost && (unseen || in.sampling.last.IsZero() || in.at.IsZero())
		if lost || resuming || first {
			labels, _ := in.policy.Scrape.Target(in.monitor, in.host) // the scrape reports its own error
			list = append(list, silentScrape{in.node, labels, lost, first})
		}
	}
	return list
}

// feeder returns one of the scrapes from whose series an alert of a query can come, or nil.
func feeder(scrapes []silentScrape, query *instance, nodes *repository.Index, v monitoring.Verdict) *silentScrape {
	node := query.node
	if query.policy.PromQL.AllNodes {
		node = registeredInKey(nodes, v.Key)
	}
	instance, job := v.Labels[exposition.Instance], v.Labels[exposition.Job]
	for i, s := range scrapes {
		sameInstance := instance != "" && instance == s.labels.Get(exposition.Instance)
		aggregated := node == "" && instance == "" && (job == "" || job == s.labels.Get(exposition.Job))
		if (s.node == node || sameInstance || aggregated) && (s.first || v.Priority != alert.Unknown) {
			return &scrapes[i]
		}
	}
	return nil
}

// registeredInKey returns the first registered node that a list of labels names, or "".
func registeredInKey(nodes *repository.Index, key string) futago.FacilityID {
	for pair := range strings.SplitSeq(key, ",") {
		id, named := strings.CutPrefix(pair, exposition.Node+"=")
		_, registered := nodes.Node(futago.FacilityID(id))
		if named && registered {
			return futago.FacilityID(id)
		}
	}
	return ""
}

// needingSamples keeps a query's alert open if its series has left the result while a scrape or sender that
// may feed it is silent or has failed. That is no evidence of a recovery.
func (e *Engine) needingSamples(in *instance, check monitoring.Checker) monitoring.Checker {
	failed := &failedTargets{engine: e, in: in}
	return func(ctx context.Context) monitoring.Result {
		queried := time.Now()
		r := check(ctx)
		listed := map[string]bool{}
		for _, item := range r {
			if item.Key == "" && (item.Outcome == monitoring.Pending || item.Outcome == monitoring.NoData && !item.Empty) {
				return r // the whole check has failed, which resolves nothing
			}
			listed[item.Key] = true
		}
		e.mu.Lock()
		gone := slices.DeleteFunc(append(in.state.Problems(), in.state.Unknowns()...), func(v monitoring.Verdict) bool {
			return listed[v.Key] && (v.Key != "" || r[0].Outcome != "" && !r[0].Empty)
		})
		var silent []silentScrape
		if len(gone) > 0 {
			silent = e.silentScrapes(e.config.Load(), queried)
		}
		e.mu.Unlock()
		kept, gone, err := e.awaitingSenders(ctx, in, gone)
		if err != nil {
			return monitoring.Unknown(err.Error())
		}
		unscraped, gone, err := failed.divide(ctx, gone)
		if err != nil {
			return monitoring.Unknown(err.Error())
		}
		kept = append(kept, unscraped...)
		for _, v := range gone {
			scrape := feeder(silent, in, e.config.Load().nodes, v)
			if scrape == nil {
				continue
			}
			item := awaitingSample(v)
			if scrape.lost {
				item.Outcome, item.Message = monitoring.NoData, "a scrape that the query may read delivers no samples"
			}
			kept = append(kept, item)
		}
		if kept == nil {
			return r
		}
		// An item without a key and without a problem only says that the result is empty.
		r = slices.DeleteFunc(r, func(i monitoring.Item) bool { return i.Key == "" && (i.Outcome == "" && i.Values == nil || i.Empty) })
		return append(r, kept...)
	}
}
