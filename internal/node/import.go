package node

import (
	"fmt"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/limits"
)

// Import puts all nodes and scopes of r. With prune it removes the others. When r has a
// revision that is not the present one, it fails with CodeConflict: what others changed
// since would be undone.
func (e *Edit) Import(r futago.Repository, prune bool) error {
	if have := e.x.revision; hasRevision(r) && r.Revision != have {
		return futago.Errorf(futago.CodeConflict, "the repository has changed: it is at revision %d, and the import is based on revision %d", have, r.Revision).
			WithAction("export it again and make the change there, or leave the revision out to import anyway")
	}
	if err := e.checkImported(len(r.Nodes)); err != nil {
		return err
	}
	stays := make(map[futago.FacilityID]bool, len(r.Nodes)+len(r.Scopes))
	once := func(id futago.FacilityID) error {
		if stays[id] {
			return invalid("%q appears twice", id).WithAction("nodes and scopes share one namespace")
		}
		stays[id] = true
		return nil
	}
	for i := range r.Nodes {
		if err := once(r.Nodes[i].ID); err != nil {
			return err
		}
	}
	for i := range r.Scopes {
		if err := once(r.Scopes[i].ID); err != nil {
			return err
		}
	}
	kept := e.pinnedScopes(r, prune, stays)
	for _, s := range kept {
		stays[s.ID] = true
	}
	if prune {
		e.prune(stays)
	}
	return first(putAll(r.Nodes, e.PutNode), putAll(r.Scopes, e.PutScope), putAll(kept, e.PutScope))
}

// checkImported refuses more nodes than a repository can have, before any of them is copied.
func (e *Edit) checkImported(count int) error {
	if count > limits.Nodes && count > len(e.x.Nodes(futago.ScopeAll)) {
		return invalid("the import has %d nodes, and the limit is %d", count, limits.Nodes).WithAction("remove unused nodes")
	}
	return nil
}

// prune removes what does not stay.
func (e *Edit) prune(stays map[futago.FacilityID]bool) {
	for id := range e.x.scopes {
		if !stays[id] {
			e.scopes[id], e.gone[id] = nil, true
		}
	}
	for _, id := range e.x.Nodes(futago.ScopeAll) {
		if !stays[id] {
			e.nodes[id], e.gone[id] = nil, true
		}
	}
	// A scope that is not in the import has gone, so that nobody lists a node that has.
}

// putAll puts each element and returns what was wrong.
func putAll[T any](list []T, put func(T) error) (errs []error) {
	for _, v := range list {
		if err := put(v); err != nil {
			errs = append(errs, err)
		}
	}
	return errs
}

// first returns the first of many errors, and how many there are.
func first(lists ...[]error) error {
	var errs []error
	for _, l := range lists {
		errs = append(errs, l...)
	}
	switch n := len(errs); n {
	case 0:
		return nil
	case 1:
		return errs[0]
	default:
		return fmt.Errorf("%d nodes and scopes are invalid; the first is %w", n, errs[0])
	}
}
