package node

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/futago/futago/internal/futago"
)

// Effect is what a change does to a node or scope.
type Effect string

// The effects.
const (
	Added   Effect = "added"
	Changed Effect = "changed"
	Removed Effect = "removed"
)

// Difference is what a change does to one node or scope. Secrets are masked in it.
type Difference struct {
	ID     futago.FacilityID `json:"id"`
	Scope  bool              `json:"scope,omitempty"` // it is no node
	Effect Effect            `json:"effect"`
	// Fields are those that differ; all that are set for what is added.
	Fields []FieldDifference `json:"fields,omitempty"`
}

// FieldDifference is how a field differs. Of a list, Old has what goes out of it and New
// what comes into it, with spaces between.
type FieldDifference struct {
	Field string `json:"field"` // as in JSON: "ssh.port"
	Old   string `json:"old,omitempty"`
	New   string `json:"new,omitempty"`
}

// Differences tells what a change would do to this repository, in the order of ids.
func (x *Index) Differences(c futago.RepositoryChange) []Difference {
	list := []Difference{} // an empty list in JSON
	put := map[futago.FacilityID]bool{}
	for i := range c.Nodes {
		n, old := &c.Nodes[i], x.node(c.Nodes[i].ID)
		put[n.ID] = true
		list = append(list, difference(n.ID, false, old, n, old != nil))
	}
	for i := range c.Scopes {
		s, old := &c.Scopes[i], x.scope(c.Scopes[i].ID)
		put[s.ID] = true
		list = append(list, difference(s.ID, true, old, s, old != nil))
	}
	for _, id := range c.Remove {
		if scope := x.scope(id) != nil; !put[id] && (scope || x.node(id) != nil) {
			list = append(list, Difference{ID: id, Scope: scope, Effect: Removed})
		}
	}
	slices.SortFunc(list, func(a, b Difference) int { return strings.Compare(string(a.ID), string(b.ID)) })
	return list
}

func difference(id futago.FacilityID, scope bool, old, changed any, exists bool) Difference {
	d := Difference{ID: id, Scope: scope, Effect: Added}
	before, after := map[string]any{}, fields(changed)
	if exists {
		d.Effect, before = Changed, fields(old)
	}
	delete(after, "id")
	delete(before, "id")
	both := maps.Clone(before)
	maps.Copy(both, after)
	for _, name := range slices.Sorted(maps.Keys(both)) {
		if f := compare(before[name], after[name]); f != (FieldDifference{}) {
			f.Field = name
			d.Fields = append(d.Fields, f)
		}
	}
	return d
}

// fields returns what a node or scope is in JSON, without its levels.
func fields(v any) map[string]any {
	if n, isNode := v.(*futago.Node); isNode { // as JSON masks its other secrets
		v, _ = n.WithSecretVariables(func(_ string, s futago.Secret) (futago.Secret, error) { // this never fails
			if s.Sealed() {
				return s, nil
			}
			return futago.Masked, nil
		})
	}
	out := map[string]any{}
	var open func(prefix string, v any)
	open = func(prefix string, v any) {
		m, ok := v.(map[string]any)
		if !ok {
			out[prefix] = v
			return
		}
		if strings.HasPrefix(prefix, "templates.") { // a template without values is a difference too
			out[prefix] = "applied"
		}
		for name, v := range m {
			open(strings.TrimPrefix(prefix+"."+name, "."), v)
		}
	}
	var doc any
	if b, err := json.Marshal(v); err == nil && json.Unmarshal(b, &doc) == nil {
		open("", doc)
	}
	return out
}

func compare(old, changed any) FieldDifference {
	before, listBefore := old.([]any)
	after, listAfter := changed.([]any)
	if !listBefore && !listAfter {
		f := FieldDifference{Old: plain(old), New: plain(changed)}
		if old == changed {
			return FieldDifference{}
		}
		return f
	}
	f := FieldDifference{Old: without(before, after), New: without(after, before)}
	if f == (FieldDifference{}) && !slices.Equal(before, after) { // the order alone
		f = FieldDifference{Old: without(before, nil), New: without(after, nil)}
	}
	return f
}

// without writes what of a list is not in another one.
func without(list, other []any) string {
	known := make(map[any]bool, len(other))
	for _, v := range other {
		known[v] = true
	}
	var out []string
	for _, v := range list {
		if !known[v] {
			out = append(out, plain(v))
		}
	}
	return strings.Join(out, " ")
}

// plain writes a value for people. A sealed secret is the one that is there, and a masked
// one is new.
func plain(v any) string {
	s, ok := v.(string)
	switch {
	case v == nil:
		return ""
	case !ok:
		return fmt.Sprint(v)
	case strings.HasPrefix(s, futago.SealedPrefix):
		return futago.Masked
	case s == futago.Masked:
		return futago.Masked + " (new)"
	}
	return s
}
