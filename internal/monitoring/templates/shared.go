package templates

import (
	"slices"
	"strings"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/inputfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/text/human"
)

// A template's monitor on a scope is shared: it holds the values and pauses of the scope's nodes.

// memberOf returns the template and the member that a stored monitor comes from, or nil.
func (s Survey) memberOf(name string, on futago.FacilityID) (*planner, *Member) {
	for _, p := range s.every() {
		for member, stored := range p.installed[on] {
			if stored.Name != name {
				continue
			}
			base := p.baseOf(stored)
			if i := base.member(member); i >= 0 {
				return p, &base.Monitors[i]
			}
			unknown := &Member{Monitor: *stored}
			unknown.Name = member
			return p, unknown
		}
	}
	return nil, nil
}

// inherit gives the new version of a shared monitor what the stored one records for the nodes that
// it does not name, and returns those nodes. An empty list of uses names all nodes, and an empty entry names one.
func (s Survey) inherit(next *monitoring.Monitor) (kept []futago.FacilityID) {
	p, member := s.memberOf(next.Name, next.On)
	if p == nil {
		return nil
	}
	stored, members := p.installed[next.On][member.Name], p.Index.Nodes(next.On)
	takesItsName := next.From != nil && next.From.Owner() == "" && next.Type().Name != stored.Type().Name
	if takesItsName {
		return nil
	}
	isMember := func(node futago.FacilityID) bool {
		_, found := slices.BinarySearch(members, node)
		return found
	}
	clearsAll := next.Uses != nil && len(next.Uses) == 0
	for _, use := range stored.Uses {
		named := clearsAll || slices.ContainsFunc(next.Uses, func(u monitoring.NodeUse) bool { return u.Node == use.Node })
		if !named && isMember(use.Node) {
			next.Uses = append(slices.Clip(next.Uses), use)
			kept = append(kept, use.Node)
		}
	}
	if len(kept) > 0 {
		sortUses(next.Uses)
	}
	p.inheritExemptions(member, next)
	return kept
}

// inheritExemptions keeps the shared monitor from also checking the nodes that have copies.
func (p *planner) inheritExemptions(member *Member, next *monitoring.Monitor) {
	if next.On != p.shared() {
		return
	}
	for _, o := range p.installed[next.On][member.Name].Overrides {
		replacedByCopies := exempts(o.On)(o) && p.lists(o.On) && p.installed[o.On] != nil
		named := slices.ContainsFunc(next.Overrides, func(n monitoring.Override) bool { return n.On == o.On && n.Key == "" })
		if replacedByCopies && !named {
			next.Overrides = append(slices.Clip(next.Overrides), o)
		}
	}
}

func sortUses(uses []monitoring.NodeUse) {
	slices.SortStableFunc(uses, func(a, b monitoring.NodeUse) int { return strings.Compare(string(a.Node), string(b.Node)) })
}

// withoutEmptyUses returns the uses that record something, or nil.
func withoutEmptyUses(uses []monitoring.NodeUse) (kept []monitoring.NodeUse) {
	for _, u := range uses {
		if u.Paused || u.HasSettings() {
			kept = append(kept, u)
		}
	}
	return kept
}

// NameClearedUses adds an empty entry for each use that the plan removes, for a client that stores
// the plan's monitors itself.
func (p *Plan) NameClearedUses() {
	for i := range p.Monitors {
		m := &p.Monitors[i]
		for _, use := range p.Bases[m.Name].Uses {
			if !slices.ContainsFunc(m.Uses, func(u monitoring.NodeUse) bool { return u.Node == use.Node }) {
				m.Uses = append(slices.Clip(m.Uses), monitoring.NodeUse{Node: use.Node})
			}
		}
	}
}

// Revise prepares the new version of any monitor, and returns warnings. Unless it is whole, a shared
// monitor keeps what it records for the nodes that the new version does not name.
func (s Survey) Revise(next *monitoring.Monitor, whole bool) (list []string) {
	var kept []futago.FacilityID
	if !whole {
		kept = s.inherit(next)
	}
	next.Uses = withoutEmptyUses(next.Uses)
	p, member := s.memberOf(next.Name, next.On)
	if p != nil && p.isScope(string(next.On)) && retargeted(member, next) {
		list = append(list, fact.Text(inputfact.FixedTarget.New(next.Name, next.On)))
	}
	if len(kept) > 0 {
		list = append(list, fact.Text(inputfact.UsesKept.New(next.Name, human.Few(kept))))
	}
	return list
}

// warnOfFixedTarget warns if a shared monitor would report another host's health for a node.
func (p *planner) warnOfFixedTarget(member *Member, m *monitoring.Monitor, node futago.FacilityID) {
	if m.On == node || !retargeted(member, m) {
		return
	}
	_, ownHost := m.UseOf(node).Values[hostPath(m)]
	text := fact.Text(inputfact.FixedTarget.New(m.Name, m.On))
	if !ownHost && !slices.Contains(p.Warnings, text) {
		p.Warnings = append(p.Warnings, text)
	}
}

// retargeted reports whether a monitor checks one address, although its template checks each node's.
func retargeted(member *Member, m *monitoring.Monitor) bool {
	return !m.Type().OnAgent && checksOneAddress(m) && !checksOneAddress(&member.Monitor)
}

func checksOneAddress(m *monitoring.Monitor) bool {
	host := m.Field(hostPath(m))
	fixedHost := host != "" && !strings.Contains(host, "{{")
	return fixedHost || monitoring.Monitors.FixedTarget(m)
}

func hostPath(m *monitoring.Monitor) string { return m.Type().Name + ".host" }
