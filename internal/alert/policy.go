package alert

import (
	"slices"
	"time"

	"github.com/futago/futago/internal/calendar"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/node"
)

// Config is the configuration that decides who is notified.
type Config struct {
	Routes       []Route
	Silences     []Silence
	Dependencies []Dependency
	Calendars    map[string]*calendar.Calendar
	Nodes        *node.Index
	// Checks finds the monitors of a parent. Without it, only a dependency's own alerts take one for down.
	Checks Checks
	// Hosts are the nodes of pairs, which can be in maintenance.
	Hosts []futago.GroupHostState
	// Traits has every channel.
	Traits map[string]Traits
	// Gaps has the start of a lost part of the history that the channels have not heard of.
	Gaps []time.Time
}

// policy evaluates a Config, and keeps what it found until the inputs of that change. A sweep
// therefore costs little for an alert to which nothing has happened.
type policy struct {
	*Config
	now    time.Time
	scopes map[string][]futago.FacilityID
	open   map[string]bool // by calendar, at now
	// Matcher's work counts all comparisons, or their equivalent.
	Matcher
	lastLabels derivedLabels

	// maintained has the end of each node's current maintenance.
	maintained map[string]time.Time
	// returned has the time at which each recent one was seen to have ended.
	returned map[string]time.Time

	routing      routing
	silencing    silencing
	dependencies dependencies
}

func (c *Config) at(now time.Time) *policy {
	p := new(policy)
	p.update(c, now)
	return p
}

// update forgets what no longer holds. The lists of a Config are immutable.
func (p *policy) update(c *Config, now time.Time) {
	if p.Config == nil || p.Nodes != c.Nodes || len(p.scopes) > 2*MaxLive {
		*p = policy{scopes: map[string][]futago.FacilityID{}, open: map[string]bool{}, maintained: p.maintained, returned: p.returned}
	}
	p.Config, p.now, p.work = new(*c), now, 0
	clear(p.open)
	p.noteMaintenance(maintainedNodes(c.Hosts, now))
	p.routing.update(c.Routes)
	p.silencing.update(p)
	p.dependencies.update(c.Dependencies)
	p.dependencies.useChecks(c.Checks)
}

// forget drops what is known of an alert.
func (p *policy) forget(a *Alert) {
	delete(p.routing.known, a.ID)
	delete(p.silencing.known, a.ID)
	delete(p.dependencies.known, a.ID)
	delete(p.dependencies.cycles.marks, vertex{alert: a})
}

func same[T any](a, b []T) bool { return len(a) == len(b) && (len(a) == 0 || &a[0] == &b[0]) }

func (p *policy) operates(name string) bool {
	c := p.Calendars[name]
	if c == nil {
		return true
	}
	if _, known := p.open[name]; !known {
		p.open[name] = c.Operates(p.now)
	}
	return p.open[name]
}

// placesOf returns a node and its scopes.
func (p *policy) placesOf(node string) []futago.FacilityID {
	if p.scopes[node] == nil && node != "" {
		id := futago.FacilityID(node)
		if _, registered := p.Nodes.Node(id); registered {
			p.scopes[node] = append([]futago.FacilityID{id}, p.Nodes.ScopesOf(id)...)
		} else {
			p.scopes[node] = []futago.FacilityID{futago.ScopeUnregistered}
		}
	}
	return p.scopes[node]
}

func (p *policy) within(node string, facilities []futago.FacilityID) bool {
	places := p.placesOf(node)
	p.work += int64(len(places) * len(facilities) / 4)
	return slices.ContainsFunc(places, func(id futago.FacilityID) bool { return slices.Contains(facilities, id) })
}

// indexBytes is the memory of one entry of a byPlace.
const indexBytes = 96

// byPlace has positions in a list by the nodes and scopes that they name, or "" if none.
type byPlace map[futago.FacilityID][]int

func (x byPlace) add(i int, on []futago.FacilityID) {
	if len(on) == 0 {
		x[""] = append(x[""], i)
	}
	for _, id := range on {
		x[id] = append(x[id], i)
	}
}

// candidates returns the sorted positions of all that may apply to a node, together with more.
func (p *policy) candidates(x byPlace, node string, more []int) []int {
	list := slices.Concat(x[""], more)
	for _, id := range p.placesOf(node) {
		list = append(list, x[id]...)
	}
	p.work += int64(len(list))
	slices.Sort(list)
	return slices.Compact(list)
}

// finding is what was found for an alert, with all that selectors see of it and that can change.
type finding[T any] struct {
	priority, problem Priority
	unit              string
	measured, noData  bool
	value             T
}

// findings are by the ID of the alert.
type findings[T any] map[uint64]finding[T]

func (m findings[T]) of(a *Alert, find func() T) T {
	f, known := m[a.ID]
	if problem, measured := a.LastProblem().Priority, len(a.Exceeded) > 0; !known || f.priority != a.Priority || f.problem != problem || f.unit != a.Unit || f.measured != measured || f.noData != a.NoData {
		f = finding[T]{a.Priority, problem, a.Unit, measured, a.NoData, find()}
		m[a.ID] = f
	}
	return f.value
}

// routing knows which routes select which alerts, whatever their calendars.
type routing struct {
	list   []Route
	byName map[string]*Route
	index  byPlace
	known  findings[[]*Route]
	sets   map[string][]*Route // alerts share equal lists
	// takesNodeless says that a route selects built-in alerts without a node, and awaitsFallback that the cluster version is too low for the fallback.
	takesNodeless, awaitsFallback bool
}

func (x *routing) update(list []Route) {
	if x.known != nil && same(x.list, list) && len(x.sets) < MaxLive {
		return
	}
	*x = routing{list: list, byName: map[string]*Route{}, index: byPlace{}, known: findings[[]*Route]{}, sets: map[string][]*Route{}}
	for i := range list {
		x.takesNodeless = x.takesNodeless || list[i].takesNodeless()
		x.byName[list[i].Name] = &list[i]
		x.index.add(i, list[i].On)
	}
}

// selecting returns the routes that select an alert. Callers must not change the list.
func (p *policy) selecting(a *Alert) []*Route {
	x := &p.routing
	return x.known.of(a, func() (routes []*Route) {
		set := make([]byte, len(x.list)/8+1)
		fallsBack := p.fallsBack(a)
		for _, i := range p.candidateRoutes(a, fallsBack) {
			if p.routes(&x.list[i], a, fallsBack) {
				routes = append(routes, &x.list[i])
				set[i/8] |= 1 << (i % 8)
			}
		}
		if x.sets[string(set)] == nil {
			x.sets[string(set)] = routes
		}
		return x.sets[string(set)]
	})
}

// route returns a route by name. A removed one still delivers the recoveries that it owes.
func (p *policy) route(name string) *Route {
	if r := p.routing.byName[name]; r != nil {
		return r
	}
	return &Route{Name: name, GroupWait: new(futago.Duration)}
}

// silencing indexes the silences that are in effect.
type silencing struct {
	list      []Silence
	effective []bool
	index     byPlace
	bySubject map[Subject][]int
	known     findings[string]
}

func (x *silencing) update(p *policy) {
	changed := x.known == nil || !same(x.list, p.Silences)
	if changed {
		x.list, x.effective = p.Silences, make([]bool, len(p.Silences))
	}
	for i := range x.list {
		s := &x.list[i]
		if now := (s.Until.IsZero() || p.now.Before(s.Until)) && !p.now.Before(s.From) && p.operates(s.Calendar); now != x.effective[i] {
			x.effective[i], changed = now, true
		}
	}
	if !changed {
		return
	}
	x.index, x.bySubject, x.known = byPlace{}, map[Subject][]int{}, findings[string]{}
	for i := range x.list {
		switch s := &x.list[i]; {
		case !x.effective[i]:
		case s.Subject != nil:
			x.bySubject[*s.Subject] = append(x.bySubject[*s.Subject], i)
		default:
			x.index.add(i, s.On)
		}
	}
}

// silence returns the name of a silence that covers an alert, or "".
func (p *policy) silence(a *Alert) string {
	x := &p.silencing
	if len(x.index)+len(x.bySubject) == 0 {
		return ""
	}
	return x.known.of(a, func() string {
		exact := x.bySubject[a.Subject]
		if a.Work != "" { // a subject without work stands for all that of its unit
			exact = slices.Concat(exact, x.bySubject[Subject{Source: a.Source, Name: a.Name, Node: a.Node, Key: a.Key}])
		}
		if a.Host != "" { // a subject without a host stands for all hosts that its node relays
			exact = slices.Concat(exact, x.bySubject[Subject{Source: a.Source, Name: a.Name, Node: a.Node, Key: a.Key}])
		}
		if a.Concern != "" { // a subject without a concern stands for both problems of its item
			exact = slices.Concat(exact, x.bySubject[a.Of("")])
		}
		if a.monitorNode() != "" {
			exact = p.candidates(x.index, a.monitorNode(), slices.Concat(exact, x.bySubject[a.SignalledAs()]))
		}
		return p.silenceOfAll(a, exact)
	})
}
