package httpapi

import (
	"context"
	"net/http"
	"slices"
	"sync"

	"github.com/futago/futago/httpapi/console"
	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/event/community"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/site/service"
)

// roleView is the Backend as a custom role sees it. Its permissions decide which routes reach
// it. A console page shows several kinds, so lists of a kind that is not granted are empty.
type roleView struct {
	Backend
	rest.Limits
	services service.Services
	// allJobs finds the units that the limits are checked against.
	allJobs service.Jobs
	// union returns the view of an account's several roles for one permission. It is nil for one role.
	union func(rest.Permission) *roleView
	// each has a view for each of several roles.
	each []console.Options
	// console has its own caches, which must not be shared between roles.
	console func() http.Handler

	mu             sync.Mutex
	whole, visible *node.Index
}

// EachRole returns a view for each of the account's roles.
func (v *roleView) EachRole() []console.Options {
	if v.each == nil {
		return []console.Options{v.consoleOptions()}
	}
	return v.each
}

// RoleName is shown by the console.
func (v *roleView) RoleName() futago.Role { return futago.Role(v.Role.Name) }

// Shows reports whether the console links to a page that needs a permission.
func (v *roleView) Shows(p rest.Permission) bool {
	_, err := caller{custom: v}.permit("", p)
	return err == nil
}

// Writes reports whether the console offers to change a kind.
func (v *roleView) Writes(kind string) bool {
	return v.needing(rest.Writes(kind).Permission).Role.Grants(kind, access.Write)
}

// needing returns the view for one permission.
func (v *roleView) needing(p rest.Permission) *roleView {
	known := p.Kind == "" || access.Grantable(p.Kind)
	if v.union == nil || !known {
		return v
	}
	return v.union(rest.Permission{Kind: p.Kind, Level: p.Level})
}

// consoleOptions returns what the console of this role reads.
func (v *roleView) consoleOptions() console.Options {
	return console.Options{Backend: v, Services: v.services, Role: v}
}

// operates decides whether a reply shows controls, and what only operators may read.
func (v *roleView) operates(kind string) bool {
	if kind == "jobs" || kind == "alerts" { // their replies hide nothing from viewers
		v = v.needing(rest.Operates(kind).Permission)
	}
	return v.Role.Grants(kind, access.Operate)
}

func (v *roleView) Status(ctx context.Context) (futago.ClusterStatus, error) {
	if !v.Reads("status") {
		return futago.ClusterStatus{}, v.Role.Deny("read status")
	}
	return v.Backend.Status(ctx)
}

func (v *roleView) Switches(ctx context.Context, before uint64, limit int) ([]futago.Switch, error) {
	if !v.Reads("status") {
		return nil, nil
	}
	return v.Backend.Switches(ctx, before, limit)
}

func (v *roleView) Repository(ctx context.Context) (*node.Index, error) {
	r, err := v.Reach(ctx)
	if err != nil || !v.Reads("nodes") {
		return node.New(nil, nil), err
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.whole != r.Index {
		v.whole, v.visible = r.Index, r.Visible()
	}
	return v.visible, nil
}

func (v *roleView) Agents(ctx context.Context) ([]futago.AgentStatus, error) {
	r, err := v.Reach(ctx)
	if err != nil || !v.Reads("agents") {
		return nil, err
	}
	all, err := v.Backend.Agents(ctx)
	return access.Filter(all, func(a futago.AgentStatus) bool { return r.Scopes == nil || slices.ContainsFunc(a.Serves, r.Covers) }), err
}

func (v *roleView) Events(ctx context.Context, q futago.EventQuery) (futago.EventPage, error) {
	none := futago.EventPage{Complete: true}
	r, err := v.Reach(ctx)
	if err == nil && !r.SeesCluster() && v.Reads("groups") && historyOf(q) != "" {
		return v.groupHistory(ctx, q)
	}
	if err != nil || !v.Reads("events") {
		return none, err
	}
	if !r.SeesCluster() {
		q.Facilities = r.Narrow(q.Facilities)
		if len(q.Facilities) == 0 {
			return none, nil
		}
	}
	page, err := v.Backend.Events(ctx, q)
	page.Events = community.Events(futago.RoleViewer, page.Events)
	return page, err
}

func (v *roleView) Event(ctx context.Context, id uint64) (futago.Event, error) {
	return v.VisibleEvent(ctx, id)
}
