package timeline

import (
	"context"
	"slices"
	"time"

	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/site/kinds"
)

// readLaterDepartures finds the scopes that the timeline's nodes have left since the end of its period.
func (b *builder) readLaterDepartures(ctx context.Context, q access.Query) error {
	if b.members == nil || b.To.After(b.Now) {
		return nil
	}
	q.From, q.To, q.Limit = b.To, time.Time{}, futago.MaxPage
	return b.pages(func() (bool, error) {
		page, err := b.readAudit(ctx, q)
		for _, request := range page.Entries {
			for _, c := range request.Changes {
				b.noteDepartures(c, request.At)
			}
		}
		q.Before = page.Next
		return page.Next != 0, err
	}, Change, Silence)
}

// noteDepartures remembers the scopes from which a change has taken one of the timeline's nodes, and
// the scopes above them. It must get the newest change first.
func (b *builder) noteDepartures(c access.Change, at time.Time) {
	for _, id := range b.scopesLeft(c) {
		for id != "" && b.former[id].IsZero() {
			b.former[id] = at
			scope, _ := b.Nodes.Scope(id)
			id = scope.Parent
		}
	}
}

// scopesLeft reads the change of a scope or of a node, because either may record a departure.
func (b *builder) scopesLeft(c access.Change) (scopes []futago.FacilityID) {
	k, name := KindOf(c)
	ofMember := k == kinds.Nodes && b.members[futago.FacilityID(name)]
	if b.members == nil || !ofMember && k != kinds.Scopes {
		return nil
	}
	c, shown := b.Shown(c)
	switch {
	case !shown:
		return nil
	case ofMember:
		return dropped(c, "scopes")
	case slices.ContainsFunc(dropped(c, "nodes"), func(id futago.FacilityID) bool { return b.members[id] }):
		return []futago.FacilityID{futago.FacilityID(name)}
	}
	return nil
}

// dropped returns the IDs that a change has taken from a list.
func dropped(c access.Change, field string) (ids []futago.FacilityID) {
	s, stayed := sidesOf(c), map[string]bool{}
	for _, id := range listedNodes(s.after[field]) {
		stayed[id] = true
	}
	for _, id := range listedNodes(s.before[field]) {
		if !stayed[id] {
			ids = append(ids, futago.FacilityID(id))
		}
	}
	return ids
}
