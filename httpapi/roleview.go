package httpapi

import (
	"cmp"
	"context"
	"encoding/json"
	"net/http"
	"slices"
	"sync"

	"github.com/futago/futago"
	"github.com/futago/futago/httpapi/console"
	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/repository"
)

// fullBackend is a Backend that supports custom roles.
type fullBackend interface {
	Backend
	objectBackend
	defineBackend
	alertBackend
	noteBackend
	monitorBackend
	SessionUnit(ctx context.Context, id string) (futago.JobUnit, error)
}

// roleView is the Backend as a custom role sees it. [permissions] decides which routes reach
// it. A console page shows several kinds, so lists of a kind that is not granted are empty.
type roleView struct {
	fullBackend
	role *access.Role
	// unions are the views of an account with several roles, by what a route needs.
	unions map[permission]*roleView
	// each has a view for each of several roles.
	each []console.Backend
	// console has its own caches, which must not be shared between roles.
	console func() http.Handler

	mu             sync.Mutex
	whole, visible *repository.Index
}

// EachRole returns a view for each of the account's roles.
func (v *roleView) EachRole() []console.Backend {
	if v.each == nil {
		return []console.Backend{v}
	}
	return v.each
}

// RoleName is shown by the console.
func (v *roleView) RoleName() futago.Role { return futago.Role(v.role.Name) }

// Shows reports whether the console links to a page.
func (v *roleView) Shows(path string) bool {
	_, err := caller{custom: v}.permit("GET:" + path)
	return err == nil
}

// Reads reports whether the console may list a kind through this view.
func (v *roleView) Reads(kind string) bool { return v.reads(kind) }

// Writes reports whether the console offers to change a kind.
func (v *roleView) Writes(kind string) bool {
	return v.needing(permission{kind, access.Write}).role.Grants(kind, access.Write)
}

func (v *roleView) needing(p permission) *roleView { return cmp.Or(v.unions[p], v) }

// operates decides whether a reply shows controls, and what only operators may read.
func (v *roleView) operates(kind string) bool {
	if kind == "jobs" || kind == "alerts" { // their replies hide nothing from viewers
		v = v.needing(permission{kind, access.Operate})
	}
	return v.role.Grants(kind, access.Operate)
}

func (v *roleView) reads(kind string) bool { return v.role.Grants(kind, access.Read) }

func (v *roleView) reach(ctx context.Context) (access.Reach, error) {
	x, err := v.fullBackend.Repository(ctx)
	return access.Reach{
		Role: v.role, Index: x,
		Unit: func(id futago.JobID) (futago.JobUnit, error) { return v.fullBackend.JobUnit(ctx, id) },
		MonitorOn: func(name string) (on, commandVia futago.FacilityID, _ error) {
			var m monitoring.Monitor
			o, err := v.fullBackend.GetObject(ctx, monitoring.Monitors, name)
			if err == nil {
				err = json.Unmarshal(o.Value, &m)
			}
			if m.Command != nil {
				commandVia = m.Via
			}
			return m.On, commandVia, err
		},
	}, err
}

func (v *roleView) check(ctx context.Context, f func(access.Reach) error) error {
	r, err := v.reach(ctx)
	if err != nil {
		return err
	}
	return r.Any(f)
}

// maxPagesFiltered bounds the pages that one request reads to fill its own.
const maxPagesFiltered = 20

// fillPage reads pages from a cursor until one has something that the role may see.
func fillPage[T any, C comparable](cursor *C, read func() ([]T, C, error), keep func(T) bool) (kept []T, err error) {
	var end C
	for range maxPagesFiltered {
		kept, *cursor, err = read()
		kept = access.Filter(kept, keep)
		if err != nil || len(kept) > 0 || *cursor == end {
			break
		}
	}
	return kept, err
}

func (v *roleView) Status(ctx context.Context) (futago.ClusterStatus, error) {
	if !v.reads("status") {
		return futago.ClusterStatus{}, v.role.Deny("read status")
	}
	return v.fullBackend.Status(ctx)
}

func (v *roleView) Switches(ctx context.Context, before uint64, limit int) ([]futago.Switch, error) {
	if !v.reads("status") {
		return nil, nil
	}
	return v.fullBackend.Switches(ctx, before, limit)
}

func (v *roleView) Repository(ctx context.Context) (*repository.Index, error) {
	r, err := v.reach(ctx)
	if err != nil || !v.reads("nodes") {
		return repository.New(nil, nil), err
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.whole != r.Index {
		v.whole, v.visible = r.Index, r.Visible()
	}
	return v.visible, nil
}

func (v *roleView) Agents(ctx context.Context) ([]futago.AgentStatus, error) {
	r, err := v.reach(ctx)
	if err != nil || !v.reads("agents") {
		return nil, err
	}
	all, err := v.fullBackend.Agents(ctx)
	return access.Filter(all, func(a futago.AgentStatus) bool { return r.Scopes == nil || slices.ContainsFunc(a.Serves, r.Covers) }), err
}
