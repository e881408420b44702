package alert

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
)

// cause is a fault that a dependency says is behind other alerts.
type cause struct {
	hold   Hold
	reason string
	parent string // of holdParentDown
	// parts has the alerts of each parent, oldest first. A channel must know one of every part.
	parts [][]*Alert
	// everywhere says that it withholds from all channels; see [Dependency.Inhibit].
	everywhere bool
	// sameFault says that it is a peer or the alert of an [Explainer], and onlyIfSent is that explainer's.
	sameFault, onlyIfSent bool
}

// blocking is the causes of an alert, and the longest wait of its dependencies.
type blocking struct {
	causes []*cause
	wait   time.Duration
	// undecided is until when the parents' other checks may yet confirm the failure that one has found.
	undecided time.Time
}

// causeKey names the cause of one dependency: for all its nodes, for one node, or for some values of labels.
type causeKey struct {
	dependency int
	instance   string
}

// dependencies indexes the dependencies, and knows their causes until a parent's state changes.
type dependencies struct {
	list        []Dependency
	on, parents byPlace
	byLabels    []int // the dependencies whose causes are found by labels

	checks     Checks
	open       map[Subject]*Alert
	critical   map[string]map[Subject]*Alert // by node
	conditions conditions
	// sources has, for each of byLabels, the open alerts that match its Cause, by the values of Equal. It is nil until it is needed.
	sources map[causeKey][]*Alert
	filed   map[uint64][]causeKey // where each alert is in sources

	outdated bool
	known    findings[blocking]
	causes   map[causeKey]*cause // nil where there is none
	places   map[placeKey][][]*Alert
	// undecided has the results of undecidedUntil.
	undecided map[int]time.Time
	// explainers has the state of each subject that was looked up as an explainer.
	explainers map[Subject]explainerState
	cycles     components
	horizons   map[horizonKey]time.Time // for one Plan
}

// placeKey is a node or scope, with the Alerts of a dependency that has it as a parent.
type placeKey struct {
	id       futago.FacilityID
	patterns string
}

func (x *dependencies) update(list []Dependency) {
	clear(x.horizons)
	if x.on != nil && same(x.list, list) {
		return
	}
	*x = dependencies{list: list, on: byPlace{}, parents: byPlace{}, horizons: map[horizonKey]time.Time{}, outdated: true}
	for i, d := range list {
		switch {
		case d.Cause != nil:
			x.on.add(i, d.On)
			x.byLabels = append(x.byLabels, i)
		case len(d.On) > 0: // without a cause, an empty list selects no node
			x.on.add(i, d.On)
			x.parents.add(i, d.Parents)
		}
	}
}

// nodeChanged is called when a node gains or loses a critical alert, or the answer to a check.
func (p *policy) nodeChanged(node string) {
	p.dependencies.outdated = p.dependencies.outdated || p.isParent(node)
}

func (p *policy) isParent(node string) bool {
	x := &p.dependencies
	return len(x.list) > 0 && slices.ContainsFunc(p.placesOf(node), func(id futago.FacilityID) bool { return x.parents[id] != nil })
}

// blockingOf returns the causes that an alert has now.
func (p *policy) blockingOf(a *Alert) blocking {
	x := &p.dependencies
	if len(x.list)+len(a.Explainers)+len(a.Condition) == 0 {
		return blocking{}
	}
	if x.outdated {
		x.outdated, x.known, x.cycles = false, findings[blocking]{}, components{}
		x.causes, x.places = map[causeKey]*cause{}, map[placeKey][][]*Alert{}
		x.explainers, x.undecided = map[Subject]explainerState{}, map[int]time.Time{}
		clear(x.horizons)
	}
	return x.known.of(a, func() (b blocking) {
		for _, i := range slices.Backward(p.candidates(x.on, a.Node, nil)) {
			d := &x.list[i]
			if !matchesName(d.Only, a.Name) || !p.hasLabels(a, d.Labels) {
				continue
			}
			var c *cause
			waits := true
			switch {
			case d.Cause != nil:
				c, waits = p.labelCause(i, a)
			case p.within(a.Node, d.Parents):
				c, waits = p.ownCause(i, a)
			default:
				c = p.parentCause(i)
				until := p.undecidedUntil(i)
				if c == nil && until.After(b.undecided) {
					b.undecided = until
				}
			}
			if c != nil {
				b.causes = append(b.causes, c)
			}
			if waits {
				b.wait = max(b.wait, d.wait())
			}
		}
		b.causes = slices.Concat(b.causes, p.explainerCauses(a), p.peerCauses(a))
		return b
	})
}

// remember returns a cause that all its dependent alerts share.
func (x *dependencies) remember(key causeKey, find func() *cause) *cause {
	c, known := x.causes[key]
	if !known {
		c = find()
		x.causes[key] = c
	}
	return c
}

// downAlerts returns the alerts by which a dependency takes a node for down, oldest first.
func (p *policy) downAlerts(node string, d *Dependency) (list []*Alert) {
	if len(d.Alerts) == 0 {
		return p.unreachable(node)
	}
	critical := p.dependencies.critical[node]
	for s, a := range critical {
		p.work += int64(1 + len(d.Alerts))
		superseded := s.Concern == Threshold && critical[s.Of(Failure)] != nil
		if matchesName(d.Alerts, s.Name) && !superseded {
			list = append(list, a)
		}
	}
	slices.SortFunc(list, byID)
	return list
}

// parentCause returns the cause of a dependency whose parents are all down, or nil.
func (p *policy) parentCause(i int) *cause {
	d := &p.dependencies.list[i]
	return p.dependencies.remember(causeKey{dependency: i}, func() *cause {
		var parts [][]*Alert
		for _, id := range d.Parents {
			more := p.downPlace(id, d)
			switch {
			case more == nil:
				return nil
			case parts == nil:
				parts = slices.Clip(more)
			default:
				parts = append(parts, more...)
			}
			p.work += int64(4 + len(more))
		}
		if len(parts) == 0 {
			return nil
		}
		parent := parts[0][0].Node
		return &cause{hold: holdParentDown, reason: fmt.Sprintf("dependency %s: %s is down", d.Name, parent), parent: parent, parts: parts}
	})
}

// downPlace returns the alerts of each node in a place, or nil if one of them is not down.
func (p *policy) downPlace(id futago.FacilityID, d *Dependency) [][]*Alert {
	key := placeKey{id, strings.Join(d.Alerts, "\x00")}
	parts, known := p.dependencies.places[key]
	if known {
		return parts
	}
	parts = [][]*Alert{}
	for _, node := range p.Nodes.Nodes(id) {
		alerts := p.downAlerts(string(node), d)
		if alerts == nil {
			parts = nil
			break
		}
		parts = append(parts, alerts)
	}
	p.dependencies.places[key] = parts
	return parts
}

// ownCause is for a node that is its own parent. It also reports whether the alert must wait for a cause.
func (p *policy) ownCause(i int, a *Alert) (c *cause, waits bool) {
	d := &p.dependencies.list[i]
	measured := len(a.Exceeded) > 0 && !a.NoData
	ofService := len(d.Only) > 0
	if len(d.Alerts) == 0 || ofService && (measured || p.marksHostDown(a)) {
		return nil, false // a measured value shows that the service answers
	}
	if a.reportsStranger() {
		return nil, false // the node counts as down until an operator has acted on this alert
	}
	c = p.dependencies.remember(causeKey{i, a.Node}, func() *cause {
		alerts := p.downAlerts(a.Node, d)
		if alerts == nil {
			return nil
		}
		reason := fmt.Sprintf("dependency %s: %s is down", d.Name, a.Node)
		if ofService {
			reason = fmt.Sprintf("dependency %s: %s is critical on %s", d.Name, strings.Join(d.Alerts, " or "), a.Node)
		}
		return &cause{hold: holdNodeDown, reason: reason, parts: [][]*Alert{alerts}}
	})
	ofOtherItem := func(cause *Alert) bool { return cause != a && (a.Concern == "" || cause.Of("") != a.Of("")) }
	switch {
	case c != nil && !slices.ContainsFunc(c.parts[0], ofOtherItem), ofService && matchesName(d.Alerts, a.Name):
		return nil, false
	case c != nil && !ofService && a.sentSince(c.parts[0][0]):
		return nil, false
	case p.marksHostDown(a): // it would wait for itself
		return c, false
	}
	// An event, a measured value or a result of its own agent shows that the node was up, so it need not wait.
	wasUp := a.Source != FromMonitor || measured || a.fromHost && !ofService
	return c, c != nil || !wasUp
}

// marksHostDown reports whether an alert is one by which its whole node is taken for down.
func (p *policy) marksHostDown(a *Alert) bool {
	x := &p.dependencies
	return slices.ContainsFunc(p.candidates(x.on, a.Node, nil), func(i int) bool {
		return matchesName(x.list[i].Alerts, a.Name) && p.definesDown(&x.list[i], a.Node)
	})
}

// definesDown reports whether a dependency of a node names the alerts by which that whole node is down, as a template's does.
func (p *policy) definesDown(d *Dependency, node string) bool {
	return len(d.Only) == 0 && len(d.Alerts) > 0 && p.within(node, d.Parents)
}

// horizonKey asks what a channel knows of a cause.
type horizonKey struct {
	cause   *cause
	channel string
	// before leaves out the alerts from this ID on.
	before uint64
}

// forever is the horizon of a cause that nobody has acknowledged.
var forever = time.Date(9999, 1, 1, 0, 0, 0, 0, time.UTC)

// explanation returns the cause that withholds an alert from a channel, or nil. Its horizon is the
// time up to which alerts must have begun for that.
func (p *policy) explanation(a *Alert, channel string) (found *cause, horizon time.Time) {
	x := &p.dependencies
	for _, c := range p.blockingOf(a).causes {
		if c.everywhere && !c.inhibits(a, channel) {
			continue
		}
		if c.everywhere {
			return c, forever
		}
		key := horizonKey{c, channel, math.MaxUint64}
		// In a cycle, every alert would withhold the next. The older ones are taken for the cause.
		if x.cycles.of(vertex{alert: a}, p.leadsTo) == x.cycles.of(vertex{cause: c}, p.leadsTo) {
			key.before = a.ID
		}
		h := p.causeHorizon(key)
		if !h.IsZero() && !a.began().After(h) && h.After(horizon) {
			found, horizon = c, h
		}
	}
	return found, horizon
}

// began returns when the alert's present problem began.
func (a *Alert) began() time.Time {
	if a.Open() {
		return a.ChangedAt
	}
	return a.Since
}

// causeHorizon is zero unless the channel knows of every part of the cause.
func (p *policy) causeHorizon(key horizonKey) time.Time {
	horizon, known := p.dependencies.horizons[key]
	if known {
		return horizon
	}
	p.dependencies.horizons[key] = time.Time{} // a cause is never evidence for itself
	horizon = forever
	for _, part := range key.cause.parts {
		var best time.Time
		for _, a := range part {
			if a.ID >= key.before || best.Equal(forever) {
				break
			}
			h := p.alertHorizon(a, key.channel, key.cause)
			if h.After(best) {
				best = h
			}
		}
		if best.Before(horizon) {
			horizon = best
		}
		if horizon.IsZero() {
			break
		}
	}
	p.dependencies.horizons[key] = horizon
	return horizon
}

// alertHorizon is zero unless a channel has been told of an alert, is about to be, would be but for
// a silence, or knows the alert's own cause. An acknowledgement covers only what began before it.
func (p *policy) alertHorizon(a *Alert, channel string, c *cause) (horizon time.Time) {
	p.work += 4
	if c.sameFault {
		return p.sameFaultHorizon(a, channel, c.onlyIfSent)
	}
	i := a.notified(channel)
	if i >= 0 && a.Notified[i].Lost == nil {
		horizon = forever
	} else if i < 0 {
		horizon = p.untoldHorizon(a, channel)
	}
	if a.Ack != nil && a.Ack.At.Before(horizon) {
		return a.Ack.At
	}
	return horizon
}

func (p *policy) untoldHorizon(a *Alert, channel string) time.Time {
	routed := p.leadsToChannel(a, channel)
	if routed && p.silence(a) != "" {
		return forever
	}
	c, horizon := p.explanation(a, channel)
	switch {
	case c != nil && c.everywhere:
		return time.Time{}
	case c == nil && routed && a.Ack == nil:
		return forever
	}
	return horizon
}

// leadsToChannel reports whether a route leads an alert to a channel now.
func (p *policy) leadsToChannel(a *Alert, channel string) bool {
	routes, _ := p.routesOf(a)
	return p.tells(a, channel) && slices.Contains(p.channelsOf(a, routes), channel)
}

// channelsOf returns the channels that routes lead an alert to now. It may repeat one.
func (p *policy) channelsOf(a *Alert, routes []*Route) (channels []string) {
	for _, r := range routes {
		for _, step := range p.reached(a, r) {
			channels = append(channels, step.Channels...)
		}
	}
	return channels
}
