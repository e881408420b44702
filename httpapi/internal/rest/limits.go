package rest

import (
	"context"
	"encoding/json"
	"slices"

	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/event/community"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/service"
)

// Limits decides what is within a custom role. Each subject builds its limited service on it.
type Limits struct {
	Role *access.Role
	// all are the services without limits.
	all service.Services
}

// LimitsOf returns the limits of a role in a site, which it reads whole.
func LimitsOf(role *access.Role, all service.Services) Limits {
	return Limits{role, all}
}

// Closed is the error of a method that no custom role may call.
func (v Limits) Closed(method string) error {
	return v.Role.Deny("use %s, which needs a built-in role", method)
}

// Reads reports whether the role may read a kind.
func (v Limits) Reads(kind string) bool { return v.Role.Grants(kind, access.Read) }

// Object returns a stored object, whatever the role may read.
func (v Limits) Object(ctx context.Context, k resource.Kind, name string) (resource.Object, error) {
	return v.all.Objects.GetObject(ctx, k, name)
}

// Reach returns what the role covers now.
func (v Limits) Reach(ctx context.Context) (access.Reach, error) {
	x, err := v.all.Nodes.Repository(ctx)
	return access.Reach{
		Role: v.Role, Index: x,
		Unit: func(id futago.JobID) (futago.JobUnit, error) { return v.all.Jobs.JobUnit(ctx, id) },
		MonitorOn: func(name string) (on, commandVia futago.FacilityID, _ error) {
			var m monitoring.Monitor
			o, err := v.all.Objects.GetObject(ctx, monitoring.Monitors, name)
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

// Check passes if f does for one of the account's roles.
func (v Limits) Check(ctx context.Context, f func(access.Reach) error) error {
	r, err := v.Reach(ctx)
	if err != nil {
		return err
	}
	return r.Any(f)
}

// CheckStored refuses a stored unit that is outside the limits.
func (v Limits) CheckStored(ctx context.Context, id futago.JobID) error {
	return v.Check(ctx, func(r access.Reach) error { return r.CheckStored(id) })
}

// CheckTrigger refuses a trigger that is outside the limits.
func (v Limits) CheckTrigger(ctx context.Context, t futago.Trigger) error {
	return v.Check(ctx, func(r access.Reach) error { return r.CheckTrigger(t) })
}

// CheckStoredTrigger is CheckTrigger for a stored trigger, which need not exist.
func (v Limits) CheckStoredTrigger(ctx context.Context, name string) error {
	t, err := v.all.Jobs.Trigger(ctx, name)
	if futago.CodeOf(err) == futago.CodeNotFound {
		return nil
	} else if err != nil {
		return err
	}
	if err = v.CheckTrigger(ctx, t); futago.CodeOf(err) == futago.CodeForbidden { // it names what is outside
		return v.Role.Deny("change trigger %q, which starts or watches something outside its limits", name)
	}
	return err
}

// VisibleEvent returns an event, unless it is outside the limits.
func (v Limits) VisibleEvent(ctx context.Context, id uint64) (futago.Event, error) {
	r, err := v.Reach(ctx)
	if err != nil {
		return futago.Event{}, err
	}
	e, err := v.all.Events.Event(ctx, id)
	if err == nil && (!v.Reads("events") || !r.SeesCluster() && !slices.ContainsFunc(e.Facilities, r.Covers)) {
		return futago.Event{}, r.Deny("access event %d", id)
	}
	return community.Event(futago.RoleViewer, e), err
}

// maxPagesFiltered bounds the pages that one request reads to fill its own.
const maxPagesFiltered = 20

// FillPage reads pages from a cursor until one has something that the role may see.
func FillPage[T any, C comparable](cursor *C, read func() ([]T, C, error), keep func(T) bool) (kept []T, err error) {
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
