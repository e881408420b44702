package alert

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago"
)

// blocking is why an alert's node is cut off or down, or "", and the longest wait of its dependencies.
type blocking struct {
	hold   Hold
	reason string
	parent string // of holdParentDown
	wait   time.Duration
}

// dependencies indexes the dependencies, and knows their effects until a parent's state changes.
type dependencies struct {
	list        []Dependency
	on, parents byPlace
	patterns    []string // each one's Alerts, joined

	outdated bool
	critical map[string]map[Subject]bool // by node
	known    findings[blocking]
	down     map[vertex]bool
	cycles   components
}

// vertex is a node, a dependency or the parents in a place. A node leads to its dependencies
// whose parents are all down, these lead to their places, and those to their nodes.
type vertex struct {
	kind int
	// dependency is a position in the list, and patterns its Alerts.
	dependency int
	patterns   string
	id         futago.FacilityID
}

const (
	ofNode = iota
	ofDependency
	ofPlace
)

func (x *dependencies) update(list []Dependency) {
	if x.on != nil && same(x.list, list) {
		return
	}
	*x = dependencies{list: list, on: byPlace{}, parents: byPlace{}, outdated: true}
	for i, d := range list {
		x.on.add(i, d.On)
		x.parents.add(i, d.Parents)
		x.patterns = append(x.patterns, strings.Join(d.Alerts, "\x00"))
	}
	delete(x.on, "") // an empty list selects no node
}

// changed is called when a node gains or loses a critical alert.
func (x *dependencies) changed(p *policy, node string) {
	x.outdated = x.outdated || len(x.list) > 0 && slices.ContainsFunc(p.placesOf(node), func(id futago.FacilityID) bool { return x.parents[id] != nil })
}

// dependency returns why an alert's node is cut off or down, or "", and the longest wait of its dependencies.
func (p *policy) dependency(a *Alert, critical map[string]map[Subject]bool) blocking {
	x := &p.dependencies
	if len(x.list) == 0 {
		return blocking{}
	}
	if x.outdated {
		x.outdated, x.critical, x.known, x.down, x.cycles = false, critical, findings[blocking]{}, map[vertex]bool{}, components{}
	}
	return x.known.of(a, func() blocking {
		own, others := p.dependenciesOf(a.Node)
		others = slices.DeleteFunc(others, func(i int) bool { return !x.list[i].covers(a) })
		b, node := p.ownDependency(a, own), vertex{id: futago.FacilityID(a.Node)}
		for _, i := range others {
			b.wait = max(b.wait, x.list[i].wait())
		}
		for _, i := range slices.Backward(others) {
			// In a cycle, every node would withhold the next one's alerts.
			if parent := p.downParent(i); parent != "" && x.cycles.of(node, p.leadsTo) != x.cycles.of(vertex{kind: ofDependency, dependency: i}, p.leadsTo) {
				return blocking{holdParentDown, fmt.Sprintf("dependency %s: %s is down", x.list[i].Name, parent), string(parent), b.wait}
			}
		}
		return b
	})
}

// dependenciesOf returns the dependencies on a node: those in which it is a parent too, and the others.
func (p *policy) dependenciesOf(node string) (own, others []int) {
	x := &p.dependencies
	for _, i := range p.candidates(x.on, node, nil) {
		if p.within(node, x.list[i].Parents) {
			own = append(own, i)
		} else {
			others = append(others, i)
		}
	}
	return own, others
}

// ownDependency is dependency for a node that is its own parent. The alerts that say that the
// node is down are never withheld by it. Those that say so of a service are withheld only with the node.
func (p *policy) ownDependency(a *Alert, own []int) (b blocking) {
	cause := slices.ContainsFunc(own, func(i int) bool {
		d := &p.dependencies.list[i]
		return len(d.Alerts) > 0 && matchesName(d.Alerts, a.Name)
	})
	for _, i := range own {
		d := &p.dependencies.list[i]
		if len(d.Alerts) == 0 || len(d.Only) > 0 && (cause || !d.covers(a) || len(a.Exceeded) > 0 && !a.NoData) {
			continue
		}
		if matchesName(d.Alerts, a.Name) {
			return blocking{}
		}
		down := p.isDown(futago.FacilityID(a.Node), d)
		if down && len(d.Only) > 0 {
			b.hold, b.reason = holdNodeDown, fmt.Sprintf("dependency %s: %s is critical on %s", d.Name, strings.Join(d.Alerts, " or "), a.Node)
		} else if down {
			b.hold, b.reason = holdNodeDown, fmt.Sprintf("dependency %s: %s is down", d.Name, a.Node)
		}
		// An event or a measured value shows that the node was up, so it need not wait.
		if down || a.Source == FromMonitor && len(a.Exceeded) == 0 {
			b.wait = max(b.wait, d.wait())
		}
	}
	return b
}

func (p *policy) isDown(node futago.FacilityID, d *Dependency) bool {
	for s := range p.dependencies.critical[string(node)] {
		p.work += int64(1 + len(d.Alerts))
		if matchesName(d.Alerts, s.Name) && (len(d.Alerts) > 0 || s.Source == FromMonitor) {
			return true
		}
	}
	return false
}

// downParent returns the first parent of a dependency if all of them are down, or "".
func (p *policy) downParent(i int) (first futago.FacilityID) {
	x := &p.dependencies
	d, whole := &x.list[i], vertex{kind: ofDependency, dependency: i}
	p.work++
	if down, known := x.down[whole]; known && !down {
		return ""
	}
	for _, id := range d.Parents {
		place, nodes := vertex{kind: ofPlace, patterns: x.patterns[i], id: id}, p.Nodes.Nodes(id)
		down, known := x.down[place]
		p.work += 4
		if !known {
			down = !slices.ContainsFunc(nodes, func(n futago.FacilityID) bool { return !p.isDown(n, d) })
			x.down[place] = down
		}
		if !down {
			x.down[whole] = false
			return ""
		}
		if first == "" && len(nodes) > 0 {
			first = nodes[0]
		}
	}
	return first
}

func (p *policy) leadsTo(v vertex) (next []vertex) {
	switch v.kind {
	case ofNode:
		_, others := p.dependenciesOf(string(v.id))
		for _, i := range others {
			if p.downParent(i) != "" {
				next = append(next, vertex{kind: ofDependency, dependency: i})
			}
		}
	case ofDependency:
		for _, id := range p.dependencies.list[v.dependency].Parents {
			next = append(next, vertex{kind: ofPlace, id: id})
		}
	default:
		for _, id := range p.Nodes.Nodes(v.id) {
			next = append(next, vertex{id: id})
		}
	}
	p.work += 8 * int64(1+len(next))
	return next
}

// components finds the strongly connected components of a graph on demand, by Tarjan's algorithm.
type components struct {
	marks map[vertex]*mark
	stack []*mark
}

type mark struct {
	low  int // once done, the number of its component
	done bool
}

// of returns the same number for vertices that lead to each other.
func (c *components) of(v vertex, next func(vertex) []vertex) int { return c.visit(v, next).low }

func (c *components) visit(v vertex, next func(vertex) []vertex) *mark {
	if m := c.marks[v]; m != nil {
		return m
	} else if c.marks == nil {
		c.marks = map[vertex]*mark{}
	}
	number, depth := len(c.marks), len(c.stack)
	m := &mark{low: number}
	c.marks[v], c.stack = m, append(c.stack, m)
	for _, w := range next(v) {
		if other := c.visit(w, next); !other.done {
			m.low = min(m.low, other.low)
		}
	}
	if m.low == number {
		for _, member := range c.stack[depth:] {
			member.low, member.done = number, true
		}
		c.stack = c.stack[:depth]
	}
	return m
}
