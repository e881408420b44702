package agentapi

import (
	"context"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/run/winrm"
	"github.com/futago/futago/internal/site/service"
)

func winrmRoutes(r routes) {
	rest.Handle(r, huma.Operation{
		OperationID: "call-winrm", Method: http.MethodPost, Path: winrm.Path, Tags: []string{"runs"}, Summary: "Query or change a node through WinRM",
		Description: "The manager uses the node's credentials. A repeated set or invoke is refused (409), because results are not stored.",
	}, rest.Only(futago.RoleOperator), func(ctx context.Context, agents service.Agents, in *rest.Body[winrm.Call]) (winrm.CallResult, error) {
		return agents.CallWinRM(ctx, r.Actor(ctx), in.Body)
	})
}
