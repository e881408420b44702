package httpapi

import (
	"cmp"
	"context"
	"encoding/json"
	"net/http"
	"sync"

	"github.com/go-chi/chi/v5"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/resource"
)

// maxCachedRoles bounds the memory of their consoles and node indexes.
const maxCachedRoles = 64

// roleCache keeps the views of custom roles, by revision.
type roleCache struct {
	mu    sync.Mutex
	views map[string]*roleView
}

// contactBackend knows whether its accounts may be out of date.
type contactBackend interface{ CutOff() bool }

// identify authenticates a request and loads the caller's custom role, if it has one.
func (a *API) identify(r *http.Request) (caller, error) {
	c, err := a.auth.authenticate(r)
	if err != nil {
		return c, err
	}
	if b, ok := a.o.Backend.(contactBackend); ok && c.role == futago.RoleAdmin && b.CutOff() {
		c.role, c.cutOff = futago.RoleOperator, true
	}
	if draftOf(r.Context()).Who = c.name; access.BuiltIn(c.role) {
		return c, nil
	}
	name, credentials := c.role, c.check
	o, err := a.storedRole(r.Context(), name)
	if futago.CodeOf(err) == futago.CodeNotFound {
		return c, nil // such a role allows nothing
	} else if err != nil {
		return c, err
	}
	c.check = func(ctx context.Context) error {
		if now, err := a.storedRole(ctx, name); futago.CodeOf(err) == futago.CodeNotFound || err == nil && now.Revision != o.Revision {
			return futago.Errorf(futago.CodeUnauthorized, "role %s was changed", name).WithAction("reconnect")
		}
		return credentials(ctx)
	}
	c.custom, err = a.viewOfRole(o) //nolint:contextcheck // its console's requests bring their own
	return c, err
}

func (a *API) storedRole(ctx context.Context, name futago.Role) (resource.Object, error) {
	b, err := optional[fullBackend](a)
	if err != nil {
		return resource.Object{}, err
	}
	return b.GetObject(ctx, access.Roles, string(name))
}

func (a *API) viewOfRole(o resource.Object) (*roleView, error) {
	a.roles.mu.Lock()
	defer a.roles.mu.Unlock()
	if v := a.roles.views[o.Revision]; v != nil {
		return v, nil
	}
	b, err := optional[fullBackend](a)
	v := &roleView{fullBackend: b}
	if err = cmp.Or(err, json.Unmarshal(o.Value, &v.role)); err != nil {
		return nil, err
	}
	v.console = sync.OnceValue(func() http.Handler {
		r := chi.NewRouter()
		a.mountPages(r, v)
		return r
	})
	if a.roles.views == nil || len(a.roles.views) >= maxCachedRoles {
		a.roles.views = map[string]*roleView{}
	}
	a.roles.views[o.Revision] = v
	return v, nil
}

// backend returns the Backend within the limits of the caller's role.
func (a *API) backend(ctx context.Context) Backend {
	if v := callerOf(ctx).custom; v != nil {
		return v
	}
	return a.o.Backend
}

// limited is [optional] within the limits of the caller's role.
func limited[T any](ctx context.Context, a *API) (T, error) {
	b, ok := a.backend(ctx).(T)
	if !ok {
		return b, errUnsupported
	}
	return b, nil
}

// checkRoleExists validates the role of a user or token.
func (a *API) checkRoleExists(ctx context.Context, name futago.Role) error {
	if access.BuiltIn(name) {
		return nil
	}
	_, err := a.storedRole(ctx, name)
	if futago.CodeOf(err) == futago.CodeNotFound {
		return futago.Errorf(futago.CodeInvalid, "body.role: role %.64q does not exist", name).WithAction("use admin, operator, viewer or one from futago role list")
	}
	return err
}
