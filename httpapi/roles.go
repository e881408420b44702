package httpapi

import (
	"cmp"
	"context"
	"encoding/json"
	"net/http"
	"slices"
	"sync"

	"github.com/go-chi/chi/v5"

	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource"
)

// maxCachedRoles bounds the memory of their consoles and node indexes.
const maxCachedRoles = 64

// roleCache keeps the views of custom roles, by revision.
type roleCache struct {
	mu    sync.Mutex
	views map[string]*roleView
}

// identify authenticates a request and loads the caller's custom role, if it has one.
func (a *API) identify(r *http.Request) (caller, error) {
	c, err := a.auth.authenticate(r)
	if err != nil {
		return c, err
	}
	cluster := a.o.Services.Cluster
	if c.role == futago.RoleAdmin && cluster.CutOff() {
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
	for _, name := range access.Names(names) {
		o, err := a.o.Services.Objects.GetObject(ctx, access.Roles, name)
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
	roles := make([]*access.Role, len(stored))
	for i, o := range stored {
		if err := json.Unmarshal(o.Value, &roles[i]); err != nil {
			return nil, err
		}
	}
	if a.roles.views == nil || len(a.roles.views) >= maxCachedRoles {
		a.roles.views = map[string]*roleView{}
	}
	a.roles.views[revision] = a.newRoleView(roles)
	return a.roles.views[revision], nil
}

// newRoleView gives several roles one view for each permission. The start page gets that of alerts.
func (a *API) newRoleView(roles []*access.Role) *roleView {
	if len(roles) == 1 {
		return a.viewOfRole(roles[0])
	}
	var mu sync.Mutex
	unions := map[rest.Permission]*roleView{}
	var union func(rest.Permission) *roleView
	union = func(p rest.Permission) *roleView {
		mu.Lock()
		defer mu.Unlock()
		if unions[p] == nil {
			unions[p] = a.viewOfRole(access.Union(roles, cmp.Or(p.Kind, "alerts"), p.Level))
			unions[p].union = union
		}
		return unions[p]
	}
	start := union(rest.Anyone.Permission)
	for _, role := range roles {
		start.each = append(start.each, a.viewOfRole(role).consoleOptions())
	}
	return start
}

func (a *API) viewOfRole(role *access.Role) *roleView {
	limits := rest.LimitsOf(role, a.o.Services)
	v := &roleView{Limits: limits, allJobs: a.o.Services.Jobs}
	v.services = limitServices(a.o.Services, limits, v.jobRights())
	v.console = sync.OnceValue(func() http.Handler {
		r := chi.NewRouter()
		a.mountPages(r, v.consoleOptions())
		return r
	})
	return v
}

// permit gives a caller with a custom role the built-in role that it has on one route.
// Without that, its role allows nothing.
func (c caller) permit(route string, p rest.Permission) (caller, error) {
	if c.custom == nil {
		return c, nil
	}
	if p.Level == "" {
		return c, c.custom.Closed(route)
	}
	if p.OrOperates != "" && !c.custom.needing(p).Role.Grants(p.Kind, p.Level) {
		operating := c.custom.needing(rest.Operates(p.OrOperates).Permission)
		if operating.Role.Grants(p.OrOperates, access.Operate) {
			c.custom, c.role = operating, futago.RoleViewer
			return c, nil
		}
	}
	c.custom = c.custom.needing(p)
	switch {
	case p.Kind != "" && !c.custom.Role.Grants(p.Kind, p.Level):
		return c, c.custom.Role.Deny("%s %s", p.Level, p.Kind)
	case c.custom.operates(p.Kind), c.custom.operates(p.Controls):
		c.role = futago.RoleOperator
	default:
		c.role = futago.RoleViewer
	}
	return c, nil
}

// meet admits a caller to a route.
func (c caller) meet(route string, need rest.Need) (caller, error) {
	c, err := c.permit(route, need.Permission)
	if err != nil {
		return c, err
	}
	return c, allows(c, need.Role)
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
