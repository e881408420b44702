package monitors

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/task"
)

const (
	// routeInterval is how often the leader reviews which member runs the checks of each via.
	routeInterval = 500 * time.Millisecond
	// outageGap is the silence, and the delay of a result, from which a relay counts as having been cut off.
	outageGap = 5 * time.Second

	cannotRelay = "cannot relay checks: its agent is too old, is not on Linux, or has runs.deny_relay in agent.toml"
)

// route is the member that runs the checks of a via. It has no node while none is able to.
type route struct {
	node  futago.FacilityID
	since time.Time
}

// routes is by via, and immutable. A via is absent until one of its members has connected to this leader.
type routes map[futago.FacilityID]route

// relayLink is what the leader knows about one member's reports.
type relayLink struct {
	reported time.Time // when the last one was done
	resumed  time.Time // when they continued after an outage, by the managers' clock
	overdue  int       // checks without results, as of the last sweep
}

// relayState belongs to one leadership term.
type relayState struct {
	routes atomic.Pointer[routes]

	mu    sync.Mutex // guards links, and orders changes of routes; taken after Engine.mu
	links map[futago.FacilityID]relayLink
}

func (s *relayState) current() routes {
	if r := s.routes.Load(); r != nil {
		return *r
	}
	return nil
}

func (s *relayState) link(node futago.FacilityID) relayLink {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.links[node]
}

func (s *relayState) update(node futago.FacilityID, change func(*relayLink)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	l := s.links[node]
	change(&l)
	if s.links == nil {
		s.links = map[futago.FacilityID]relayLink{}
	}
	s.links[node] = l
}

// setOverdue records how many checks of each connected relay have no results.
func (s *relayState) setOverdue(c *config, counts map[futago.FacilityID]int) {
	for node := range c.relaying {
		s.update(node, func(l *relayLink) { l.overdue = counts[node] })
	}
}

// groups returns the checks that the nodes' agent runs for others. They are not known while
// a via of theirs has no route, and the agent then keeps the plan of the previous leader.
func (r routes) groups(c *config, nodes []futago.FacilityID) (list []*relayGroup, known bool) {
	for _, n := range nodes {
		for _, via := range c.relaying[n] {
			if chosen, decided := r[via]; !decided {
				return nil, false
			} else if chosen.node == n {
				list = append(list, c.relays[via])
			}
		}
	}
	return list, true
}

// chooseRelays reviews the routes, and notifies the members of those that change.
func (e *Engine) chooseRelays() {
	var changed []futago.FacilityID
	e.relay.mu.Lock()
	c, old, next := e.config.Load(), e.relay.current(), routes{}
	for via, g := range c.relays {
		before, known := old[via]
		r, connected := e.chooseRelay(via, g, before)
		if !known && !connected {
			continue
		}
		next[via] = r
		if !known || r != before {
			changed = append(changed, g.members...)
		}
	}
	e.relay.routes.Store(&next)
	e.relay.mu.Unlock()
	if len(changed) > 0 {
		e.o.Agents.News(changed...)
	}
}

// chooseRelay keeps the current member while it works, and also while no other does, because
// it may still be checking. The caller holds relay.mu.
func (e *Engine) chooseRelay(via futago.FacilityID, g *relayGroup, current route) (_ route, connected bool) {
	if g.problem(via) != "" {
		return route{}, true
	}
	works := func(node futago.FacilityID) bool {
		p, l := e.o.Agents.Presence(node), e.relay.links[node]
		connected = connected || p.Connected
		if node == current.node && p.Connected && !p.Relays {
			current = route{}
		}
		return p.Connected && p.Relays && (l.overdue == 0 || time.Since(l.reported) < staleMargin)
	}
	if !slices.Contains(g.members, current.node) {
		current = route{}
	} else if works(current.node) {
		return current, true
	}
	if i := slices.IndexFunc(g.members, works); i >= 0 {
		return route{g.members[i], time.Now()}, true
	}
	return current, connected
}

// replannedRelays returns the members of the relays whose checks differ from those in an earlier configuration.
func (c *config) replannedRelays(old *config) (nodes []futago.FacilityID) {
	for _, pair := range [][2]*config{{c, old}, {old, c}} {
		for via, g := range pair[0].relays {
			if other := pair[1].relays[via]; other == nil || other.revision != g.revision || !slices.Equal(other.members, g.members) {
				nodes = append(nodes, g.members...)
			}
		}
	}
	return nodes
}

// relayFor returns a connected member that can run a check of a via now, or else why there is none.
func (e *Engine) relayFor(c *config, via futago.FacilityID) (node futago.FacilityID, problem string) {
	g := c.relays[via]
	if g == nil { // only a test or job uses it
		g = &relayGroup{members: c.relayMembers(via)}
	}
	problem = g.problem(via)
	if problem != "" {
		return "", problem
	}
	if current := e.relay.current()[via].node; slices.Contains(g.members, current) && e.o.Agents.Presence(current).Relays {
		return current, ""
	}
	var unmatched string
	for _, id := range g.members {
		if p := e.o.Agents.Presence(id); p.Relays {
			return id, ""
		} else if p.Connected {
			problem = fmt.Sprint("relay ", id, " ", cannotRelay)
		} else {
			problem, unmatched = cmp.Or(problem, p.Mismatch), p.Unmatched
		}
	}
	if problem == "" && unmatched != "" {
		problem = fmt.Sprintf("no connected agent matches relay %s; the agents without a node are %s; if one is the relay, give the node its host name and address; see futago agents", via, unmatched)
	}
	return "", cmp.Or(problem, fmt.Sprintf("relay %s is not connected; see futago agents", via))
}

// relayFault says why a connected agent does not do its work as a relay, or returns "".
func (e *Engine) relayFault(node futago.FacilityID, p monitoring.Presence) string {
	if !p.Connected || len(e.config.Load().relaying[node]) == 0 {
		return ""
	}
	if !p.Relays {
		return "the node " + cannotRelay
	}
	if n := e.relay.link(node).overdue; n > 0 {
		return fmt.Sprintf("the agent is connected, but sends no results for %d relayed checks; see its log", n)
	}
	return ""
}

// delivery is one report of an agent that may be a relay.
type delivery struct {
	e     *Engine
	c     *config
	nodes []futago.FacilityID // the agent's, as far as they are relays
	began time.Time
}

func (e *Engine) newDelivery(c *config, nodes []futago.FacilityID) delivery {
	d := delivery{e: e, c: c, began: time.Now()}
	for _, n := range nodes {
		if len(c.relaying[n]) > 0 {
			d.nodes = append(d.nodes, n)
		}
	}
	if len(d.nodes) > 0 {
		e.chooseRelays()
	}
	return d
}

// done notes the end of a report. Replies to tests bypass the outbox, so they say nothing about it.
func (d delivery) done(r monitoring.Report) {
	for _, n := range d.nodes {
		if len(r.Entries) > 0 && r.Entries[0].Request == "" {
			d.e.relay.update(n, func(l *relayLink) { l.reported = time.Now() })
		}
	}
}

// member returns the agent's node that may report for an instance, or "".
func (d delivery) member(in *instance) (member futago.FacilityID) {
	for _, n := range d.nodes {
		if in != nil && slices.Contains(d.c.relaying[n], in.via) && (member == "" || n == d.e.relay.current()[in.via].node) {
			member = n
		}
	}
	return member
}

// observe evaluates a relayed result.
func (d delivery) observe(in *instance, at time.Time, r monitoring.Result) (changed bool) {
	e, member := d.e, d.member(in)
	current := e.relay.current()[in.via]
	earlier := at.Before(e.wall(current.since))
	if member != current.node && !earlier {
		return false // another member had taken over
	}
	var resumed time.Time
	e.relay.update(member, func(l *relayLink) {
		if now := e.wall(d.began); d.began.Sub(l.reported) > outageGap && now.Sub(at) > in.policy.TimeLimit()+outageGap {
			l.resumed = now
		}
		resumed = l.resumed
	})
	r = e.selected(in, r)
	e.mu.Lock()
	superseded := earlier && !at.After(in.at)
	// A relay that has lost its own network finds every node down. Only one check after the outage must confirm it.
	doubtful := !superseded && at.Before(resumed) && unreachable(r) && (in.doubted.IsZero() || at.Before(in.doubted))
	if doubtful {
		in.doubted = resumed
	} else if !superseded && !at.Before(resumed) || !unreachable(r) {
		in.doubted = time.Time{}
	}
	e.mu.Unlock()
	if !superseded && !doubtful {
		return e.evaluate(in, at, r, true)
	}
	e.record(in, at, r)
	if superseded {
		return false
	}
	if every := in.policy.Interval(); every > time.Minute && resumed.Sub(at) < every {
		go e.recheck(d.c, in)
	}
	return e.evaluate(in, at, monitoring.Result{{Outcome: monitoring.Pending, Message: "the next check must confirm this failure, because the relay was cut off: " + r[0].Message}}, true)
}

func unreachable(r monitoring.Result) bool {
	return len(r) == 1 && r[0].Key == "" && (r[0].Outcome == monitoring.Failed || r[0].Outcome == monitoring.NoData && !r[0].Empty)
}

// askRelay has a relay perform an assignment once.
func (e *Engine) askRelay(ctx context.Context, c *config, via futago.FacilityID, a monitoring.Assignment) (monitoring.Entry, error) {
	node, err := e.awaitRelay(ctx, c, via)
	if err != nil {
		return monitoring.Entry{}, err
	}
	return e.await(ctx, node, a)
}

// awaitRelay is relayFor, with time for the agents to connect to a new leader.
func (e *Engine) awaitRelay(ctx context.Context, c *config, via futago.FacilityID) (futago.FacilityID, error) {
	node, problem := e.relayFor(c, via)
	expected := func(id futago.FacilityID) bool { return e.o.Agents.Presence(id).Expected }
	for problem != "" && slices.ContainsFunc(c.relayMembers(via), expected) && ctx.Err() == nil { // this leader is new
		task.Sleep(ctx, routeInterval)
		node, problem = e.relayFor(c, via)
	}
	if problem != "" {
		return "", errors.New(problem)
	}
	return node, nil
}
