package eventrule

import (
	"cmp"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/calendar"
	"github.com/futago/futago/internal/event/mib"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/text/compiled"
)

// Config is everything that matching depends on.
type Config struct {
	Rules     []*Compiled
	Starts    map[string]Start
	Names     *mib.Table
	Nodes     *node.Index
	Calendars map[string]*calendar.Calendar
	// Ports may be nil.
	Ports PortFinder

	// discardsLast orders a discarding rule after the others of its order, whatever their names.
	discardsLast bool
}

// Set is the enabled rules in their order. It is for one goroutine.
type Set struct {
	config Config
	rules  []*Compiled
	byName map[string]*Compiled
	filter *prefilter

	suspended map[string]bool
	// lastLines has what each sender would repeat.
	lastLines lastLines
}

// NewSet orders and indexes the rules of a configuration.
func NewSet(c Config) (*Set, error) { return new(Set).Update(c) }

// Update returns the set for another configuration, to be used in place of s. It compiles
// no pattern, and keeps the prefilter unless rules or MIBs have changed.
func (s *Set) Update(c Config) (next *Set, err error) {
	next = bind(c)
	next.lastLines = s.lastLines
	if s.filter != nil && s.config.Names == c.Names && slices.Equal(s.config.Rules, c.Rules) {
		next.filter = s.filter
		return next, nil
	}
	next.filter, err = newPrefilter(next.rules)
	return next, err
}

// bind gives the enabled rules their names, nodes and starts.
func bind(c Config) *Set {
	s := &Set{config: c, byName: map[string]*Compiled{}, suspended: map[string]bool{}}
	members := map[futago.FacilityID]map[futago.FacilityID]bool{futago.ScopeUnregistered: {futago.ScopeUnregistered: true}}
	for _, rule := range c.Rules {
		if rule.Suspended {
			s.suspended[rule.Name] = true
		}
		if rule.Disabled {
			continue
		}
		r := &Compiled{Rule: rule.Rule, Key: rule.Key, event: rule.event.withNames(c.Names), clear: rule.clear.withNames(c.Names)}
		if r.On != "" && members[r.On] == nil {
			members[r.On] = map[futago.FacilityID]bool{}
			for _, id := range c.Nodes.Nodes(r.On) {
				members[r.On][id] = true
			}
		}
		r.start, r.nodes = c.Starts[r.Name], members[r.On]
		s.rules, s.byName[r.Name] = append(s.rules, r), r
	}
	slices.SortFunc(s.rules, func(a, b *Compiled) int {
		return cmp.Or(cmp.Compare(a.Set, b.Set), cmp.Compare(a.Order, b.Order), c.turn(a)-c.turn(b), cmp.Compare(a.Name, b.Name))
	})
	return s
}

func (c *Config) turn(r *Compiled) int {
	if c.discardsLast && r.Discard {
		return 1
	}
	return 0
}

// FirstEvent is the lowest event ID that any rule applies to, or the largest number.
func (s *Set) FirstEvent() uint64 {
	first := uint64(math.MaxUint64)
	for _, r := range s.rules {
		first = min(first, r.start.Event)
	}
	return first
}

// Empty reports whether no rule is enabled.
func (s *Set) Empty() bool { return len(s.rules) == 0 }

func (s *Set) operates(r *Compiled, at time.Time) bool {
	c := s.config.Calendars[r.Calendar]
	return c == nil || c.Operates(at)
}

// Occurrence is a new event, or repeats that were folded into an earlier one.
type Occurrence struct {
	Event uint64
	Trap  *futago.Trap
	At    time.Time // of the last arrival
	// Count is the event's count, of which Seen were handled before.
	Count, Seen uint64
	Arrivals    Arrivals
}

// since returns how many of the occurrences are known to follow a rule's start.
func (o Occurrence) since(start Start) uint64 {
	switch {
	case o.Event >= start.Event && o.Seen == 0:
		return o.Count
	case o.Count < 2 || !o.At.After(start.Changed) && start.Changed.Sub(o.At) < farAhead:
		return 0
	case o.Event < start.Event && o.Seen < 2:
		return 1
	}
	return o.Count - o.Seen
}

// Hit is one rule's match for one node.
type Hit struct {
	alert.Signal
	rule   *Compiled
	at     time.Time
	stamp  time.Time // the sender's, if any
	count  uint64
	clears bool
	syslog bool
	// unregistered says that its sender is no node.
	unregistered bool
	origin       futago.Origin
	arrivals     Arrivals
	// endsKeyless says that a recovery also ends the alert without a key.
	endsKeyless bool
	// muted says that the fault is that of a port whose link raises no alert.
	muted bool
	// shutsPort says that the recovery is the shutdown of a port.
	shutsPort bool
}

// wins reports whether the hit hides the event from later rules of its rule set.
func (h Hit) wins() bool { return !h.clears && h.rule.Absent == 0 }

// Match returns an occurrence's hits. For each node and rule set the first rule wins, but clearing
// events and the events that absence rules wait for count regardless of the order.
// The allowance reports the rules that exceeded their steps.
func (s *Set) Match(o Occurrence, a *compiled.Allowance) (hits []Hit) {
	if refused(o.Trap) {
		return nil
	}
	o.Trap = s.lastLines.spelledOut(o.Trap)
	v := newView(o.Trap, s.config.Names)
	candidates := s.filter.candidates(v)
	s.lastLines.note(v, len(candidates) > 0)
	if len(candidates) == 0 {
		return nil
	}
	nodes := s.config.Nodes.Trap(o.Trap)
	if len(nodes) == 0 {
		nodes = []futago.FacilityID{""}
	}
	a.Event(func() { hits = s.hits(o, v, nodes, candidates, a) })
	return hits
}

func (s *Set) hits(o Occurrence, v view, nodes []futago.FacilityID, candidates []int, a *compiled.Allowance) (hits []Hit) {
	for _, node := range nodes {
		set, won := "", false
		for _, i := range candidates {
			r := s.rules[i]
			if r.Set != set { // the rules of a set are adjacent
				set, won = r.Set, false
			}
			if r.nodes != nil && !r.nodes[node] || o.since(r.start) == 0 {
				continue
			}
			m := r.clear
			groups, ok := m.match(a, r.Name, v)
			if !ok && (!won || r.Absent != 0) {
				m = r.event
				groups, ok = m.match(a, r.Name, v)
			}
			if !ok {
				continue
			}
			values := variables{v, m, groups}
			h := newHit(r, node, o, values)
			h.unregistered = node == "" || node == futago.ScopeUnregistered
			s.nameHost(&h, node, o.Trap)
			s.namePort(&h, node, values)
			s.nameCondition(&h, node, values)
			if h.Priority == alert.OK || s.operates(r, o.At) {
				hits, won = append(hits, h), won || h.wins()
			}
		}
	}
	return hits
}

func newHit(r *Compiled, node futago.FacilityID, o Occurrence, v variables) Hit {
	key, inferred := v.key(r)
	subject := alert.Subject{Source: alert.FromRule, Name: r.Name, Node: string(node), Key: strings.Clone(key)}
	if r.Absent != 0 && r.On == "" {
		subject.Node = ""
	} else if r.Absent == 0 && node == futago.ScopeUnregistered {
		subject.Node = strings.Clone(sender(o.Trap))
	}
	h := Hit{rule: r, at: o.At, stamp: o.stamp(), count: o.since(r.start) * v.times, clears: v.matcher == r.clear, arrivals: o.Arrivals}
	h.origin, h.endsKeyless = originOf(o.Trap), inferred && h.clears
	h.Signal = alert.Signal{Subject: subject.Clipped(), Priority: alert.OK, Message: v.text, Event: o.Event, Onset: o.At, Expire: r.Expire.D()}
	if v.Syslog != nil && strings.HasPrefix(v.Message, v.tag+":") {
		h.Message = v.Message // it has kept its tag
	}
	if h.clears && r.Recovery != "" {
		h.Message = v.message(r.Recovery)
	}
	if h.wins() {
		h.Priority = v.priority(r)
		if r.Message != "" {
			h.Message = v.message(r.Message)
		}
		if r.Detail != "" {
			h.Detail = v.expand(r.Detail)
		}
		if r.Again {
			h.Kind = alert.Again
		}
		if r.isEndless() {
			h.AgainAfter = quietHour
		}
		h.NoData = r.Threshold != nil && h.Priority == alert.Unknown
	}
	return h
}

// originOf returns an origin that does not keep its trap in memory.
func originOf(t *futago.Trap) futago.Origin {
	o := t.Origin()
	o.Host, o.Facility = strings.Clone(o.Host), futago.FacilityID(strings.Clone(string(o.Facility)))
	return o
}
