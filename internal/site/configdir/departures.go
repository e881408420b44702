package configdir

import (
	"context"
	"fmt"
	"net/url"
	"slices"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
)

// maxDepartures is for how many scopes that lose nodes a plan looks up the users.
const maxDepartures = 100

func changeOf(x *node.Index, r futago.Repository) futago.RepositoryChange {
	c := futago.RepositoryChange{Nodes: slices.Clone(r.Nodes), Scopes: r.Scopes}
	for i := range c.Nodes {
		old, _ := x.Node(c.Nodes[i].ID)
		c.Nodes[i].Platform = node.PlatformOf(&c.Nodes[i], &old)
	}
	return c
}

// addFacilityChanges writes nodes and scopes before all other objects, except that a node
// leaves a scope only after them. Otherwise a monitor or rule that moves to the node's new
// scope would not cover it in between.
func (p *Plan) addFacilityChanges(x *node.Index, changed futago.Repository) (err error) {
	first, last := holdDepartures(x, changed)
	if p.writes, err = p.facilityWrites(first); err != nil {
		return err
	}
	p.facilityRemovals, err = p.facilityWrites(last)
	p.heldSteps = len(p.facilityRemovals)
	return err
}

// holdDepartures splits a change. After the first part, each scope lists the nodes that it loses.
func holdDepartures(x *node.Index, changed futago.Repository) (first, last futago.Repository) {
	first, place := changed, map[futago.FacilityID]int{}
	first.Scopes = slices.Clone(changed.Scopes)
	for i, s := range first.Scopes {
		place[s.ID] = i
	}
	for _, d := range kinds.Departures(x, changeOf(x, changed)) {
		if node.BuiltIn(d.Scope) {
			continue
		}
		i, found := place[d.Scope]
		if stored, _ := x.Scope(d.Scope); !found {
			i, first.Scopes = len(first.Scopes), append(first.Scopes, stored)
		}
		last.Scopes = append(last.Scopes, first.Scopes[i])
		first.Scopes[i].Nodes = slices.Concat(first.Scopes[i].Nodes, d.Nodes)
	}
	return first, last
}

// warnOfDepartures warns of the nodes that leave a scope which something continues to use.
func (p *Plan) warnOfDepartures(ctx context.Context) error {
	for i, d := range p.departures {
		if i == maxDepartures {
			p.client.Warn(fmt.Sprintf("nodes leave %d more scopes, which may be in use", len(p.departures)-i))
			break
		}
		var users []resource.Link
		err := p.client.Get(ctx, resource.ReferencesPath, url.Values{"to": {kinds.Scopes.Plural + "/" + string(d.Scope)}}, &users)
		if err != nil && futago.CodeOf(err) != futago.CodeNotFound {
			return err
		}
		users = slices.DeleteFunc(resource.AppliedToMembers(users), p.ends)
		if len(users) > 0 {
			p.client.Warn(d.Describe(users))
		}
	}
	return nil
}

// ends reports whether the plan removes a stored reference, with its object or from it.
func (p *Plan) ends(l resource.Link) bool {
	for k, objects := range p.differing {
		for _, o := range objects {
			if k.Describe().Name == l.Kind && o.name == l.Object {
				return !slices.ContainsFunc(o.refs, func(r resource.Ref) bool { return r.Target() == l.To })
			}
		}
	}
	return slices.ContainsFunc(p.removals, func(r removal) bool { return r.is(l) })
}
