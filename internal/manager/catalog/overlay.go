package catalog

import (
	"context"
	"encoding/json"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
)

// overlay plans a change of several kinds. It reads the stored documents as the steps so far leave them.
type overlay struct {
	stored record.Reader
	// catalog reads through the overlay.
	catalog resource.Catalog
	batch   record.Batch
	notes   []string
	// place finds a document in the batch.
	place map[resource.Target]int
}

// newOverlay begins a change of objects that accompanies a change of the repository x. Removed nodes
// and scopes still count as existing, because their removal is the last step.
func (e Editor) newOverlay(x *node.Index, c futago.RepositoryChange) *overlay {
	o := &overlay{stored: e.records(), catalog: e.catalog(), place: map[resource.Target]int{}}
	o.batch.Sequence = record.Configuration
	o.catalog.Reader, o.catalog.Now = o, e.Now()
	o.catalog.Planned = func() []record.Doc { return o.batch.Writes }
	next := sync.OnceValue(func() *node.Index { return x.Updated(c, 0, time.Time{}) })
	o.catalog.Facility = func(_ context.Context, id futago.FacilityID) (bool, error) {
		return x.Nodes(id) != nil || next().Nodes(id) != nil, nil
	}
	o.catalog.Empty = func(id futago.FacilityID) bool {
		_, scope := next().Scope(id)
		return scope && len(next().Nodes(id))+len(x.Nodes(id)) == 0 // a scope that loses its last nodes has its own warning
	}
	return o
}

// Get implements [record.Reader].
func (o *overlay) Get(ctx context.Context, class, name string) (json.RawMessage, error) {
	i, written := o.place[resource.Target{Class: class, Name: name}]
	if written {
		return o.batch.Writes[i].Value, nil
	}
	return o.stored.Get(ctx, class, name)
}

// Scan implements [record.Reader].
func (o *overlay) Scan(ctx context.Context, class string, r record.Range) ([]record.Doc, error) {
	if !slices.ContainsFunc(o.batch.Writes, func(d record.Doc) bool { return d.Class == class }) {
		return o.stored.Scan(ctx, class, r)
	}
	docs, err := o.stored.Scan(ctx, class, record.Range{After: r.After, Before: r.Before})
	docs = slices.DeleteFunc(docs, func(d record.Doc) bool {
		_, written := o.place[resource.Target{Class: class, Name: d.Name}]
		return written
	})
	for _, w := range o.batch.Writes {
		within := w.Name > r.After && (r.Before == "" || w.Name < r.Before)
		if w.Class == class && w.Value != nil && within {
			docs = append(docs, w)
		}
	}
	slices.SortFunc(docs, func(a, b record.Doc) int { return strings.Compare(a.Name, b.Name) })
	if r.Descending {
		slices.Reverse(docs)
	}
	if r.Limit > 0 {
		docs = docs[:min(len(docs), r.Limit)]
	}
	return docs, err
}

// add takes the result of one step.
func (o *overlay) add(b record.Batch, out resource.Outcome, err error) error {
	if err != nil {
		return err
	}
	for _, w := range b.Writes {
		t := resource.Target{Class: w.Class, Name: w.Name}
		i, written := o.place[t]
		if !written {
			i = len(o.batch.Writes)
			o.place[t] = i
			o.batch.Writes = append(o.batch.Writes, w)
		}
		o.batch.Writes[i] = w
	}
	o.batch.Require(b.Needs)
	o.notes = append(o.notes, out.Notes...)
	return nil
}

// addWrites plans the credentials, monitors and dependencies of templates.
func (o *overlay) addWrites(ctx context.Context, w *templates.Writes, options resource.Change) error {
	o.notes = append(o.notes, w.Warnings...)
	if err := setAll(ctx, o, monitoring.Credentials, w.Credentials, options); err != nil {
		return err
	}
	if err := setAll(ctx, o, monitoring.Monitors, w.Monitors, options); err != nil {
		return err
	}
	if err := setAll(ctx, o, alert.Dependencies, w.Dependencies, options); err != nil {
		return err
	}
	for _, path := range w.Removals {
		removal := options
		plural, name, _ := strings.Cut(path, "/")
		removal.Remove = name
		if err := o.plan(ctx, kinds.At("/api/v1/"+plural), removal); err != nil {
			return err
		}
	}
	return nil
}

func (o *overlay) plan(ctx context.Context, k resource.Kind, c resource.Change) error {
	if c.MayWrite != nil {
		if err := c.MayWrite(k.Describe()); err != nil {
			return err
		}
	}
	return o.add(o.catalog.Plan(ctx, k, c))
}

func setAll[T any](ctx context.Context, o *overlay, k *resource.Declaration[T], list []T, c resource.Change) error {
	if len(list) == 0 {
		return nil
	}
	for i := range list {
		doc, err := json.Marshal(&list[i])
		if err != nil {
			return err
		}
		c.Set = append(c.Set, doc)
	}
	return o.plan(ctx, k, c)
}

// planned returns a site's monitors and dependencies with those that the steps so far have added,
// so that a further template chooses other names. The added ones have only their names.
func (o *overlay) planned(s templates.Site) ([]monitoring.Monitor, []alert.Dependency) {
	monitors, dependencies := slices.Clip(s.Monitors), slices.Clip(s.Dependencies)
	for _, w := range o.batch.Writes {
		switch w.Class {
		case monitoring.Monitors.Class:
			monitors = append(monitors, monitoring.Monitor{Name: w.Name})
		case alert.Dependencies.Class:
			dependencies = append(dependencies, alert.Dependency{Name: w.Name})
		}
	}
	return monitors, dependencies
}
