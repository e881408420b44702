package httpapi

import (
	"cmp"
	"context"
	"encoding/json"
	"net/http"
	"slices"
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
	draftOf(r.Context()).Who = c.name
	if access.BuiltIn(c.role) {
		return c, nil
	}
	name, credentials := c.role, c.check
	stored, revision, err := a.storedRoles(r.Context(), name)
	if futago.CodeOf(err) == futago.CodeNotFound {
		return c, nil // such a role allows nothing
	} else if err != nil {
		return c, err
	}
	c.check = func(ctx context.Context) error {
		if _, now, err := a.storedRoles(ctx, name); futago.CodeOf(err) == futago.CodeNotFound || err == nil && now != revision {
			return futago.Errorf(futago.CodeUnauthorized, "role %s was changed", name).WithAction("reconnect")
		}
		return credentials(ctx)
	}
	c.custom, err = a.viewOfRoles(stored, revision) //nolint:contextcheck // its console's requests bring their own
	return c, err
}

// storedRoles returns an account's custom roles, up to the first that fails, and their joint revision.
func (a *API) storedRoles(ctx context.Context, names futago.Role) (list []resource.Object, revision string, _ error) {
	b, err := optional[fullBackend](a)
	if err != nil {
		return nil, "", err
	}
	for _, name := range access.Names(names) {
		o, err := b.GetObject(ctx, access.Roles, name)
		if err != nil {
			return list, "", err
		}
		list, revision = append(list, o), revision+" "+o.Revision
	}
	return list, revision, nil
}

func (a *API) viewOfRoles(stored []resource.Object, revision string) (*roleView, error) {
	a.roles.mu.Lock()
	defer a.roles.mu.Unlock()
	if v := a.roles.views[revision]; v != nil {
		return v, nil
	}
	b, err := optional[fullBackend](a)
	roles := make([]*access.Role, len(stored))
	for i, o := range stored {
		err = cmp.Or(err, json.Unmarshal(o.Value, &roles[i]))
	}
	if err != nil {
		return nil, err
	}
	if a.roles.views == nil || len(a.roles.views) >= maxCachedRoles {
		a.roles.views = map[string]*roleView{}
	}
	a.roles.views[revision] = a.newRoleView(b, roles)
	return a.roles.views[revision], nil
}

// newRoleView gives several roles one view for each permission. The start page gets that of alerts.
func (a *API) newRoleView(b fullBackend, roles []*access.Role) *roleView {
	unions := map[permission]*roleView{}
	view := func(role *access.Role) *roleView {
		v := &roleView{fullBackend: b, role: role, unions: unions}
		v.console = sync.OnceValue(func() http.Handler {
			r := chi.NewRouter()
			a.mountPages(r, v)
			return r
		})
		return v
	}
	if len(roles) == 1 {
		return view(roles[0])
	}
	for _, p := range permissions() {
		if unions[p] == nil {
			unions[p] = view(access.Union(roles, cmp.Or(p.kind, "alerts"), p.level))
		}
	}
	start := unions[permission{"", access.Read}]
	for i := range roles {
		start.each = append(start.each, a.newRoleView(b, roles[i:i+1]))
	}
	return start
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
	if names := access.Names(name); len(names) > access.MaxRoles || slices.ContainsFunc(names, func(n string) bool { return access.BuiltIn(futago.Role(n)) }) {
		return futago.Errorf(futago.CodeInvalid, "body.role: name one built-in role, or up to %d custom roles", access.MaxRoles)
	}
	found, _, err := a.storedRoles(ctx, name)
	if futago.CodeOf(err) == futago.CodeNotFound {
		return futago.Errorf(futago.CodeInvalid, "body.role: role %.64q does not exist", access.Names(name)[len(found)]).WithAction("use admin, operator, viewer or one from futago role list")
	}
	return err
}
