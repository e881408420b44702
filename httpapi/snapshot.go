package httpapi

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"strings"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/service"
)

// snapshotFunc reads an object without its secrets. A missing object is the zero value.
type snapshotFunc func(ctx context.Context, b service.Services, name string) (resource.Object, error)

// snapshots has the kinds that apply stores, and the repository, by the path of their collection. An
// object's ETag and audit entry are those of what its route shows.
var snapshots = func() map[string]snapshotFunc {
	all := map[string]snapshotFunc{repositoryPath: func(ctx context.Context, b service.Services, _ string) (resource.Object, error) {
		x, err := b.Nodes.Repository(ctx)
		if err != nil {
			return resource.Object{}, err
		}
		return snapshot(map[string]uint64{"revision": x.Revision()}, nil)
	}}
	for k, c := range ownCollections {
		switch info := k.Describe(); {
		case c.snapshot != nil:
			all[info.Path()] = c.snapshot
		case info.OwnRoutes:
			all[info.Path()] = func(ctx context.Context, b service.Services, name string) (resource.Object, error) {
				o, err := c.get.read(ctx, b, name)
				return snapshot(o.value, err)
			}
		}
	}
	return all
}()

func snapshot[T any](v T, err error) (resource.Object, error) {
	if futago.CodeOf(err) == futago.CodeNotFound {
		return resource.Object{}, nil
	}
	doc, failure := json.Marshal(v)
	return resource.Object{Revision: resource.Revision(doc), Value: doc}, cmp.Or(err, failure)
}

// maskedSnapshot takes the revision from the stored form, so that a new secret changes it.
func maskedSnapshot[V, S any](view V, stored S, err error) (resource.Object, error) {
	o, err := snapshot(stored, err)
	if err == nil && o.Value != nil {
		o.Value, err = json.Marshal(view)
	}
	return o, err
}

// collectionOf strips an object's name from a route.
func collectionOf(route string) string {
	return strings.TrimSuffix(strings.TrimSuffix(route, "/{id}"), "/{name}")
}

func objectName(ctx huma.Context) string { return cmp.Or(ctx.Param("id"), ctx.Param("name")) }

func findQueue(ctx context.Context, b service.Services, name string) (futago.JobQueue, error) {
	all, err := b.Jobs.JobQueues(ctx)
	if i := slices.IndexFunc(all, func(q futago.JobQueue) bool { return q.Name == name }); i >= 0 {
		return all[i], err
	}
	return futago.JobQueue{}, cmp.Or[error](err, futago.Errorf(futago.CodeNotFound, "job queue %q does not exist", name))
}
