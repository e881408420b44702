package templates

import (
	"slices"

	"github.com/futago/futago/internal/fact/inputfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
)

// A use of a template checks one service of one node. The first use has no name. Each further one has
// a name, which its copies of the monitors record in their origin. It has no part in the scope or in the node's list.

// maxUseName leaves room for the monitor and the node in the names of a use's objects.
const maxUseName = 32

// Named returns the template for planning the uses with a name. An empty name selects the first uses.
func (a *Available) Named(use string) *Available {
	if a.use == use {
		return a
	}
	named := *a
	named.use = use
	return &named
}

// namedUses returns the template for each name that its monitors record, sorted.
func (a *Available) namedUses(monitors []monitoring.Monitor) (list []*Available) {
	var names []string
	for i := range monitors {
		if from := monitors[i].From; from.Owner() == a.Name && from.Use != "" {
			names = append(names, from.Use)
		}
	}
	slices.Sort(names)
	for _, name := range slices.Compact(names) {
		list = append(list, a.Named(name))
	}
	return list
}

// everyUse is [Available.namedUses] after the template for the first uses.
func (a *Available) everyUse(monitors []monitoring.Monitor) []*Available {
	return append([]*Available{a}, a.namedUses(monitors)...)
}

// suffixOn returns what follows a member's or driver's name in the names of the objects for a node or scope.
func (a *Available) suffixOn(on futago.FacilityID) futago.FacilityID {
	if a.use == "" {
		return on
	}
	return on + "-" + futago.FacilityID(a.use)
}

// Label names a use of a template in a message.
func Label(template, use string) string {
	if use == "" {
		return template
	}
	return template + " (" + use + ")"
}

// checkUse refuses a name that is invalid, or that cannot stand for a service of each target.
func (p *planner) checkUse(targets []string) error {
	switch {
	case p.use == "":
		return nil
	case !futago.FacilityID(p.use).Valid() || len(p.use) > maxUseName:
		return inputfact.UseNameInvalid.Error(futago.CodeInvalid, p.use, maxUseName)
	case slices.ContainsFunc(targets, p.isScope):
		return inputfact.UseNeedsNode.Error(futago.CodeInvalid)
	case len(p.variables()) > 0:
		return inputfact.UseHasVariable.Error(futago.CodeInvalid, p.Name, p.variables()[0])
	}
	return nil
}
