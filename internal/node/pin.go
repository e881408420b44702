package node

import (
	"slices"
	"time"

	"github.com/futago/futago/internal/futago"
)

// Pin protects the scopes of templates from changes that do not name them: [Edit.Join] takes
// no node out of a pinned scope, and an import does not prune one.
func (e *Edit) Pin(pinned func(scope futago.FacilityID) bool) { e.pinned = pinned }

// Held returns the nodes that [Edit.Join] has left in a pinned scope.
func (e *Edit) Held() []futago.FacilityID { return e.held }

func (e *Edit) isPinned(scope futago.FacilityID) bool { return e.pinned != nil && e.pinned(scope) }

// withPinned adds the pinned scopes that list a node to its new scopes.
func (e *Edit) withPinned(node futago.FacilityID, scopes []futago.FacilityID) []futago.FacilityID {
	for _, id := range e.x.ListedIn(node) {
		if !slices.Contains(scopes, id) && e.isPinned(id) {
			scopes = append(slices.Clip(scopes), id)
			e.held = append(e.held, node)
		}
	}
	return scopes
}

// pinnedScopes returns the stored scopes that an import keeps with their members: the pinned ones
// that it would prune, and those without a list of members in a file whose nodes name their templates.
func (e *Edit) pinnedScopes(r futago.Repository, prune bool, stays map[futago.FacilityID]bool) (kept []futago.Scope) {
	namesTemplates := slices.ContainsFunc(r.Nodes, func(n futago.Node) bool { return n.Templates != nil })
	if !namesTemplates && !prune {
		return nil
	}
	given := map[futago.FacilityID]futago.Scope{}
	for _, s := range r.Scopes {
		given[s.ID] = s
	}
	for _, stored := range e.x.storedScopes() {
		s, named := given[stored.ID]
		omitted := prune && !stays[stored.ID]
		unlisted := named && namesTemplates && s.Nodes == nil
		if !omitted && !unlisted || !e.isPinned(stored.ID) {
			continue
		}
		if omitted {
			s = stored
		}
		s.Nodes = slices.DeleteFunc(slices.Clone(stored.Nodes), func(id futago.FacilityID) bool { return prune && !stays[id] })
		kept = append(kept, s)
	}
	return kept
}

// emptyAt is the ChangedAt of a repository at revision 0. In an import it makes that revision a
// precondition; without it, 0 means that the file has no revision.
var emptyAt = time.Unix(0, 0).UTC()

// Based returns a document that can be imported only at the revision of this repository.
func (x *Index) Based(r futago.Repository) futago.Repository {
	r.Revision = x.revision
	if x.revision == 0 {
		r.ChangedAt = emptyAt
	}
	return r
}

// hasRevision reports whether an import names the revision that it is based on.
func hasRevision(r futago.Repository) bool {
	return r.Revision != 0 || r.ChangedAt.Equal(emptyAt)
}
