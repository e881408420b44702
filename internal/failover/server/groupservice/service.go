// Package groupservice answers the requests about failover groups, the load balancer and guest probes.
package groupservice

import (
	"context"
	"net/url"

	"github.com/futago/futago/internal/failover/guest"
	"github.com/futago/futago/internal/failover/host/report"
	"github.com/futago/futago/internal/failover/server/coordinator"
	"github.com/futago/futago/internal/failover/server/guests"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/manager/serve"
	"github.com/futago/futago/internal/site/service"
)

// Service implements [service.Groups].
type Service struct {
	*serve.Host
	Managers Managers
	// ReportGuests takes the report of an agent on a hypervisor.
	ReportGuests func(context.Context, futago.Agent, guest.Report) (guest.Reply, error)
	// ReportHostGuests takes that of a host whose nodes are known.
	ReportHostGuests func(context.Context, guests.Host, guest.Report) (guest.Reply, error)
}

// Managers is what the managers' own group is made of.
type Managers interface {
	// Members returns the part of the status that the members report themselves.
	Members(ctx context.Context) futago.ClusterStatus
	Leader() (futago.MemberID, string)
	SwitchLeader(ctx context.Context, a service.Actor, to futago.MemberID) (futago.Progress, error)
}

var reportsQuery = serve.Query[coordinator.Status]{Path: report.Path, What: "the reports of groups"}

func (s Service) answerReports(context.Context, url.Values) (coordinator.Status, error) {
	c, _, err := s.coordinator()
	if err != nil {
		return coordinator.Status{}, err
	}
	return c.Status(), nil
}

// Reports returns the coordinator's status, from the other manager if that leads.
func (s Service) Reports(ctx context.Context) (coordinator.Status, error) {
	return reportsQuery.Ask(ctx, s.Host, nil, s.answerReports)
}

// Queries returns the handlers that answer the standby, by path.
func (s Service) Queries() serve.Handlers {
	return serve.Handlers{
		balancerQuery.Path: balancerQuery.Handler(s.Host, s.answerBalancer),
		guestsQuery.Path:   guestsQuery.Handler(s.Host, s.answerGuests),
		reportsQuery.Path:  reportsQuery.Handler(s.Host, s.answerReports),
	}
}
