package timeline

import (
	"context"
	"maps"
	"slices"

	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/alert/eventrule"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
)

// A subject is what a recorded change is found by: the path of an object, a place, or everywhere.
// It only spares the reading of other changes. [builder.concerns] and [builder.affects] decide.
const everywhere = "*"

// PlaceSubject is the subject of the changes that name a node or scope.
func PlaceSubject(id futago.FacilityID) string { return "@" + string(id) }

func unitSubject(id string) string { return kinds.JobUnits.Plural + "/" + id }

// SubjectsOf returns all that a change can concern, for an [access.Index].
func SubjectsOf(c access.Change) []string {
	subjects := []string{c.Object}
	places, isEverywhere := reachOf(c)
	switch k, _ := KindOf(c); k {
	case kinds.Scopes: // for the nodes that have left it
		s := sidesOf(c)
		for _, id := range slices.Concat(listedNodes(s.before["nodes"]), listedNodes(s.after["nodes"])) {
			places = append(places, futago.FacilityID(id))
		}
	case kinds.Triggers:
		subjects = append(subjects, unitSubject(unitOf(c.Before)), unitSubject(unitOf(c.After)))
	}
	if isEverywhere {
		subjects = append(subjects, everywhere)
	}
	for _, id := range places {
		subjects = append(subjects, PlaceSubject(id))
	}
	slices.Sort(subjects)
	return slices.Compact(subjects)
}

// reach returns the timeline's nodes with the scopes that they are in or have left, or nil if it is about all.
func (b *builder) reach() []futago.FacilityID {
	if b.members == nil {
		return nil
	}
	places := map[futago.FacilityID]bool{b.on: true}
	nodes := slices.Collect(maps.Keys(b.members))
	if b.related != nil {
		nodes = slices.Concat(nodes, b.related.nodes, b.related.parents)
	}
	for _, node := range nodes {
		for _, place := range b.Nodes.Places(node) {
			places[place] = true
		}
	}
	for scope := range b.former {
		places[scope] = true
	}
	return slices.Collect(maps.Keys(places))
}

// readUnits finds the job units that run on the timeline's nodes.
func (b *builder) readUnits(ctx context.Context) error {
	if b.members == nil || b.Units == nil {
		return nil
	}
	heads, err := b.Units(ctx, resource.Referring(resource.ClassFacility, b.reach()...))
	b.units = map[string]bool{}
	for i := range heads {
		b.units[string(heads[i].ID)] = true
	}
	return err
}

// subjects returns all by which the timeline's changes are found.
func (b *builder) subjects() []string {
	subjects := []string{everywhere}
	for _, place := range b.reach() {
		subjects = append(subjects, PlaceSubject(place))
	}
	for unit := range b.units {
		subjects = append(subjects, unitSubject(unit))
	}
	if a := b.focus; a != nil {
		subjects = append(subjects, monitoring.Monitors.Plural+"/"+a.Name, eventrule.Rules.Plural+"/"+a.Name)
		for _, unit := range append(slices.Clone(a.Affects.Units), futago.JobID(a.Unit)) {
			if unit != "" {
				subjects = append(subjects, unitSubject(string(unit)))
			}
		}
	}
	return subjects
}

// readAudit returns a page of the changes that can concern the timeline. If those show that a node has left
// a scope, it reads the page again, with the changes of that scope.
func (b *builder) readAudit(ctx context.Context, q access.Query) (access.Page, error) {
	if b.members == nil {
		return b.Audit(ctx, q)
	}
	for subjects := b.subjects(); ; {
		q.About = subjects
		page, err := b.Audit(ctx, q)
		known := len(subjects)
		for _, request := range page.Entries {
			for _, c := range request.Changes {
				for _, id := range b.scopesLeft(c) {
					subjects = b.withScope(subjects, id)
				}
			}
		}
		if err != nil || len(subjects) == known {
			return page, err
		}
	}
}

// withScope adds a scope and those above it.
func (b *builder) withScope(subjects []string, id futago.FacilityID) []string {
	for id != "" && !slices.Contains(subjects, PlaceSubject(id)) {
		subjects = append(subjects, PlaceSubject(id))
		scope, _ := b.Nodes.Scope(id)
		id = scope.Parent
	}
	return subjects
}
