package clusterapi

import (
	"context"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/failover/fence"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/site/service"
)

type fenceStatus struct {
	Hosts []fence.HostFencing `json:"hosts"`
}

type fenceConfirmation struct {
	Host string `json:"host" maxLength:"64" doc:"The host that is powered off: a, b or a node of a pair."`
}

type fenceDrillRequest struct {
	Device string `json:"device,omitempty" maxLength:"64" doc:"A device of the standby's host, or of a pair's node. Default: the standby's first."`
	Force  bool   `json:"force,omitempty" doc:"Run even if redundancy is not FULL, or a group runs on that host."`
}

func fenceRoutes(r routes) {
	rest.Handle(r, huma.Operation{
		OperationID: "get-fence", Method: http.MethodGet, Path: "/api/v1/fence", Tags: []string{"cluster"}, Summary: "Get the state of fencing",
		Description: "The last check of each fence device, and what waits for a host to be powered off.",
	}, rest.Only(futago.RoleViewer), func(ctx context.Context, cluster service.Cluster, _ *struct{}) (fenceStatus, error) {
		return fenceStatus{cluster.Fencing().Status(ctx)}, nil
	})
	rest.Do(r, huma.Operation{
		OperationID: "confirm-fence", Method: http.MethodPost, Path: "/api/v1/fence/confirm", Tags: []string{"cluster"}, Summary: "Confirm that a host is powered off",
		Description: "Send it to the surviving manager when fencing fails. It needs no leader. A wrong confirmation can cause split brain.",
	}, rest.Only(futago.RoleAdmin), func(ctx context.Context, cluster service.Cluster, in *rest.Body[fenceConfirmation]) error {
		return cluster.Fencing().Confirm(ctx, r.Actor(ctx).Name, futago.MemberID(in.Body.Host))
	})
	rest.Handle(r, huma.Operation{
		OperationID: "drill-fence", Method: http.MethodPost, Path: "/api/v1/fence/drill", Tags: []string{"cluster"}, Summary: "Power the standby's host off and on",
		Description: "The drill continues after the response. GET /api/v1/fence shows its progress.",
	}, rest.Only(futago.RoleAdmin), func(ctx context.Context, cluster service.Cluster, in *rest.Body[fenceDrillRequest]) (fence.DrillResult, error) {
		return cluster.Fencing().Drill(ctx, r.Actor(ctx).Name, in.Body.Device, in.Body.Force)
	})
}
