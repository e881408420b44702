package httpapi

import (
	"context"
	"net/http"

	"github.com/danielgtaylor/huma/v2"
	"github.com/go-chi/chi/v5"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/failover/lb"
)

type balancerBackend interface {
	VirtualServices(ctx context.Context, pattern string) ([]lb.Service, error)
	DiagnoseVirtualServices(ctx context.Context, pattern string) ([]lb.Finding, error)
	OperateRealServer(ctx context.Context, a Actor, op lb.Operation) error
	RealServerPlan(a futago.Agent) (lb.Plan, error)
	RealServerReport(a futago.Agent, r lb.Report) error
}

// virtualServices is empty for a backend without a load balancer.
func (a *API) virtualServices(ctx context.Context, pattern string) ([]lb.Service, error) {
	if b, ok := a.o.Backend.(balancerBackend); ok {
		return b.VirtualServices(ctx, pattern)
	}
	return []lb.Service{}, nil
}

// VirtualServices serves the console of a custom role. Roles do not limit groups by name.
func (v *roleView) VirtualServices(ctx context.Context, pattern string) ([]lb.Service, error) {
	if b, ok := v.fullBackend.(balancerBackend); ok && v.reads("groups") {
		return b.VirtualServices(ctx, pattern)
	}
	return nil, nil
}

func (a *API) balancerOperations(api huma.API) {
	tags := []string{"groups"}
	type input struct {
		Consistent
		Service string `query:"service" maxLength:"129" doc:"GROUP or GROUP/RESOURCE. The default is all services."`
	}
	status := huma.Operation{
		OperationID: "list-virtual-services", Path: lb.StatusPath, Tags: tags, Summary: "List virtual services with their real servers",
		Description: "Directors report states, connections and rates to the leader; a standby asks it.",
	}
	errorsOf(&status, http.StatusNotFound)
	read(a, api, status, futago.RoleViewer, func(ctx context.Context, in *input) (*body[[]lb.Service], error) {
		if err := a.verify(ctx, in.Consistent); err != nil {
			return nil, err
		}
		list, err := a.virtualServices(ctx, in.Service)
		return &body[[]lb.Service]{list}, err
	})
	diagnose := huma.Operation{
		OperationID: "diagnose-virtual-services", Path: lb.CheckPath, Tags: tags, Summary: "Explain why traffic does not flow",
		Description: "The agents of the real servers inspect their hosts. The request waits up to 6 s for them.",
	}
	errorsOf(&diagnose, http.StatusNotFound)
	read(a, api, diagnose, futago.RoleOperator, func(ctx context.Context, in *input) (*body[[]lb.Finding], error) {
		if err := a.verify(ctx, in.Consistent); err != nil {
			return nil, err
		}
		b, err := optional[balancerBackend](a)
		if err != nil {
			return nil, err
		}
		list, err := b.DiagnoseVirtualServices(ctx, in.Service)
		return &body[[]lb.Finding]{list}, err
	})
	change(a, api, huma.Operation{
		OperationID: "operate-real-server", Method: http.MethodPost, Path: lb.OperationPath, Tags: tags, Summary: "Drain or enable a real server",
		Description: "The response comes once the change is committed. The server's state shows when it has taken effect.",
	}, futago.RoleOperator, func(ctx context.Context, who Actor, in *body[lb.Operation]) (*nothing, error) {
		b, err := optional[balancerBackend](a)
		if err != nil {
			return nil, err
		}
		return nil, b.OperateRealServer(ctx, who, in.Body)
	})
}

func (a *API) realServerRoutes(r chi.Router) {
	b, err := optional[balancerBackend](a)
	if err != nil {
		return
	}
	r.Post(lb.PlanPath, agentCall(a, maxAgentOutput, func(w http.ResponseWriter, r *http.Request, who futago.Agent, _ struct{}) {
		plan, err := b.RealServerPlan(who)
		a.reply(w, r, plan, err)
	}))
	r.Post(lb.ReportPath, agentCall(a, lb.MaxReportBytes, func(w http.ResponseWriter, r *http.Request, who futago.Agent, in lb.Report) {
		a.reply(w, r, nil, b.RealServerReport(who, in))
	}))
}
