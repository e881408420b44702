package httpapi

import (
	"cmp"
	"context"
	"encoding/json"
	"net/http"
	"slices"
	"strings"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/private"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/trap/community"
)

// snapshotFunc reads an object without its secrets. A missing object is the zero value.
type snapshotFunc func(ctx context.Context, b Backend, name string) (resource.Object, error)

// snapshots has the kinds with their own routes, by the path of their collection. An
// object's ETag and audit entry are those of what its route shows.
var snapshots = map[string]snapshotFunc{
	jobsPath: func(ctx context.Context, b Backend, name string) (resource.Object, error) {
		return snapshot(b.JobUnit(ctx, futago.JobID(name)))
	},
	triggersPath: func(ctx context.Context, b Backend, name string) (resource.Object, error) {
		return snapshot(b.Trigger(ctx, name))
	},
	groupsPath: func(ctx context.Context, b Backend, name string) (resource.Object, error) {
		return snapshot(b.Group(ctx, name))
	},
	queuesPath: func(ctx context.Context, b Backend, name string) (resource.Object, error) {
		return snapshot(findQueue(ctx, b, name))
	},
	tokensPath: func(ctx context.Context, b Backend, name string) (resource.Object, error) {
		return snapshot(findToken(ctx, b, name))
	},
	usersPath: func(ctx context.Context, b Backend, name string) (resource.Object, error) {
		u, err := b.User(ctx, name)
		return maskedSnapshot(viewOf(u), u, err)
	},
	registrationPath: func(ctx context.Context, b Backend, _ string) (resource.Object, error) {
		return snapshot(b.Registration(ctx))
	},
	settingsPath: func(ctx context.Context, b Backend, _ string) (resource.Object, error) {
		s, err := b.IntakeSettings(ctx)
		return snapshot(community.Settings(futago.RoleViewer, masked(s)), err)
	},
	repositoryPath: func(ctx context.Context, b Backend, _ string) (resource.Object, error) {
		x, err := b.Repository(ctx)
		if err != nil {
			return resource.Object{}, err
		}
		return snapshot(map[string]uint64{"revision": x.Revision(private.Key{})}, nil)
	},
	nodesPath: func(ctx context.Context, b Backend, name string) (resource.Object, error) {
		x, err := b.Repository(ctx)
		if err == nil {
			if n, ok := x.Node(futago.FacilityID(name)); ok {
				v := viewOfNode(x, n)
				return maskedSnapshot(v, NodeView{n, v.Scopes}, nil)
			}
		}
		return resource.Object{}, err
	},
	scopesPath: func(ctx context.Context, b Backend, name string) (resource.Object, error) {
		x, err := b.Repository(ctx)
		if err == nil {
			if s, ok := x.Scope(futago.FacilityID(name)); ok {
				return snapshot(s, nil)
			}
		}
		return resource.Object{}, err
	},
}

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

func findQueue(ctx context.Context, b Backend, name string) (futago.JobQueue, error) {
	all, err := b.JobQueues(ctx)
	if i := slices.IndexFunc(all, func(q futago.JobQueue) bool { return q.Name == name }); i >= 0 {
		return all[i], err
	}
	return futago.JobQueue{}, cmp.Or[error](err, futago.Errorf(futago.CodeNotFound, "job queue %q does not exist", name))
}

func findToken(ctx context.Context, b Backend, id string) (TokenView, error) {
	t, err := b.Token(ctx, id)
	return viewOfToken(t), err
}

type namedRead struct {
	Named
	Consistent
}

func (c Consistent) consistency() Consistent { return c }

// getOne registers the GET of one object, whose path ends in {name} or {id}.
func getOne[P interface{ consistency() Consistent }, T any](a *API, api huma.API, kind, path, tag string, role futago.Role, get func(context.Context, *P) (T, error)) {
	op := huma.Operation{OperationID: "get-" + kind, Path: path, Tags: []string{tag}, Summary: "Get one " + kind, Description: "As in the list."}
	errorsOf(&op, http.StatusNotFound)
	read(a, api, op, role, func(ctx context.Context, in *P) (*body[T], error) {
		if err := a.verify(ctx, (*in).consistency()); err != nil {
			return nil, err
		}
		v, err := get(ctx, in)
		return &body[T]{v}, err
	})
}
