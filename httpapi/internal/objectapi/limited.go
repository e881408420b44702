package objectapi

import (
	"context"
	"encoding/json"
	"slices"

	"github.com/futago/futago/httpapi/internal/jobapi"
	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/resource/retention"
	"github.com/futago/futago/internal/site/service"
)

// limited is the service as a custom role sees it.
type limited struct {
	rest.Limits
	next service.Objects // not embedded: a new method must state its limits to compile
	jobs jobapi.Rights
}

// Limited returns the service within the limits of a custom role.
func Limited(next service.Objects, limits rest.Limits, jobs jobapi.Rights) service.Objects {
	return limited{limits, next, jobs}
}

// Sees hides the monitors that check none of the role's nodes, and the silences of others.
func Sees(r access.Reach, k resource.Kind, o resource.Object) bool {
	if k == alert.Silences {
		return ownsSilence(r, o.Value)
	}
	var m struct{ On futago.FacilityID }
	return k != monitoring.Monitors || json.Unmarshal(o.Value, &m) == nil && r.Touches(m.On)
}

// WithOwnOverrides leaves out a monitor's overrides and uses that apply to none of the role's nodes.
// A role with scopes cannot write monitors, so it never stores the shortened object.
func WithOwnOverrides(r access.Reach, k resource.Kind, o resource.Object) (resource.Object, error) {
	if k != monitoring.Monitors || r.Scopes == nil {
		return o, nil
	}
	var m monitoring.Monitor
	if err := json.Unmarshal(o.Value, &m); err != nil {
		return resource.Object{}, err
	}
	own := access.Filter(m.Overrides, func(x monitoring.Override) bool { return x.On == "" || r.Touches(x.On) })
	uses := access.Filter(m.Uses, func(u monitoring.NodeUse) bool { return r.Touches(u.Node) })
	if len(own) == len(m.Overrides) && len(uses) == len(m.Uses) {
		return o, nil
	}
	var err error
	m.Overrides = own
	m.Uses = append([]monitoring.NodeUse(nil), uses...) // nil if there are none
	o.Value, err = json.Marshal(m)
	return o, err
}

// ListObjects ignores the limit; the caller cuts the page.
func (v limited) ListObjects(ctx context.Context, k resource.Kind, within record.Range) ([]resource.Object, error) {
	r, err := v.Reach(ctx)
	if err != nil {
		return nil, err
	}
	within.Limit = 0
	all, err := v.next.ListObjects(ctx, k, within)
	list := access.Filter(all, func(o resource.Object) bool { return Sees(r, k, o) })
	for i := 0; i < len(list) && err == nil; i++ {
		list[i], err = WithOwnOverrides(r, k, list[i])
	}
	return list, err
}

func (v limited) GetObject(ctx context.Context, k resource.Kind, name string) (resource.Object, error) {
	r, err := v.Reach(ctx)
	if err != nil {
		return resource.Object{}, err
	}
	o, err := v.next.GetObject(ctx, k, name)
	if err != nil {
		return o, err
	}
	if !Sees(r, k, o) {
		return resource.Object{}, r.Deny("access %s %q", k.Describe().Name, name)
	}
	return WithOwnOverrides(r, k, o)
}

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
// A route needs the right to what it starts.
func (v limited) ChangeObjects(ctx context.Context, a service.Actor, k resource.Kind, c resource.Change) ([]resource.Object, error) {
	if k == alert.Routes {
		for _, doc := range c.Set {
			if err := v.checkRouteStarts(ctx, doc); err != nil {
				return nil, err
			}
		}
	}
	if k != alert.Silences || !v.Role.Limited() {
		return v.next.ChangeObjects(ctx, a, k, c)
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
		stored, err := v.next.GetObject(ctx, k, name)
		if err == nil {
			docs = append(docs, stored.Value)
		} else if futago.CodeOf(err) != futago.CodeNotFound {
			return nil, err
		}
	}
	err := v.Check(ctx, func(r access.Reach) error {
		if slices.ContainsFunc(docs, func(doc json.RawMessage) bool { return !ownsSilence(r, doc) }) {
			return r.Deny("change a silence that reaches beyond its nodes and scopes")
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	return v.next.ChangeObjects(ctx, a, k, c)
}

func (v limited) References(context.Context, resource.Kind, string) ([]resource.Link, error) {
	return nil, v.Closed("References")
}

// Horizons has only times, which every role may know.
func (v limited) Horizons(ctx context.Context) (retention.Horizons, error) {
	return v.next.Horizons(ctx)
}

// InTurn reads and changes nothing itself.
func (v limited) InTurn(ctx context.Context, a service.Actor, f func(context.Context) error) error {
	return v.next.InTurn(ctx, a, f)
}

// CatchUp reads and changes nothing itself.
func (v limited) CatchUp(ctx context.Context) error { return v.next.CatchUp(ctx) }
