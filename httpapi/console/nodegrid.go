package console

import (
	"cmp"
	"slices"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/node"
)

// Limits of the overview's grid.
const (
	maxGridCells  = 1000
	maxGridGroups = 12
	maxGridScopes = 16
)

// nodeGrid has each node in exactly one group.
type nodeGrid struct {
	Counts stateCounts
	Groups []gridGroup
	// Scopes have unhandled alerts, but no group.
	Scopes []gridGroup
	// Condensed says that there are too many nodes for cells, so each group is a bar.
	Condensed bool
}

// gridGroup is a scope or, without an ID, the remaining nodes.
type gridGroup struct {
	ID             futago.FacilityID
	Name           string
	Counts, Alerts stateCounts
	Cells          []gridCell
}

type gridCell struct {
	Node  futago.FacilityID
	State alert.Priority
	// Handled says that it has alerts, and that all of them are.
	Handled bool
}

// gridScopes returns the top-level scopes, those that most likely describe the site first:
// with scopes below them, with a name, and with more nodes.
func gridScopes(x *node.Index) []*scopeRow {
	top, _ := scopesOf(x, "")
	slices.SortStableFunc(top, func(a, b *scopeRow) int {
		return cmp.Or(min(len(b.Scopes), 1)-min(len(a.Scopes), 1), min(len(b.Name), 1)-min(len(a.Name), 1), b.Count-a.Count)
	})
	return top
}

func newNodeGrid(x *node.Index, open alertList) nodeGrid {
	handled := map[string]bool{}
	for _, a := range open.rows {
		others, seen := handled[a.Node]
		handled[a.Node] = a.Handled() && (others || !seen)
	}
	all := x.Nodes(futago.ScopeAll)
	g := nodeGrid{Counts: stateCounts{}, Condensed: len(all) > maxGridCells}
	alerts, placed := alertsByScope(x, open.unhandled()), make(map[futago.FacilityID]bool, len(all))
	isPlaced := func(id futago.FacilityID) bool { return placed[id] }
	add := func(s futago.Scope, nodes []futago.FacilityID) {
		group := gridGroup{ID: s.ID, Name: s.Name, Counts: stateCounts{}, Alerts: alerts[s.ID]}
		if !g.Condensed {
			nodes = byName(nodes, func(id futago.FacilityID) futago.FacilityID { return id })
		}
		for _, id := range nodes {
			state := cmp.Or(open.status[id], alert.Unknown)
			group.Counts[state]++
			g.Counts[state]++
			placed[id] = true
			if !g.Condensed {
				group.Cells = append(group.Cells, gridCell{id, state, handled[string(id)]})
			}
		}
		g.Groups = append(g.Groups, group)
		delete(alerts, s.ID)
	}
	for _, s := range gridScopes(x) {
		if nodes := x.Nodes(s.ID); len(nodes) > 0 && len(g.Groups) < maxGridGroups && !slices.ContainsFunc(nodes, isPlaced) {
			add(s.Scope, nodes)
		}
	}
	if rest := slices.DeleteFunc(slices.Clone(all), isPlaced); len(rest) > 0 {
		add(futago.Scope{}, rest)
	}
	for id, counts := range alerts {
		g.Scopes = append(g.Scopes, gridGroup{ID: id, Alerts: counts})
	}
	slices.SortFunc(g.Scopes, func(a, b gridGroup) int {
		return cmp.Or(b.Alerts.Worst().Rank()-a.Alerts.Worst().Rank(), b.Alerts.Total()-a.Alerts.Total(), cmp.Compare(a.ID, b.ID))
	})
	g.Scopes = g.Scopes[:min(len(g.Scopes), maxGridScopes)]
	return g
}

func alertsByScope(x *node.Index, rows []*alertRow) map[futago.FacilityID]stateCounts {
	counts := map[futago.FacilityID]stateCounts{}
	for _, a := range rows {
		for _, scope := range x.ScopesOf(futago.FacilityID(a.Node)) {
			if node.BuiltIn(scope) {
				continue
			}
			if counts[scope] == nil {
				counts[scope] = stateCounts{}
			}
			counts[scope][a.Priority]++
		}
	}
	return counts
}
