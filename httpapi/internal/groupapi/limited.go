package groupapi

import (
	"context"

	"github.com/futago/futago"
	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/failover/guest"
	"github.com/futago/futago/internal/failover/lb"
	"github.com/futago/futago/internal/site/subject"
)

// limited is the service as a custom role sees it.
type limited struct {
	rest.Limits
	next subject.Groups // not embedded: a new method must state its limits to compile
}

// Limited returns the service within the limits of a custom role.
func Limited(next subject.Groups, limits rest.Limits) subject.Groups { return limited{limits, next} }

func (v limited) VirtualServices(ctx context.Context, pattern string) ([]lb.Service, error) {
	if !v.Reads("groups") {
		return nil, nil
	}
	return v.next.VirtualServices(ctx, pattern)
}

// Roles do not limit groups by name.

func (v limited) DiagnoseVirtualServices(ctx context.Context, pattern string) ([]lb.Finding, error) {
	return v.next.DiagnoseVirtualServices(ctx, pattern)
}

func (v limited) OperateRealServer(ctx context.Context, a subject.Actor, op lb.Operation) error {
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
