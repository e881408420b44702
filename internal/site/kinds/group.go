package kinds

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/failover/mirror"
	"github.com/futago/futago/internal/failover/ocf"
	"github.com/futago/futago/internal/failover/unitgraph"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/limits"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
)

const (
	storedGroups record.Class[futago.Group]          = "group"
	groupStates  record.Class[futago.GroupState]     = "group state"
	groupHosts   record.Class[futago.GroupHostState] = "group host"
)

// Groups declares failover groups. Jobs name their virtual services as GROUP or GROUP/RESOURCE.
var Groups = resource.Declare(resource.Declaration[futago.Group]{
	Name: "group", Plural: "groups", Class: "group", Write: futago.RoleAdmin, Limit: limits.Groups, Alias: "virtual service", OwnRoutes: true,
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
		refs = append(refs, resource.Ref{Field: "pair", Class: groupdef.PairClass, Name: g.Pair, Create: "futago pair set"})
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
	Check: func(ctx context.Context, r record.Reader, old, next *futago.Group) error {
		return cmp.Or(
			checkGroupHosts(ctx, r, next), checkGroup(ctx, r, old, next), checkAgents(ctx, old, next), checkUnits(ctx, old, next),
			checkMirror(ctx, r, next), checkMark(ctx, r, old, next),
		)
	},
	CheckAll: checkOwners,
	Disrupts: groupDisruption,
})

// groupDisruption names the running resources that a new definition interrupts.
func groupDisruption(ctx context.Context, r record.Reader, old, next *futago.Group) string {
	s, _, err := groupStates.Get(ctx, r, old.Name)
	restarted, stopped := groupdef.Interrupted(old, next)
	var effects []string
	if len(restarted) > 0 {
		effects = append(effects, "restarts "+strings.Join(restarted, ", "))
	}
	if len(stopped) > 0 {
		effects = append(effects, "stops "+strings.Join(stopped, ", "))
	}
	if err != nil || s.Host == "" || effects == nil { // checkGroup reports the error
		return ""
	}
	if s.DefinitionLost { // the host does not run the old definition
		return ""
	}
	text := "this change " + strings.Join(effects, " and ") + " on host " + string(s.Host)
	if s.Held {
		text += " once the group is released"
	}
	return text
}

// checkAgents compares new and changed OCF resources with the agents on this host. The nodes of a pair
// have their own, and report what they lack.
func checkAgents(ctx context.Context, old, next *futago.Group) error {
	if next == nil || next.Pair != "" {
		return nil
	}
	for _, r := range next.Resources {
		unchanged := old != nil && slices.ContainsFunc(old.Resources, func(o futago.GroupResource) bool { return groupdef.Same(o, r) })
		if r.OCF == nil || unchanged {
			continue
		}
		if _, err := ocf.Check(ctx, r.OCF.Agent, r.OCF.Params); err != nil {
			return fmt.Errorf("resource %q: %w", r.Name, err)
		}
	}
	return nil
}

// checkUnits refuses a new unit whose stop would leave its services running. If this host cannot
// tell, the groups' hosts report it as a finding.
func checkUnits(ctx context.Context, old, next *futago.Group) error {
	if next == nil || next.Pair != "" || !unitgraph.Booted() {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, unitsTimeout)
	defer cancel()
	for _, r := range next.Resources {
		unchanged := old != nil && slices.ContainsFunc(old.Resources, func(o futago.GroupResource) bool { return groupdef.Same(o, r) })
		if r.Unit == nil || unchanged {
			continue
		}
		family, unreadable := unitgraph.Read(ctx, unitgraph.Systemctl, r.Unit.Unit)
		if err := family.Uncontained(); err != nil && unreadable == nil {
			return fmt.Errorf("resource %q: %w", r.Name, err)
		}
	}
	return nil
}

// unitsTimeout bounds the questions to systemd about one definition.
const unitsTimeout = 2 * time.Second

// checkMirror refuses a DRBD resource that another group has, because each would keep its own record of it.
func checkMirror(ctx context.Context, r record.Reader, next *futago.Group) error {
	if next == nil || mirror.Of(next) == "" {
		return nil
	}
	all, err := storedGroups.Scan(ctx, r, record.Range{})
	for i := range all {
		if all[i].Name != next.Name && all[i].Pair == next.Pair && mirror.Of(&all[i]) == mirror.Of(next) {
			return futago.Errorf(futago.CodeConflict, "group %q already uses DRBD resource %s", all[i].Name, mirror.Of(next))
		}
	}
	return err
}

// checkMark refuses an edit that would delete the record of an outdated copy.
func checkMark(ctx context.Context, r record.Reader, old, next *futago.Group) error {
	if old == nil || next == nil {
		return nil
	}
	if old.Pair == next.Pair && mirror.Of(old) == mirror.Of(next) {
		return nil
	}
	s, _, err := groupStates.Get(ctx, r, old.Name)
	if err != nil || s.Mirror.Outdated == "" {
		return err
	}
	return futago.Errorf(futago.CodeConflict, "DRBD resource %s cannot leave the group while its copy on host %s is outdated", s.Mirror.Resource, s.Mirror.Outdated).
		WithAction("repair the mirror or remove the whole group")
}

// checkGroup anticipates what apply refuses, so that a dry run reports it too.
func checkGroup(ctx context.Context, r record.Reader, old, next *futago.Group) error {
	if err := checkRevision(old, next, func(g *futago.Group) uint64 { return g.Revision }); err != nil || old == nil {
		return err
	}
	switch s, _, err := groupStates.Get(ctx, r, old.Name); {
	case err != nil || s.Host == "":
		return err
	case next == nil, next.Pair != old.Pair:
		return futago.Errorf(futago.CodeConflict, "group %q runs on host %s", old.Name, s.Host).WithAction("stop it first (futago groups stop %s)", old.Name)
	case len(next.Hosts) > 0 && !slices.Contains(next.Hosts, s.Host):
		return futago.Errorf(futago.CodeConflict, "it runs on host %s, which its new definition leaves out", s.Host).
			WithAction("move it or stop it first (futago groups move %s)", old.Name)
	}
	return nil
}
