package alert

import (
	"fmt"
	"slices"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/calendar"
	"github.com/futago/futago/repository"
)

// Config is the configuration that decides who is notified.
type Config struct {
	Routes       []Route
	Silences     []Silence
	Dependencies []Dependency
	Calendars    map[string]*calendar.Calendar
	Nodes        *repository.Index
	// Traits has every channel.
	Traits map[string]Traits
}

// policy evaluates a Config at one moment, and caches what alerts have in common.
type policy struct {
	*Config
	now      time.Time
	critical map[string]map[Subject]bool
	scopes   map[string][]futago.FacilityID
	open     map[string]bool // by calendar
}

func (c *Config) at(now time.Time, critical map[string]map[Subject]bool) *policy {
	return &policy{c, now, critical, map[string][]futago.FacilityID{}, map[string]bool{}}
}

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

func (p *policy) within(node string, facilities []futago.FacilityID) bool {
	if p.scopes[node] == nil {
		id := futago.FacilityID(node)
		if _, registered := p.Nodes.Node(id); registered {
			p.scopes[node] = append([]futago.FacilityID{id}, p.Nodes.ScopesOf(id)...)
		} else if node != "" {
			p.scopes[node] = []futago.FacilityID{futago.ScopeUnregistered}
		}
	}
	return slices.ContainsFunc(p.scopes[node], func(id futago.FacilityID) bool { return slices.Contains(facilities, id) })
}

// silence returns the reason why an alert is silenced, or "".
func (p *policy) silence(a *Alert) string {
	for i := range p.Silences {
		s := &p.Silences[i]
		if (s.Subject == nil || *s.Subject == a.Subject) && !p.now.Before(s.From) && (s.Until.IsZero() || p.now.Before(s.Until)) &&
			p.selects(&s.Selector, a) && p.operates(s.Calendar) {
			return "silence " + s.Name
		}
	}
	return ""
}

// dependency returns why an alert's node is cut off or down, or "", and the longest wait of its dependencies.
func (p *policy) dependency(a *Alert) (reason string, wait time.Duration) {
	node := a.Node
	reason, wait = p.ownDependency(a)
	for i := range p.Dependencies {
		d := &p.Dependencies[i]
		if !p.depends(node, d) {
			continue
		}
		wait = max(wait, d.wait())
		if parents := p.downParents(d); len(parents) > 0 && !p.leadsTo(node, parents, map[futago.FacilityID]bool{}) {
			reason = fmt.Sprintf("dependency %s: %s is down", d.Name, parents[0])
		}
	}
	return reason, wait
}

// ownDependency is dependency for a node that is its own parent. The alerts that say that the
// node is down are never withheld by it.
func (p *policy) ownDependency(a *Alert) (reason string, wait time.Duration) {
	for i := range p.Dependencies {
		d := &p.Dependencies[i]
		if len(d.Alerts) == 0 || !p.within(a.Node, d.On) || !p.within(a.Node, d.Parents) {
			continue
		}
		if matchesName(d.Alerts, a.Name) {
			return "", 0
		}
		down := false
		for s := range p.critical[a.Node] {
			down = down || matchesName(d.Alerts, s.Name)
		}
		if down {
			reason = fmt.Sprintf("dependency %s: %s is down", d.Name, a.Node)
		}
		// An event or a measured value shows that the node was up, so it need not wait.
		if down || a.Source == FromMonitor && len(a.Exceeded) == 0 {
			wait = max(wait, d.wait())
		}
	}
	return reason, wait
}

func (p *policy) depends(node string, d *Dependency) bool {
	return p.within(node, d.On) && !p.within(node, d.Parents)
}

// downParents returns the parents of a dependency if all of them are down.
func (p *policy) downParents(d *Dependency) (parents []futago.FacilityID) {
	for _, facility := range d.Parents {
		for _, parent := range p.Nodes.Nodes(facility) {
			down := false
			for s := range p.critical[string(parent)] {
				down = down || matchesName(d.Alerts, s.Name) && (len(d.Alerts) > 0 || s.Source == FromMonitor)
			}
			if !down {
				return nil
			}
			parents = append(parents, parent)
		}
	}
	return parents
}

// leadsTo finds cycles, in which every node would otherwise withhold the next one's alerts.
func (p *policy) leadsTo(node string, parents []futago.FacilityID, seen map[futago.FacilityID]bool) bool {
	for _, parent := range parents {
		if string(parent) == node {
			return true
		}
		if seen[parent] {
			continue
		}
		seen[parent] = true
		for i := range p.Dependencies {
			if d := &p.Dependencies[i]; p.depends(string(parent), d) && p.leadsTo(node, p.downParents(d), seen) {
				return true
			}
		}
	}
	return false
}

// route returns a route by name. A removed one still delivers the recoveries that it owes.
func (p *policy) route(name string) *Route {
	if i := slices.IndexFunc(p.Routes, func(r Route) bool { return r.Name == name }); i >= 0 {
		return &p.Routes[i]
	}
	return &Route{Name: name, GroupWait: new(futago.Duration)}
}
