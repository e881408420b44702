package groupapi

import (
	"context"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/failover/lb"
	"github.com/futago/futago/internal/site/service"
)

func balancerRoutes(r routes) {
	tags := []string{"groups"}
	type input struct {
		rest.Consistent
		Service string `query:"service" maxLength:"129" doc:"GROUP or GROUP/RESOURCE. The default is all services."`
	}
	status := huma.Operation{
		OperationID: "list-virtual-services", Path: lb.StatusPath, Tags: tags, Summary: "List virtual services with their real servers",
		Description: "Directors report states, connections and rates to the leader; a standby asks it.",
	}
	rest.Errors(&status, http.StatusNotFound)
	rest.Handle(rest.ForCaller(r.Router), status, rest.Reads("groups"), func(ctx context.Context, c rest.Caller, in *input) ([]lb.Service, error) {
		return c.Groups.VirtualServices(ctx, in.Service)
	})
	diagnose := huma.Operation{
		OperationID: "diagnose-virtual-services", Path: lb.CheckPath, Tags: tags, Summary: "Explain why traffic does not flow",
		Description: "The agents of the real servers inspect their hosts. The request waits up to 6 s for them.",
	}
	rest.Errors(&diagnose, http.StatusNotFound)
	rest.Handle(r, diagnose, rest.Operates("groups"), func(ctx context.Context, groups service.Groups, in *input) ([]lb.Finding, error) {
		return groups.DiagnoseVirtualServices(ctx, in.Service)
	})
	rest.Do(r, huma.Operation{
		OperationID: "operate-real-server", Method: http.MethodPost, Path: lb.OperationPath, Tags: tags, Summary: "Drain or enable a real server",
		Description: "The response comes once the change is committed. The server's state shows when it has taken effect.",
	}, rest.Operates("groups"), func(ctx context.Context, groups service.Groups, in *rest.Body[lb.Operation]) error {
		return groups.OperateRealServer(ctx, r.Actor(ctx), in.Body)
	})
}
