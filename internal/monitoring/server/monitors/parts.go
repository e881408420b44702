package monitors

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/eventrule"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
)

// Events and polls both report the parts of a device. An event has its part polled at once, and again when the
// device's cache has expired. Until then, a poll that contradicts it changes no alert. After that, the poll decides.

const (
	// eventPollGap is the least time between the polls of one monitor that events cause.
	eventPollGap = 15 * time.Second
	// awaitedPollGap replaces it for events whose alerts wait for the poll.
	awaitedPollGap = 3 * time.Second
	// maxEvents is how many conditions of one node await a poll.
	maxEvents = 2 * monitoring.MaxItems
)

// partEvent is the latest event about a condition.
type partEvent struct {
	at      time.Time
	isFault bool
}

// eventPolls is what events ask of an instance's schedule.
type eventPolls struct {
	atOnce bool
	// after is when the cache of the device has expired, or zero if no poll must follow that.
	after time.Time
	last  time.Time
	// gap is the least time after the last poll.
	gap time.Duration
}

// pollsParts reports whether an instance shows conditions that events report too.
func (in *instance) pollsParts() bool {
	return in.policy.Kind.ListsPorts || in.policy.Kind.ListsSensors || in.policy.Kind.ShowsRestarts
}

// polls reports whether an instance could show a condition.
func (in *instance) polls(c alert.PartCondition) bool {
	if _, isLink := c.Port(); isLink {
		return in.policy.Kind.ListsPorts
	}
	if c == alert.Restart {
		return in.policy.Kind.ShowsRestarts
	}
	return c.IsSensor() && in.policy.Kind.ListsSensors
}

// selected returns the items of a whole result that an instance judges.
func (e *Engine) selected(in *instance, r monitoring.Result) monitoring.Result {
	if in.policy.Kind.ListsPorts {
		e.mu.Lock()
		if _, isStranger := e.strangerAt(in.node); !isStranger && !in.stopped {
			in.state.IdentifyPorts(r)
			e.traceCables(e.config.Load(), in, r)
		}
		e.mu.Unlock()
	}
	return in.policy.Select(e.withNames(in, r))
}

// AwaitPorts waits briefly until the engine knows the ports that earlier leaders have polled.
func (e *Engine) AwaitPorts(ctx context.Context) {
	_, _ = e.current(ctx) // without them, every port's events raise alerts
}

// FindPort is an [eventrule.PortFinder].
func (e *Engine) FindPort(node futago.FacilityID, name, index string) (port eventrule.Port, found bool) {
	e.mu.Lock()
	defer e.mu.Unlock()
	c := e.config.Load()
	if c == nil {
		return port, false
	}
	for _, in := range c.checksOf(node, (*instance).pollsParts) {
		known, isKnown := in.state.FindPort(name, index)
		if isKnown && (!found || port.Quiet) {
			port, found = eventrule.Port{Name: known.Key, Alias: known.Alias, Quiet: known.Quiet, Shut: known.IsShut()}, true
		}
	}
	return port, found
}

// NoteEvents takes the committed signals of rules, and has the parts polled that they are about.
func (e *Engine) NoteEvents(signals []alert.Signal) {
	if !slices.ContainsFunc(signals, func(s alert.Signal) bool { return s.Condition.IsPolled() }) {
		return
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	c, now := e.config.Load(), e.env.Now()
	for i := range signals {
		s, node := &signals[i], futago.FacilityID(signals[i].Node)
		if !s.Condition.IsPolled() || c != nil && !c.hasNode(node) {
			continue
		}
		if e.events[node] == nil || len(e.events[node]) >= maxEvents {
			e.events[node] = map[alert.PartCondition]partEvent{}
		}
		e.events[node][s.Condition] = partEvent{now, !s.Priority.Closes()}
		if c != nil {
			e.requestPolls(c, node, s.Condition)
		}
	}
}

func (c *config) hasNode(id futago.FacilityID) bool {
	_, found := c.nodes.Node(id)
	return found
}

// requestPolls is for an event that has just arrived. The caller holds mu.
func (e *Engine) requestPolls(c *config, node futago.FacilityID, condition alert.PartCondition) {
	for _, in := range c.checksOf(node, (*instance).pollsParts) {
		if in.polls(condition) {
			in.eventPolls.atOnce, in.eventPolls.after = true, time.Now().Add(alert.CacheTime+time.Second)
			in.eventPolls.gap = eventPollGap
			if condition.AwaitsPoll() {
				in.eventPolls.gap = awaitedPollGap
			}
			e.pollForEvents(c, in)
		}
	}
}

// watchBattery has a UPS polled again soon while it tests its battery, and until an outage that follows is confirmed.
// It is on battery already, so no trap says that the input power has failed too. The caller holds mu.
func (in *instance) watchBattery(r monitoring.Result) {
	isUnconfirmed := in.testsBattery && slices.ContainsFunc(r, monitoring.Item.RunsOnBattery)
	in.testsBattery = slices.ContainsFunc(r, monitoring.Item.TestsBattery)
	if (in.testsBattery || isUnconfirmed) && in.eventPolls.after.IsZero() {
		in.eventPolls.after, in.eventPolls.gap = time.Now().Add(eventPollGap), awaitedPollGap
	}
}

// pollForEvents starts a poll that events have asked for, if the limit allows it. The caller holds mu.
func (e *Engine) pollForEvents(c *config, in *instance) {
	p := &in.eventPolls
	if p.after.IsZero() {
		return
	}
	now := time.Now()
	isLast := !now.Before(p.after)
	isUnscheduled := in.assignment == nil && in.schedule == nil
	if !p.atOnce && !isLast || now.Sub(p.last) < p.gap || isUnscheduled || !e.repeat(c, in) {
		return
	}
	p.atOnce, p.last = false, now
	if isLast {
		p.after = time.Time{}
	}
}

// weighEvents compares a result with the node's latest events. It returns the result without what they contradict,
// and the signals that end their alerts. The caller holds mu.
func (e *Engine) weighEvents(in *instance, at time.Time, r monitoring.Result) (_ monitoring.Result, ends []alert.Signal) {
	events := e.events[in.node]
	if len(events) == 0 || !in.pollsParts() || !answered(r) {
		return r, nil
	}
	r = slices.Clone(r)
	if now := e.env.Now(); at.After(now) { // a relay's clock is ahead
		at = now
	}
	at = at.Add(-alert.CacheTime)
	for condition, event := range events {
		if !in.polls(condition) {
			continue
		}
		items, isShut := in.itemsOf(condition, r)
		isCached := at.Before(event.at)
		end := alert.Signal{Subject: in.subject(""), Kind: alert.Polled, Condition: condition, Priority: alert.OK, Onset: at}
		switch {
		case condition == alert.OnBattery && slices.ContainsFunc(r, monitoring.Item.TestsBattery):
			end.Kind = alert.Excused
			end = end.Saying(alertfact.TestsBattery.New())
		case condition == alert.Restart && in.state.ExplainsRestart(r):
			end.Kind = alert.Excused
			end = end.Saying(alertfact.RestartExplained.New())
		case condition == alert.OnBattery && event.isFault && slices.ContainsFunc(r, monitoring.Item.RunsOnBattery):
			if charge, remaining := r.Reserve(); isCached && charge != "" {
				end.Kind = alert.Seen
				ends = append(ends, end.Saying(alertfact.Reserve.New(charge, remaining)))
			}
			continue
		case isCached:
			doubtAll(items, event.isFault)
			continue
		case isShut:
			port, _ := condition.Port()
			end = end.Saying(alertfact.PortShutDown.New(port))
			end.Priority = alert.Removed
		case in.showHealth(items):
			end = end.Saying(condition.Over())
		default:
			continue
		}
		ends = append(ends, end)
		delete(events, condition)
	}
	return r, ends
}

// itemsOf returns the items of a result that show a condition or its absence, or that its port is shut down.
func (in *instance) itemsOf(c alert.PartCondition, r monitoring.Result) (items []*monitoring.Item, isShut bool) {
	name, isLink := c.Port()
	var port monitoring.Port
	if isLink {
		port, _ = in.state.FindPort(name, "")
	}
	for n := range r {
		if isLink && port.Key != "" && r[n].Key == port.Key || r[n].Condition == c || r[n].AlsoFreeOf == c {
			items = append(items, &r[n])
		}
		if load, known := r[n].Load(); known && c == alert.Overload { // the load shows it, whatever the item's own state is
			shown := monitoring.Item{}
			if load > fullLoad {
				shown.Outcome = monitoring.Failed
			}
			items = append(items, &shown)
		}
	}
	return items, port.IsShut()
}

// fullLoad is in percent.
const fullLoad = 100

// expectedEvents returns the signals that excuse the events of a battery which a test has drained.
func (in *instance) expectedEvents(r monitoring.Result) (signals []alert.Signal) {
	for n := 0; in.state.Drained() && n < len(r); n++ {
		if r[n].IsBattery() && r[n].Condition != "" {
			signals = append(signals, alert.Signal{Subject: in.subject(""), Kind: alert.Expected, Condition: r[n].Condition, Expire: in.patience()})
		}
	}
	return signals
}

// showHealth reports whether the items of a condition are evidence that it is over.
func (in *instance) showHealth(items []*monitoring.Item) bool {
	undecided := func(item *monitoring.Item) bool {
		return (item.Outcome == monitoring.Pending || item.Inapplicable) && !in.policy.Kind.ListsPorts
	}
	return len(items) > 0 && !slices.ContainsFunc(items, isUnhealthy) && !slices.ContainsFunc(items, undecided)
}

// isUnhealthy is false for a port that is up, and only lacks its rates so far.
func isUnhealthy(item *monitoring.Item) bool {
	return item.Outcome != "" && item.Outcome != monitoring.Pending
}

// doubtAll makes the items pending that disagree with an event.
func doubtAll(items []*monitoring.Item, isFault bool) {
	for _, item := range items {
		if isUnhealthy(item) != isFault {
			*item = item.Saying(alertfact.PollContradicted.New())
			item.Outcome = monitoring.Pending
		}
	}
}

// pruneEvents forgets those of removed nodes. The caller holds mu.
func (e *Engine) pruneEvents(c *config) {
	for node, events := range e.events {
		if len(events) == 0 || !c.hasNode(node) {
			delete(e.events, node)
		}
	}
	maps.DeleteFunc(e.cabled, func(node futago.FacilityID, _ []futago.FacilityID) bool { return !c.hasNode(node) })
}
