package httpapi

import (
	"context"
	"encoding/json"
	"slices"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/resource"
)

// ownsSilence reports whether a silence is within a role's limits: it names nodes or scopes, and only the role's.
func ownsSilence(r access.Reach, doc json.RawMessage) bool {
	if !r.Limited() {
		return true
	}
	var s alert.Silence
	if json.Unmarshal(doc, &s) != nil || len(s.Places()) == 0 {
		return false
	}
	places := slices.Clone(s.Places())
	if s.Subject != nil {
		places = append(places, futago.FacilityID(s.Subject.Node))
	}
	for _, x := range s.Except {
		places = append(places, x.On...)
	}
	return r.CheckTargets(places...) == nil
}

// ChangeObjects lets a limited role change only its own silences. It can write no other declared kind.
func (v *roleView) ChangeObjects(ctx context.Context, a Actor, k resource.Kind, c resource.Change) ([]resource.Object, error) {
	if k != alert.Silences || !v.role.Limited() {
		return v.fullBackend.ChangeObjects(ctx, a, k, c)
	}
	docs, names := slices.Clone(c.Set), []string{c.Remove}
	for _, doc := range c.Set {
		name, err := resource.NameOf(doc)
		if err != nil {
			return nil, err
		}
		names = append(names, name)
	}
	for _, name := range slices.DeleteFunc(names, func(name string) bool { return name == "" }) {
		stored, err := v.fullBackend.GetObject(ctx, k, name)
		if err == nil {
			docs = append(docs, stored.Value)
		} else if futago.CodeOf(err) != futago.CodeNotFound {
			return nil, err
		}
	}
	err := v.check(ctx, func(r access.Reach) error {
		if slices.ContainsFunc(docs, func(doc json.RawMessage) bool { return !ownsSilence(r, doc) }) {
			return r.Deny("change a silence that reaches beyond its nodes and scopes")
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	return v.fullBackend.ChangeObjects(ctx, a, k, c)
}
