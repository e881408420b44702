package groupapi

import (
	"context"
	"slices"
	"strings"

	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/failover/guest"
	"github.com/futago/futago/internal/failover/lb"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/site/service"
)

// limited is the service as a custom role sees it.
type limited struct {
	rest.Limits
	next service.Groups // not embedded: a new method must state its limits to compile
}

// Limited returns the service within the limits of a custom role.
func Limited(next service.Groups, limits rest.Limits) service.Groups { return limited{limits, next} }

func (v limited) VirtualServices(ctx context.Context, pattern string) ([]lb.Service, error) {
	if !v.Reads("groups") {
		return nil, nil
	}
	if pattern != "" {
		if err := v.CheckGroup(ctx, groupOf(pattern)); err != nil {
			return nil, err
		}
	}
	list, err := v.next.VirtualServices(ctx, pattern)
	return access.Filter(list, func(s lb.Service) bool { return v.CheckGroup(ctx, groupOf(s.Name)) == nil }), err
}

// groupOf returns the group of a service, which is written as GROUP or GROUP/RESOURCE.
func groupOf(service string) string {
	group, _, _ := strings.Cut(service, "/")
	return group
}

func (v limited) DiagnoseVirtualServices(ctx context.Context, pattern string) ([]lb.Finding, error) {
	if pattern == "" && v.Role.Scopes != nil {
		return nil, v.Role.Deny("check all virtual services; name one")
	}
	if err := v.CheckGroup(ctx, groupOf(pattern)); err != nil {
		return nil, err
	}
	return v.next.DiagnoseVirtualServices(ctx, pattern)
}

func (v limited) OperateRealServer(ctx context.Context, a service.Actor, op lb.Operation) error {
	if err := v.CheckGroup(ctx, groupOf(op.Service)); err != nil {
		return err
	}
	return v.next.OperateRealServer(ctx, a, op)
}

func (v limited) GuestStatus(context.Context, string) ([]guest.Status, error) {
	return nil, v.Closed("GuestStatus")
}

func (v limited) RealServerPlan(futago.Agent) (lb.Plan, error) {
	return lb.Plan{}, v.Closed("RealServerPlan")
}

func (v limited) RealServerReport(futago.Agent, lb.Report) error {
	return v.Closed("RealServerReport")
}

func (v limited) GuestReport(context.Context, futago.Agent, guest.Report) (guest.Reply, error) {
	return guest.Reply{}, v.Closed("GuestReport")
}

func (v limited) NodeReport(context.Context, futago.Agent, groupdef.NodeReport) (futago.GroupOrders, error) {
	return futago.GroupOrders{}, v.Closed("NodeReport")
}

func (v limited) NodeEvent(context.Context, futago.Agent, groupdef.NodeEvent) error {
	return v.Closed("NodeEvent")
}

func (v limited) NodeGuests(context.Context, futago.Agent, guest.Report) (guest.Reply, error) {
	return guest.Reply{}, v.Closed("NodeGuests")
}

func (v limited) Groups(ctx context.Context) ([]futago.GroupStatus, error) {
	list, err := v.next.Groups(ctx)
	return access.Filter(list, func(g futago.GroupStatus) bool { return v.CheckPair(ctx, g.Pair) == nil }), err
}

func (v limited) Group(ctx context.Context, name string) (futago.Group, error) {
	if err := v.CheckGroup(ctx, name); err != nil {
		return futago.Group{}, err
	}
	return v.next.Group(ctx, name)
}

func (v limited) OperateGroup(ctx context.Context, a service.Actor, name string, w futago.GroupWord) (futago.Progress, error) {
	if err := v.CheckGroup(ctx, name); err != nil {
		return futago.Progress{}, err
	}
	return v.next.OperateGroup(ctx, a, name, w)
}

func (v limited) GroupHosts(ctx context.Context) ([]futago.GroupHostState, error) {
	list, err := v.next.GroupHosts(ctx)
	return access.Filter(list, func(h futago.GroupHostState) bool { return v.CheckPair(ctx, h.Pair) == nil }), err
}

func (v limited) OperateGroupHost(ctx context.Context, a service.Actor, id futago.MemberID, w futago.GroupHostWord) error {
	visible, err := v.GroupHosts(ctx)
	if err != nil {
		return err
	}
	isOwn := slices.ContainsFunc(visible, func(h futago.GroupHostState) bool { return h.Host == id })
	if !isOwn && v.Role.Scopes != nil {
		return v.Role.Deny("access node or scope %q", id)
	}
	return v.next.OperateGroupHost(ctx, a, id, w)
}

// These are closed to custom roles.

func (v limited) SetGroups(context.Context, service.Actor, []futago.Group) error {
	return v.Closed("SetGroups")
}

func (v limited) DeleteGroup(context.Context, service.Actor, string) error {
	return v.Closed("DeleteGroup")
}
