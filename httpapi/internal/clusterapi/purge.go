package clusterapi

import (
	"context"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource/retention"
	"github.com/futago/futago/internal/site/service"
)

func purgeRoutes(r routes) {
	rest.Handle(r, huma.Operation{
		OperationID: "purge-events", Method: http.MethodPost, Path: retention.PurgePath, Tags: []string{"events"}, Summary: "Delete old events",
		Description: "One request works for about two seconds. Repeat it while the reply has next.",
	}, rest.Only(futago.RoleAdmin), func(ctx context.Context, cluster service.Cluster, in *rest.Body[retention.PurgeRequest]) (retention.PurgeResult, error) {
		return cluster.Purge(ctx, r.Actor(ctx), in.Body)
	})
}
