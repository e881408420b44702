package groupdef

import (
	"maps"
	"slices"

	"github.com/futago/futago/internal/futago"
)

// Shared returns a resource of a group that controls the same thing as one of another group, or "".
func Shared(g, other *futago.Group) string {
	for _, r := range g.Resources {
		onOtherHosts := g.Pair != other.Pair && r.Address == nil
		if !onOtherHosts && slices.ContainsFunc(other.Resources, func(o futago.GroupResource) bool { return sameThing(r, o) }) {
			return r.Name
		}
	}
	return ""
}

func sameThing(a, b futago.GroupResource) bool {
	switch {
	case a.Mount != nil && b.Mount != nil:
		return a.Mount.Device == b.Mount.Device && (a.Mount.Path == b.Mount.Path || a.Mount.Type != "tmpfs")
	case a.Unit != nil && b.Unit != nil:
		return unitName(a.Unit.Unit) == unitName(b.Unit.Unit)
	case a.Address != nil && b.Address != nil:
		return a.Address.Address.Addr() == b.Address.Address.Addr()
	case a.OCF != nil && b.OCF != nil:
		return withoutClass(a.OCF.Agent) == withoutClass(b.OCF.Agent) && len(a.OCF.Params) > 0 && maps.Equal(a.OCF.Params, b.OCF.Params)
	}
	b.Name = a.Name
	return a.Exec == nil && Same(a, b) // a script is told its group
}
