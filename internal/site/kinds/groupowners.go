package kinds

import (
	"context"
	"fmt"
	"slices"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/groupfact"
	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
)

// PrunedGroup is the class of an assumed target that names a group which the client removes after this change.
const PrunedGroup = "pruned-group"

// PrunedTrigger is [PrunedGroup] for a trigger.
const PrunedTrigger = "pruned-trigger"

// checkOwners refuses a change after which a disk, unit or address has a new second owner, or runs on both hosts.
// It warns of what the changed groups may share.
func checkOwners(ctx context.Context, c resource.Catalog, before, after []futago.Group, changed int) (warnings []string, _ error) {
	hosts := map[string]futago.MemberID{}
	states, err := groupStates.Scan(ctx, c.Reader, record.Range{})
	if err != nil {
		return nil, err
	}
	for _, s := range states {
		hosts[s.Group] = s.Host
	}
	goes := func(g futago.Group) bool {
		isPruned := c.Request.Assumes(resource.Target{Class: PrunedGroup, Name: g.Name})
		return isPruned && hosts[g.Name] == ""
	}
	after = slices.Concat(after[:changed], slices.DeleteFunc(after[changed:], goes))
	had := map[string][]groupdef.Thing{}
	for i := range before {
		had[before[i].Name] = groupdef.Things(&before[i])
	}
	stored := map[groupdef.Duplicate]bool{}
	for _, d := range groupdef.Duplicates(before) {
		stored[d] = true
	}
	for _, d := range groupdef.Duplicates(after) {
		if stored[d] {
			continue
		}
		newcomer, owner := d.Other, d.Group
		if slices.Contains(had[newcomer], d.Thing) {
			newcomer, owner = owner, newcomer
		}
		return nil, groupfact.SecondOwner.Error(futago.CodeConflict, newcomer, owner, d.Thing.Fact())
	}
	return sharingWarnings(after, changed), checkHandovers(before, after[:changed], had, hosts)
}

// checkHandovers refuses to pass a disk or unit between groups that run on different hosts. Each host follows
// the change by itself, so one could start it before the other has stopped it.
func checkHandovers(before, changed []futago.Group, had map[string][]groupdef.Thing, hosts map[string]futago.MemberID) error {
	for i := range changed {
		taker := &changed[i]
		for _, t := range groupdef.Things(taker) {
			if hosts[taker.Name] == "" || t.IsAddress() || slices.Contains(had[taker.Name], t) {
				continue
			}
			for j := range before {
				giver := &before[j]
				elsewhere := hosts[giver.Name] != "" && hosts[giver.Name] != hosts[taker.Name]
				// Whatever may be duplicated may also be passed on.
				d := groupdef.Duplicate{Group: min(giver.Name, taker.Name), Other: max(giver.Name, taker.Name), Thing: t}
				if elsewhere && slices.Contains(groupdef.Duplicates([]futago.Group{*giver, *taker}), d) {
					return groupfact.OwnerElsewhere.Error(futago.CodeConflict, taker.Name, giver.Name, hosts[giver.Name], t.Fact())
				}
			}
		}
	}
	return nil
}

// sharingWarnings names, for each of the first groups, a resource that another group controls too.
func sharingWarnings(all []futago.Group, first int) (warnings []string) {
	duplicates := groupdef.Duplicates(all)
	for i := range first {
		warning := sharing(&all[i], all, duplicates)
		if warning != "" {
			warnings = append(warnings, fmt.Sprintf("group %q: %s", all[i].Name, warning))
		}
	}
	return warnings
}

func sharing(g *futago.Group, all []futago.Group, duplicates []groupdef.Duplicate) string {
	for _, d := range duplicates {
		if d.Group == g.Name || d.Other == g.Name {
			return fact.Text(groupfact.TwoOwners.New(d.Group, d.Other, d.Thing.Fact()))
		}
	}
	for i := range all {
		name := groupdef.Shared(g, &all[i])
		if name != "" && all[i].Name != g.Name {
			return fmt.Sprintf("group %s controls the same thing as resource %s, which can then run on both hosts at once", all[i].Name, name)
		}
	}
	return ""
}
