package monitors

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/device"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/task"
)

const (
	// maxQueued is how many changes may wait for the log before results are not evaluated.
	maxQueued = 2 * alert.MaxLive
	// staleMargin is added to two intervals and the timeout before a result is overdue.
	staleMargin = 30 * time.Second
	// An alert's message is refreshed at most every minRefresh, and all together once per refreshPace.
	minRefresh  = 5 * time.Second
	refreshPace = 20 * time.Millisecond
	// receipts has one document: the ID of the last committed input.
	receipts    record.Class[string] = "monitor receipt"
	receiptName string               = "last"

	stalled = "no check has completed for more than two intervals; the leader may be overloaded"
	retired = "the monitor no longer runs on this node"
	onPause = "the checks of this node were paused"

	onDisabling = "the monitor was paused"
)

// observe evaluates a result of the leader or an agent.
func (e *Engine) observe(in *instance, at time.Time, r monitoring.Result) (changed bool) {
	return e.evaluate(in, at, e.selected(in, e.ofAgent(in, r)), true)
}

// evaluate takes the selected items. Every scheduled result passes here. Unless it comes
// from a check, the instance stays overdue.
func (e *Engine) evaluate(in *instance, at time.Time, r monitoring.Result, checked bool) (changed bool) {
	return e.recordAndJudge(in, at, e.verifyIdentity(in, at, r, true), checked)
}

// recordAndJudge takes the verified items.
func (e *Engine) recordAndJudge(in *instance, at time.Time, r monitoring.Result, checked bool) (changed bool) {
	if slices.ContainsFunc(r, func(item monitoring.Item) bool { return item.Samples != nil }) {
		e.noteSamples(in)
		return e.storeSeries(in, at, r)
	}
	if len(r) == 0 { // the last target is gone
		e.noteSamples(in)
		e.mu.Lock()
		e.endSeries(in)
		e.mu.Unlock()
	}
	e.record(in, at, r)
	return e.judge(in, at, r, checked)
}

// judge updates the state and the alerts of an instance, but not the history.
func (e *Engine) judge(in *instance, at time.Time, r monitoring.Result, checked bool) (changed bool) {
	e.o.Metrics.results.Inc()
	e.mu.Lock()
	defer e.mu.Unlock()
	if in.stopped && in.assignment != nil { // replaced during an agent's report
		in = cmp.Or(e.config.Load().find(in.target), in)
	}
	if in.stopped || len(e.signals)+len(e.writes) >= maxQueued {
		return false
	}
	// A rate needs two results. Queries, calls and logs judge data that may arrive late.
	showsAll := checked && !in.at.IsZero() && in.policy.PromQL == nil && in.policy.Call == nil && in.policy.Log == nil
	if checked {
		in.at, in.awaited, in.inquiry = at, time.Now(), inquiry{}
	}
	in.state.At = at
	in.followUnit(r)
	r, ends := e.weighEvents(in, at, r)
	wasUp := in.state.Answers(in.policy)
	in.explainers = e.config.Load().explainersOf(in, e.env.Now(), r)
	in.noteOutage(r)
	in.watchBattery(r)
	e.relate(e.config.Load(), in, r)
	changes := in.state.Observe(e.policyFor(in, r), r)
	ends = append(ends, in.expectedEvents(r)...)
	targetOf := in.targetsOf(r, changes)
	isFirst := in.firstRun.take(at, r)
	for _, v := range changes {
		s := e.related(in, in.signal(v, alert.Current))
		s.FromHost = checked && in.assignment != nil && in.onOwnAgent()
		s.Finding = in.firstRun.found(&v, isFirst)
		if v.Claims {
			s.Kind = alert.Claim
		}
		s.Answered, s.Target, s.Onset = in.answers(), targetOf[v.Key], in.settled
		e.signals = append(e.signals, s)
		e.notify()
	}
	if len(ends) > 0 {
		e.signals = append(e.signals, ends...)
		e.notify()
	}
	if in.firstRun.isOver(&in.state) {
		in.firstRun = nil
	}
	if showsAll && in.state.Settled() {
		in.settled = at
	}
	e.tellAnswer(in, wasUp)
	e.tellNewCause(in)
	e.satisfy(in, at, r)
	e.refresh(in)
	e.remember(in)
	return len(changes)+len(ends) > 0
}

// signal returns what tells an alert of a verdict.
func (in *instance) signal(v monitoring.Verdict, kind alert.SignalKind) alert.Signal {
	return alert.Signal{
		Subject: in.subject(v.Key).Of(v.Concern), Kind: kind, Priority: v.Priority, NoData: v.NoData, Message: v.Message, Fact: v.Said(),
		Detail: v.Detail, Exceeded: v.Exceeded, Exact: v.Exact, Degraded: v.Degraded, Labels: v.Labels, Annotations: v.Annotations, Renews: v.Returned && kind == alert.Current,
		Explainers: in.explainersOf(v.Key, v.Concern), FirstSeen: v.Began, Condition: v.AlertCondition(),
	}
}

// explainersOf returns those that the latest result has given an item's problem. The caller holds mu.
func (in *instance) explainersOf(key string, concern alert.Concern) []alert.Explainer {
	if concern == alert.Threshold {
		return nil
	}
	return in.explainers[key]
}

// record adds the selected items to the history.
func (e *Engine) record(in *instance, at time.Time, r monitoring.Result) {
	if e.o.History != nil && in.definition == agentConnection {
		e.recordLostAgent(in, at, r)
	} else if e.o.History != nil {
		for _, item := range r {
			if in.partial(item) {
				continue
			}
			for v := range item.Distinct {
				e.o.History.Add(monitoring.Sample{Monitor: in.monitor, Type: in.policy.Kind.Name, Node: in.node, Key: item.Key, Value: in.policy.Kind.Rounded(v), At: at})
			}
		}
		if !in.followsTargets() {
			e.recordUp(in, in.node, at, r)
			return
		}
		for node, part := range in.byNode(r) {
			e.recordUp(in, node, at, part)
		}
	}
}

// recordLostAgent adds to the history that a node's agent is lost, or has just returned. A connected one costs no sample.
func (e *Engine) recordLostAgent(in *instance, at time.Time, r monitoring.Result) {
	up, known := in.policy.Up(r)
	if known && (up == 0 || e.hasFailed(in)) {
		e.o.History.Add(monitoring.Sample{Monitor: in.monitor, Type: monitoring.UpType, Node: in.node, Value: monitoring.Value{Metric: monitoring.AgentUpMetric, Value: up}, At: at})
	}
}

// hasFailed reports whether a check's latest result is a confirmed failure.
func (e *Engine) hasFailed(in *instance) bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	up := in.state.Up(in.policy)
	return up != nil && !*up
}

// recordUp adds to the history whether the items of a node were up.
func (e *Engine) recordUp(in *instance, node futago.FacilityID, at time.Time, r monitoring.Result) {
	up, known := in.policy.Up(r)
	if known && (up == 1 || r[0].Key != "" || !e.unmonitored(in)) {
		e.o.History.Add(monitoring.Sample{Monitor: in.monitor, Type: monitoring.UpType, Node: node, Value: monitoring.Value{Metric: monitoring.UpMetric, Value: up}, At: at})
	}
}

// answers reports whether the check gets a response or has no confirmed failure, whatever its thresholds say. The caller holds mu.
func (in *instance) answers() bool {
	up := in.state.Answers(in.policy)
	return up != nil && *up
}

// tellAnswer reports that a check with an open alert has lost or regained its answer, which need
// not change the alert's priority. The caller holds mu.
func (e *Engine) tellAnswer(in *instance, wasUp *bool) {
	up := in.state.Answers(in.policy)
	if up == nil || wasUp != nil && *wasUp == *up {
		return
	}
	problems := in.state.Open()
	i := slices.IndexFunc(problems, func(v monitoring.Verdict) bool { return v.Key == "" && v.Concern != alert.Threshold })
	if i < 0 {
		return
	}
	v := problems[i]
	e.signals = append(e.signals, alert.Signal{Subject: in.subject("").Of(v.Concern), Kind: alert.Answer, Answered: *up, Message: v.Message, Fact: v.Said()})
	e.notify()
}

// unmonitored reports whether a device has never had anything in an optional table. Its answers
// do not count as up, so its failures must not count as down.
func (e *Engine) unmonitored(in *instance) bool {
	if s := in.policy.SNMP; s == nil || !s.Profiled() || s.Table == device.System || !in.policy.AllowEmpty {
		return false
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	return len(in.stored.Used) == 0
}

// refresh has open alerts show the current values. The more alerts are open, the longer each
// waits, which bounds the writes to the log. The caller holds mu.
func (e *Engine) refresh(in *instance) {
	if time.Since(in.refreshed) < max(minRefresh, time.Duration(e.problems)*refreshPace) {
		return
	}
	for _, v := range in.state.Refresh() {
		e.signals = append(e.signals, e.related(in, in.signal(v, alert.Refresh)))
		in.refreshed = time.Now()
	}
}

// whyRetired says why a configuration has no instance for a target.
func (c *config) whyRetired(t target) string {
	d := c.monitors[t.monitor]
	switch {
	case d == nil || d.Policy == nil:
		return retired
	case d.UseOf(t.node).Paused:
		return onPause
	case d.Disabled:
		return onDisabling
	}
	return retired
}

// retire closes the alerts of an instance that was removed. The caller holds mu.
func (e *Engine) retire(in *instance, why string) {
	e.remove(in, in.state.Retire(), why)
	e.storeMemory(in, memory{})
	e.endSeries(in)
	e.forgetWaits(in)
	if in.policy.Agent != nil {
		delete(e.shutdowns, in.node)
	}
}

// remove ends the alerts of some problems without a recovery. The caller holds mu.
func (e *Engine) remove(in *instance, problems []monitoring.Verdict, why string) {
	for _, v := range problems {
		v.Message = why
		e.signals = append(e.signals, in.signal(v, alert.Current))
	}
}

// flush commits the changes that are queued now. After an error they stay queued.
func (e *Engine) flush() error {
	e.committing.Lock()
	defer e.committing.Unlock()
	if err := e.settle(); err != nil {
		return err
	}
	e.mu.Lock()
	signals, writes := e.signals, e.writes
	e.mu.Unlock()
	for len(signals)+len(writes) > 0 {
		n, m := min(len(signals), alert.MaxSignals), fitting(writes)
		if n < len(signals) { // a memory must not be committed before the alert that it names
			m = 0
		}
		part, b := queuePart{task.NewID().String(), n, m}, record.Batch{Writes: writes[:m:m]}
		if err := receipts.Put(&b, receiptName, part.id); err != nil {
			return err
		}
		if err := e.o.Alerts.Submit(e.term, alert.Input{Signals: signals[:n:n], Writes: b.Writes}); err != nil {
			e.doubtful = &part
			return err
		}
		signals, writes = signals[n:], writes[m:]
		e.dequeue(part)
	}
	return nil
}

// queuePart is the head of the queue that one input commits.
type queuePart struct {
	id              string
	signals, writes int
}

func (e *Engine) dequeue(p queuePart) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.signals, e.writes = e.signals[p.signals:], e.writes[p.writes:]
}

// settle finds out whether a failed input was committed. Repeating one with a problem and
// its recovery would raise a second alert.
func (e *Engine) settle() error {
	if e.doubtful == nil {
		return nil
	}
	replica, err := e.env.Replica()
	if err != nil {
		return err
	}
	last, _, err := receipts.Get(e.term, replica.Records(), receiptName)
	if err != nil {
		return err
	}
	if last == e.doubtful.id {
		e.dequeue(*e.doubtful)
	}
	e.doubtful = nil
	return nil
}

// eachProblem visits the open alerts of monitors, except flapping ones that are healthy now.
func eachProblem(ctx context.Context, r record.Reader, visit func(target, *alert.Alert)) error {
	return alert.EachOpen(ctx, r, alert.FromMonitor, nil, func(a *alert.Alert) {
		if a.ExpiresAt.IsZero() {
			visit(target{a.Name, futago.FacilityID(a.SignalledAs().Node)}, a)
		}
	})
}

// eachOpen is eachProblem, and also visits the alerts of the incidents that may have explainers.
func eachOpen(ctx context.Context, r record.Reader, visit func(target, *alert.Alert)) error {
	if err := eachProblem(ctx, r, visit); err != nil {
		return err
	}
	return alert.EachOpen(ctx, r, alert.FromSystem, []string{outOfMemory}, func(a *alert.Alert) { visit(target{}, a) })
}

// restore continues from what earlier leaders stored. No check is running yet.
func (e *Engine) restore(ctx context.Context, r record.Reader, c *config) error {
	e.mu.Lock()
	defer e.mu.Unlock()
	err := e.restoreMemories(ctx, r, c)
	return cmp.Or(err, e.restoreStrangers(ctx, r), e.restorePartners(ctx, r), e.pruneWaits(ctx, r, c), eachProblem(ctx, r, func(t target, a *alert.Alert) {
		in := c.owner(t)
		if in == nil || !in.state.Adopt(in.policy, a) {
			why := c.whyRetired(t)
			e.signals = append(e.signals, alert.Signal{Subject: a.SignalledAs(), Priority: alert.Removed, Message: why, Fact: fact.Sentence(why)})
		} else if a.NoData && a.IsFinding() { // the check has yet to run, for example on an old agent
			in.firstRun = newFirstRun(time.Time{})
		}
	}))
}

// sweep finds problems whose alerts an operator has resolved, and overdue results.
func (e *Engine) sweep(ctx context.Context, r record.Reader) error {
	c, open := e.config.Load(), map[alert.Subject]bool{}
	if len(c.instances) == 0 {
		return nil
	}
	e.committing.Lock()
	defer e.committing.Unlock()
	stale, waiting := map[*instance][]alert.Subject{}, map[*instance]bool{}
	urgent := map[*instance]bool{}
	if err := eachOpen(ctx, r, func(t target, a *alert.Alert) {
		for _, in := range c.urgentExplainers(a) {
			urgent[in] = true
		}
		if a.Source != alert.FromMonitor {
			return
		}
		open[a.SignalledAs()] = true
		if a.AwaitsCheck() {
			in := c.owner(t)
			stale[in] = append(stale[in], a.SignalledAs())
		} else if a.AwaitsParents() || a.Maintained() {
			waiting[c.owner(t)] = true
		}
	}); err != nil {
		return err
	}
	var overdue []*instance
	resumed := e.o.Outages.Resumed()
	now, prod, relayed := time.Now(), map[futago.FacilityID]bool{}, map[futago.FacilityID]int{}
	e.mu.Lock()
	for _, s := range e.signals {
		if s.Kind == alert.Current || s.Kind == alert.Claim {
			open[s.Subject] = true
		}
	}
	c.hurry(urgent)
	e.demandResults(c, stale, waiting) //nolint:contextcheck // a repeated check outlives the sweep
	e.items, e.problems = 0, len(open)
	for _, in := range c.instances {
		e.items += in.state.Len()
		in.state.Reconcile(func(key string, concern alert.Concern) bool {
			return open[in.subject(key).Of(concern)] || open[in.subject(key)] // an alert may have yet to learn its concern
		})
		switch {
		case !e.overdue(c, in, now, resumed, prod):
		case in.via != "" && in.assignment != nil: // the relay has one alert for all of them
			relayed[e.relay.current()[in.via].node]++
		default:
			overdue = append(overdue, in)
		}
	}
	e.mu.Unlock()
	e.relay.setOverdue(c, relayed)
	if len(prod) > 0 {
		e.o.Agents.Prod(slices.Collect(maps.Keys(prod))...)
	}
	for _, in := range overdue {
		message := stalled
		if in.assignment != nil {
			message = "the agent is connected, but sends no results for this monitor; see its log"
		}
		e.evaluate(in, e.wall(now), monitoring.Unknown(message), false)
	}
	return nil
}

// tellNewCause notifies a problem again whose cause has changed, although its priority has not. The caller holds mu.
func (e *Engine) tellNewCause(in *instance) {
	if !in.newCause {
		return
	}
	in.newCause = false
	for _, v := range in.state.Refresh() {
		e.signals = append(e.signals, in.signal(v, alert.Again))
		e.notify()
	}
}
