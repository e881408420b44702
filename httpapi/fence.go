package httpapi

import (
	"context"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/failover/fence"
)

type fenceBackend interface{ Fencing() fence.Service }

type fenceStatus struct {
	Hosts []fence.HostFencing `json:"hosts"`
}

type fenceConfirmation struct {
	Host string `json:"host" enum:"a,b" doc:"The host that is powered off."`
}

type fenceDrillRequest struct {
	Device string `json:"device,omitempty" maxLength:"64" doc:"A device of the standby's host. Default: the first."`
	Force  bool   `json:"force,omitempty" doc:"Run even if redundancy is not FULL, or a group runs on that host."`
}

func (a *API) fenceOperations(api huma.API) {
	register(a, api, huma.Operation{
		OperationID: "get-fence", Method: http.MethodGet, Path: "/api/v1/fence", Tags: []string{"cluster"}, Summary: "Get the state of fencing",
		Description: "The last check of each fence device, and what waits for a host to be powered off.",
	}, futago.RoleViewer, func(ctx context.Context, _ *struct{}) (*body[fenceStatus], error) {
		b, err := optional[fenceBackend](a)
		if err != nil {
			return nil, err
		}
		return &body[fenceStatus]{fenceStatus{b.Fencing().Status(ctx)}}, nil
	})
	change(a, api, huma.Operation{
		OperationID: "confirm-fence", Method: http.MethodPost, Path: "/api/v1/fence/confirm", Tags: []string{"cluster"}, Summary: "Confirm that a host is powered off",
		Description: "Send it to the surviving manager when fencing fails. It needs no leader. A wrong confirmation can cause split brain.",
	}, futago.RoleAdmin, func(ctx context.Context, by Actor, in *body[fenceConfirmation]) (*nothing, error) {
		b, err := optional[fenceBackend](a)
		if err != nil {
			return nil, err
		}
		return nil, b.Fencing().Confirm(ctx, by.Name, futago.MemberID(in.Body.Host))
	})
	change(a, api, huma.Operation{
		OperationID: "drill-fence", Method: http.MethodPost, Path: "/api/v1/fence/drill", Tags: []string{"cluster"}, Summary: "Power the standby's host off and on",
		Description: "The drill continues after the response. GET /api/v1/fence shows its progress.",
	}, futago.RoleAdmin, func(ctx context.Context, by Actor, in *body[fenceDrillRequest]) (*body[fence.DrillResult], error) {
		b, err := optional[fenceBackend](a)
		if err != nil {
			return nil, err
		}
		r, err := b.Fencing().Drill(ctx, by.Name, in.Body.Device, in.Body.Force)
		return &body[fence.DrillResult]{r}, err
	})
}
