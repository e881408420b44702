package kinds

import (
	"context"
	"slices"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/limits"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
)

const groupStates record.Class[futago.GroupState] = "group state"

// Groups declares failover groups. Jobs name their virtual services as GROUP or GROUP/RESOURCE.
var Groups = resource.Declare(resource.Declaration[futago.Group]{
	Info:     resource.Info{Name: "group", Plural: "groups", Class: "group", Write: futago.RoleAdmin, Limit: limits.Groups, Alias: "virtual service", OwnRoutes: true},
	Validate: (*futago.Group).Validate,
	Parts: func(g *futago.Group) (names []string) {
		for _, r := range g.Resources {
			if r.VirtualService != nil {
				names = append(names, g.Name, g.Name+"/"+r.Name)
			}
		}
		return names
	},
	References: func(g *futago.Group) []resource.Ref {
		refs := resource.Members(resource.Ref{Field: "apart", Class: "group", Code: futago.CodeConflict}, &g.Apart)
		for _, r := range g.Resources {
			if v := r.VirtualService; v != nil {
				refs = append(refs, resource.Ref{Field: "resource " + r.Name + ": scope", Class: resource.ClassFacility, Name: string(v.Scope), Optional: true})
			}
		}
		for _, m := range g.Monitors {
			for i := 0; m.GuestProbe != nil && i < len(m.GuestProbe.Guests); i++ {
				refs = append(refs, resource.Ref{Field: "monitor " + m.Name + ": guests", Class: resource.ClassFacility, Name: m.GuestProbe.Guests[i], Optional: true})
			}
		}
		return refs
	},
	Check: checkGroup,
})

// checkGroup anticipates what apply refuses, so that a dry run reports it too.
func checkGroup(ctx context.Context, r record.Reader, old, next *futago.Group) error {
	if err := checkRevision(old, next, func(g *futago.Group) uint64 { return g.Revision }); err != nil || old == nil {
		return err
	}
	switch s, _, err := groupStates.Get(ctx, r, old.Name); {
	case err != nil || s.Host == "":
		return err
	case next == nil:
		return futago.Errorf(futago.CodeConflict, "group %q runs on host %s", old.Name, s.Host).WithAction("stop it first (futago groups stop %s)", old.Name)
	case !slices.Contains(next.HostList(), s.Host):
		return futago.Errorf(futago.CodeConflict, "it runs on host %s, which its new definition leaves out", s.Host).
			WithAction("move it or stop it first (futago groups move %s)", old.Name)
	}
	return nil
}
