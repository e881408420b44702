package catalog

import (
	"context"
	"encoding/json"
	"slices"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/replica/nodeuse"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/task"
)

// follower visits the objects that have changed since its last call.
type follower struct {
	cursors map[resource.Kind]task.Cursor
	nodes   *node.Index
}

func newFollower() follower { return follower{map[resource.Kind]task.Cursor{}, node.New(nil, nil)} }

// followDocuments is [task.Cursor.Follow] for every kind but nodes and scopes.
func (f *follower) followDocuments(ctx context.Context, r *task.Replica, reset func(resource.Kind), visit func(resource.Kind, record.Doc) error, visitUse task.UseVisitor) error {
	for _, k := range kinds.All {
		if k == kinds.Nodes || k == kinds.Scopes {
			continue
		}
		info, cursor := k.Describe(), f.cursors[k]
		err := cursor.Follow(ctx, r, info.Class, func() { reset(k) }, func(d record.Doc) error {
			if !info.Stores(d.Class, d.Name) {
				return nil
			}
			return visit(k, d)
		}, visitUse)
		f.cursors[k] = cursor
		if err != nil {
			return err
		}
	}
	return nil
}

// configuration is the source of everything that a follower reads.
var configuration = func() task.Sources {
	all := task.From(task.Nodes)
	for _, k := range kinds.All {
		all = append(all, k.Describe().Class)
	}
	return all
}()

// references is the index of a replica's references. It is built on first use, and then follows the commits.
type references struct {
	lock task.Mutex
	follower
	revision task.Revision
	index    *resource.Index
}

var sharedReferences = &task.Shared[*references]{New: func() *references {
	return &references{lock: task.NewMutex(), follower: newFollower(), index: resource.NewIndex()}
}}

// finderOf returns what answers from a replica's index, as of the last commit.
func finderOf(r *task.Replica) resource.Finder {
	return func(ctx context.Context, ask resource.Question) ([]resource.Target, error) {
		x := sharedReferences.Of(r)
		if err := x.lock.Await(ctx); err != nil {
			return nil, err
		}
		defer x.lock.Unlock()
		if err := x.catchUp(ctx, r); err != nil {
			return nil, err
		}
		return ask(x.index), nil
	}
}

func (x *references) catchUp(ctx context.Context, r *task.Replica) error {
	current := configuration.Revision(r)
	if current == x.revision {
		return nil
	}
	err := x.followDocuments(ctx, r, x.index.Clear, func(k resource.Kind, d record.Doc) error {
		x.index.Put(k, d)
		return nil
	}, x.knowsUse)
	if err != nil {
		return err
	}
	nodes := r.Machine.Index()
	changes := nodes.ChangesSince(x.nodes)
	for _, id := range changes.Nodes {
		n, _ := nodes.Node(id)
		putFacility(x.index, kinds.Nodes, id, &n)
	}
	for _, id := range changes.Scopes {
		s, _ := nodes.Scope(id)
		s.Nodes = nil
		putFacility(x.index, kinds.Scopes, id, &s)
	}
	x.nodes, x.revision = nodes, current
	return nil
}

// knowsUse reports whether a changed use leaves the references of its monitor as they are. Its node is all that it names.
func (x *references) knowsUse(c task.ChangedUse) bool {
	referrers := resource.Referrers(resource.Target{Class: resource.ClassFacility, Name: string(c.Use.Node)})(x.index)
	return c.Doc.Value != nil && slices.Contains(referrers, resource.Target{Class: nodeuse.Monitors, Name: c.Monitor})
}

// putFacility enters only a node or scope that refers to something, which most do not.
func putFacility[T futago.Node | futago.Scope](x *resource.Index, k *resource.Declaration[T], id futago.FacilityID, v *T) {
	d := record.Doc{Class: k.Class, Name: string(id)}
	if slices.ContainsFunc(k.References(v), func(r resource.Ref) bool { return r.Name != "" }) {
		d.Value, _ = json.Marshal(v) // it was decoded from JSON
	}
	x.Put(k, d)
}

// Selecting returns a reader of a replica that uses the index for the names and references of a range.
func Selecting(r *task.Replica) record.Reader { return selecting{r.Records(), Of(r, nil)} }

type selecting struct {
	record.Reader
	catalog resource.Catalog
}

func (s selecting) Scan(ctx context.Context, class string, within record.Range) ([]record.Doc, error) {
	if within.Names != nil || within.Referring != nil {
		if k := s.catalog.KindOf(record.Doc{Class: class}); k != nil {
			return s.catalog.Select(ctx, k, within)
		}
	}
	return s.Reader.Scan(ctx, class, within)
}
