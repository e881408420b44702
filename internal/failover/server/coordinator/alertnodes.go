package coordinator

import (
	"slices"
	"strings"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/futago"
)

// pairDirectory tells the alerts where groups and hosts belong. It returns the zero pair for the managers' hosts.
type pairDirectory interface {
	pairOfGroup(name string) groupdef.Pair
	pairOfHost(h futago.MemberID) groupdef.Pair
	// managerInMaintenance is for the managers' hosts, which are no nodes whose alerts could be withheld.
	managerInMaintenance(h futago.MemberID) bool
}

// noPairs is a site that has only the managers' hosts.
type noPairs struct{}

func (noPairs) pairOfGroup(string) groupdef.Pair          { return groupdef.Pair{} }
func (noPairs) pairOfHost(futago.MemberID) groupdef.Pair  { return groupdef.Pair{} }
func (noPairs) managerInMaintenance(futago.MemberID) bool { return false }

func (c *Coordinator) pairOfGroup(name string) groupdef.Pair {
	return c.findPair(func(p *pair) bool {
		return slices.ContainsFunc(p.world.States, func(s futago.GroupState) bool { return s.Group == name })
	})
}

func (c *Coordinator) pairOfHost(h futago.MemberID) groupdef.Pair {
	return c.findPair(func(p *pair) bool { return p.Has(h) })
}

func (c *Coordinator) findPair(is func(*pair) bool) groupdef.Pair {
	c.mu.Lock()
	defer c.mu.Unlock()
	i := slices.IndexFunc(c.pairs, is)
	if i < 0 {
		return groupdef.Pair{}
	}
	return c.pairs[i].Pair
}

func (c *Coordinator) managerInMaintenance(h futago.MemberID) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return !c.managers.conditions.of[h].Maintenance.IsZero()
}

// aboutGroup is for an alert that reaches the routes of both nodes, and that the silence of one does not hide.
func (w *watch) aboutGroup(name string) alert.Affected { return w.aboutHostOfGroup(name, "") }

// aboutHostOfGroup is for an alert that reaches the routes of both nodes, and that one node's silences and maintenance cover.
func (w *watch) aboutHostOfGroup(name string, h futago.MemberID) alert.Affected {
	p := w.pairs.pairOfGroup(name)
	if p.OfManagers() {
		return alert.Affected{}
	}
	return alert.Affected{Pair: p.Name, Nodes: p.Nodes, Host: futago.FacilityID(h)}
}

func (w *watch) aboutStandby(g *futago.GroupStatus) alert.Affected {
	return w.aboutHostOfGroup(g.Name, groupdef.PairOf(g).Other(g.State.Host))
}

// aboutHost is for an alert that belongs to one node.
func (w *watch) aboutHost(h futago.MemberID) alert.Affected {
	p, node := w.pairs.pairOfHost(h), futago.FacilityID(h)
	if p.OfManagers() {
		return alert.Affected{}
	}
	return alert.Affected{Pair: p.Name, Nodes: []futago.FacilityID{node}, Host: node}
}

// aboutOccurrence is for an alert that an event raises. Its key is a host, or begins with a group.
func (w *watch) aboutOccurrence(s alert.Subject) alert.Affected {
	if s.Name == hostReset {
		return w.aboutHost(futago.MemberID(s.Key))
	}
	group, _, _ := strings.Cut(s.Key, "/")
	return w.aboutGroup(group)
}
