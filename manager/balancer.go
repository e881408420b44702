package manager

import (
	"context"
	"net/netip"
	"net/url"

	"github.com/futago/futago"
	"github.com/futago/futago/httpapi"
	"github.com/futago/futago/internal/failover/lb"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/manager/agents"
	"github.com/futago/futago/manager/internal/balancer"
)

func (m *Manager) directorAddresses() (list []netip.Addr) {
	for member, a := range m.dir.Node().Members {
		for _, hostPort := range []string{a.Cluster, a.API} {
			if at, err := netip.ParseAddrPort(hostPort); err == nil && member != futago.MemberW {
				list = append(list, at.Addr())
			}
		}
	}
	return list
}

func (s service) balancer() (*balancer.Balancer, error) {
	if l := s.m.leadership.Load(); l != nil {
		return l.Balancer, nil
	}
	return nil, s.ofLeader(agents.ErrNotLeading)
}

// balancerStatus is empty on the standby.
func (m *Manager) balancerStatus() []lb.Service {
	if l := m.leadership.Load(); l != nil {
		return l.Balancer.Status()
	}
	return nil
}

// RealServerRevision tells the list of agents which load balancer plan is current.
func (o orders) RealServerRevision(nodes []futago.FacilityID) (revision string, known bool) {
	if l := o.m.leadership.Load(); l != nil {
		return l.Balancer.Revision(nodes)
	}
	return "", false
}

type balancerReply struct {
	Services []lb.Service `json:"services"`
	Findings []lb.Finding `json:"findings"`
}

var balancerQuery = leaderQuery[balancerReply]{"/peer/v1/virtual-services", "the status of virtual services", queryBalancer}

// queryBalancer returns the status or the diagnosis of some services.
func queryBalancer(ctx context.Context, m *Manager, params url.Values) (reply balancerReply, _ error) {
	b, err := service{m}.balancer()
	if err != nil {
		return reply, err
	}
	ses, err := m.session()
	if err != nil {
		return reply, err
	}
	if pattern := params.Get("service"); params.Get("diagnose") == "true" {
		reply.Findings, err = b.Diagnose(ctx, ses.replica, pattern)
	} else {
		reply.Services, err = b.Select(ctx, ses.replica, pattern)
	}
	return reply, err
}

func (s service) VirtualServices(ctx context.Context, pattern string) ([]lb.Service, error) {
	reply, err := balancerQuery.forward(ctx, s.m, url.Values{"service": {pattern}})
	return reply.Services, err
}

func (s service) DiagnoseVirtualServices(ctx context.Context, pattern string) ([]lb.Finding, error) {
	reply, err := balancerQuery.forward(ctx, s.m, url.Values{"service": {pattern}, "diagnose": {"true"}})
	return reply.Findings, err
}

func (s service) OperateRealServer(ctx context.Context, a httpapi.Actor, op lb.Operation) error {
	ses, err := s.m.session()
	if err != nil {
		return err
	}
	return s.writeRecords(ctx, a, balancer.Sequence, func(b *record.Batch) error {
		return balancer.Operate(ctx, ses.replica, b, op, lb.Drain{By: a.Name, At: s.m.now().UTC()})
	})
}

func (s service) RealServerPlan(a futago.Agent) (lb.Plan, error) {
	b, err := s.balancer()
	if err != nil {
		return lb.Plan{}, err
	}
	return b.Plan(a)
}

func (s service) RealServerReport(a futago.Agent, r lb.Report) error {
	b, err := s.balancer()
	if err != nil {
		return err
	}
	return b.Report(a, r)
}
