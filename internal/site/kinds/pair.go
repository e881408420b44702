package kinds

import (
	"cmp"
	"context"
	"fmt"

	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/limits"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
)

// Pairs declares the pairs of nodes that run failover groups. Groups run as root there, so only admins define them.
var Pairs = resource.Declare(resource.Declaration[groupdef.Pair]{
	Name: "pair", Plural: "pairs", Class: groupdef.PairClass, Write: futago.RoleAdmin, Limit: limits.Pairs,
	Doc:         "Two Linux nodes that run failover groups, with the managers as their tie-breaker. Each must opt in with futago groups enable.",
	Example:     "name: files\nnodes: [fs1, fs2]",
	Validate:    (*groupdef.Pair).Validate,
	ValidateAll: disjointPairs,
	References: func(p *groupdef.Pair) (refs []resource.Ref) {
		for _, n := range p.Nodes {
			refs = append(refs, resource.Ref{Field: "nodes", Class: resource.ClassFacility, Name: string(n)})
		}
		return refs
	},
	Check: func(ctx context.Context, r record.Reader, old, next *groupdef.Pair) error {
		return cmp.Or(checkPairNodes(ctx, r, next), checkPairGroups(ctx, r, old, next))
	},
	Columns: []string{"nodes", "description"},
	Row: func(p *groupdef.Pair) []string {
		hosts := p.Hosts()
		return []string{string(hosts[0] + " " + hosts[1]), p.Description}
	},
})

func disjointPairs(all []groupdef.Pair) error {
	taken := map[futago.FacilityID]bool{}
	for _, p := range all {
		for _, n := range p.Nodes {
			if taken[n] {
				return fmt.Errorf("node %s already belongs to pair %q", n, p.Name)
			}
			taken[n] = true
		}
	}
	return nil
}

// checkPairNodes refuses what cannot be a host. The references report a node that does not exist.
func checkPairNodes(ctx context.Context, r record.Reader, p *groupdef.Pair) error {
	if p == nil {
		return nil
	}
	for _, id := range p.Nodes {
		n, isNode, nodeErr := Nodes.Records().Get(ctx, r, string(id))
		_, isScope, scopeErr := Scopes.Records().Get(ctx, r, string(id))
		if err := cmp.Or(nodeErr, scopeErr); err != nil {
			return err
		}
		otherPlatform := isNode && n.Platform != futago.PlatformLinux
		switch {
		case isScope || node.BuiltIn(id) || otherPlatform:
			return futago.Errorf(futago.CodeInvalid, "nodes: %s is not a Linux node", id)
		case isNode && len(n.Addresses)+len(n.HostNames) == 0:
			return futago.Errorf(futago.CodeInvalid, "nodes: %s has no address at which the other node could reach it", id).
				WithAction("add one with futago node edit %s", id)
		}
	}
	return nil
}

// checkPairGroups anticipates what apply refuses, so that a dry run reports it too.
func checkPairGroups(ctx context.Context, r record.Reader, old, next *groupdef.Pair) error {
	next = cmp.Or(next, &groupdef.Pair{})
	if old == nil || len(old.Without(*next)) == 0 {
		return nil
	}
	var leaving []futago.GroupHostState
	for _, h := range old.Without(*next) {
		state, _, err := groupHosts.Get(ctx, r, string(h))
		if err != nil {
			return err
		}
		leaving = append(leaving, state)
	}
	all, err := storedGroups.Scan(ctx, r, record.Range{})
	for i := range all {
		if all[i].Pair != old.Name {
			continue
		}
		s, _, err := groupStates.Get(ctx, r, all[i].Name)
		if err != nil {
			return err
		}
		refusal := groupdef.RefusePairChange(*old, *next, &all[i], s, leaving)
		if refusal != nil {
			return refusal
		}
	}
	return err
}

// checkGroupHosts refuses a host that is not in the group's pair.
func checkGroupHosts(ctx context.Context, r record.Reader, g *futago.Group) error {
	if g == nil || g.Pair == "" {
		return nil
	}
	pair, found, err := Pairs.Records().Get(ctx, r, g.Pair)
	for _, h := range g.Hosts {
		if found && !pair.Has(h) {
			return futago.Errorf(futago.CodeInvalid, "hosts: node %s is not in pair %q", h, g.Pair)
		}
	}
	return err
}
