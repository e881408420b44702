package replay

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/nodeuse"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
)

// objectKinds returns every kind of configuration that has no comparison of its own.
func objectKinds() []resource.Kind {
	own := []resource.Kind{kinds.Nodes, kinds.Scopes, kinds.Users, kinds.Tokens, kinds.IntakeSettings, kinds.Registration}
	return slices.DeleteFunc(slices.Clone(kinds.All), func(k resource.Kind) bool { return slices.Contains(own, k) })
}

func whatObject(k resource.Kind, name string) string { return k.Describe().Name + " " + name }

// addObject adds an object without its secrets, its revision and whatever a list adds to it.
func addObject(all map[string]fields, k resource.Kind, name string, doc json.RawMessage) error {
	masked, err := k.JSON().Mask(doc)
	if err != nil {
		return err
	}
	f := fields{}
	err = f.add("", masked)
	delete(f, "revision")
	delete(f, cmp.Or(k.Describe().Key, "name"))
	all[whatObject(k, name)] = f
	return err
}

// addObjects adds the other history's objects of a kind.
func (h *History) addObjects(ctx context.Context, all map[string]fields, k resource.Kind) error {
	docs, err := h.store.Records().Scan(ctx, k.Describe().Class, record.Range{})
	for _, d := range docs {
		err = cmp.Or(err, addObject(all, k, d.Name, d.Value))
	}
	return err
}

// addObjectsOf adds the cluster's objects of a kind.
func addObjectsOf(ctx context.Context, c Cluster, all map[string]fields, k resource.Kind) error {
	info := k.Describe()
	var docs []json.RawMessage
	err := c.Get(ctx, info.Path(), nil, &docs)
	if err != nil && futago.CodeOf(err) != futago.CodeNotFound { // the previous release may lack a kind
		return err
	}
	for _, doc := range docs {
		name, err := info.NameOf(doc)
		if err == nil && k == kinds.JobUnits { // their list lacks the jobs
			err = c.Get(ctx, info.Path()+"/"+name, nil, &doc)
		}
		if err := cmp.Or(err, addObject(all, k, name, doc)); err != nil {
			return err
		}
	}
	delete(all, whatObject(kinds.Groups, futago.ManagersGroup))
	return nil
}

// changedObjects names the objects that a batch writes. It may be nil.
func changedObjects(b *record.Batch) (what []string) {
	if b == nil {
		return nil
	}
	for _, d := range b.Writes {
		if d.Class == nodeuse.Class {
			d.Class = nodeuse.Monitors
			d.Name, _, _ = nodeuse.Cut(d.Name)
		}
		k := resource.Catalog{Kinds: kinds.All}.KindOf(d)
		if k != nil {
			what = append(what, whatObject(k, d.Name))
		}
	}
	return what
}
