package groupservice

import (
	"context"
	"net/url"

	"github.com/futago/futago/internal/failover/lb"
	"github.com/futago/futago/internal/failover/server/balancer"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/manager/serve"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/site/service"
)

func (s Service) balancer() (*balancer.Balancer, error) {
	if l := s.Term(); l != nil {
		return l.Balancer, nil
	}
	return nil, s.NotLeading()
}

type balancerReply struct {
	Services []lb.Service `json:"services"`
	Findings []lb.Finding `json:"findings"`
}

var balancerQuery = serve.Query[balancerReply]{Path: "/peer/v1/virtual-services", What: "the status of virtual services"}

// answerBalancer returns the status or the diagnosis of some services.
func (s Service) answerBalancer(ctx context.Context, params url.Values) (reply balancerReply, _ error) {
	b, err := s.balancer()
	if err != nil {
		return reply, err
	}
	replica, err := s.Env.Replica()
	if err != nil {
		return reply, err
	}
	if pattern := params.Get("service"); params.Get("diagnose") == "true" {
		reply.Findings, err = b.Diagnose(ctx, replica, pattern)
	} else {
		reply.Services, err = b.Select(ctx, replica, pattern)
	}
	return reply, err
}

func (s Service) VirtualServices(ctx context.Context, pattern string) ([]lb.Service, error) {
	reply, err := balancerQuery.Ask(ctx, s.Host, url.Values{"service": {pattern}}, s.answerBalancer)
	return reply.Services, err
}

func (s Service) DiagnoseVirtualServices(ctx context.Context, pattern string) ([]lb.Finding, error) {
	reply, err := balancerQuery.Ask(ctx, s.Host, url.Values{"service": {pattern}, "diagnose": {"true"}}, s.answerBalancer)
	return reply.Findings, err
}

func (s Service) OperateRealServer(ctx context.Context, a service.Actor, op lb.Operation) error {
	replica, err := s.Env.Replica()
	if err != nil {
		return err
	}
	return s.WriteRecords(ctx, a, balancer.Sequence, func(b *record.Batch) error {
		return balancer.Operate(ctx, replica, b, op, lb.Drain{By: a.Name, At: s.Env.Now().UTC()})
	})
}

func (s Service) RealServerPlan(a futago.Agent) (lb.Plan, error) {
	b, err := s.balancer()
	if err != nil {
		return lb.Plan{}, err
	}
	return b.Plan(a)
}

func (s Service) RealServerReport(a futago.Agent, r lb.Report) error {
	b, err := s.balancer()
	if err != nil {
		return err
	}
	return b.Report(a, r)
}
