package clusterapi

import (
	"context"
	"net/http"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/site/service"
)

type clockConfirmation struct {
	Member string `json:"member" enum:"a,b" doc:"The manager whose clock is right."`
}

type confirmedClock struct {
	Time time.Time `json:"time" doc:"The log's new time."`
}

type safeModeEnd struct {
	Resumed []string `json:"resumed" doc:"The objects and tasks that run again."`
}

func safeguardRoutes(r routes) {
	rest.Handle(r, huma.Operation{
		OperationID: "confirm-clock", Method: http.MethodPost, Path: "/api/v1/clock/confirm", Tags: []string{"cluster"}, Summary: "Confirm a manager's clock",
		Description: "The clock becomes the log's time. Retention then deletes whatever is too old by it.",
	}, rest.Only(futago.RoleAdmin), func(ctx context.Context, cluster service.Cluster, in *rest.Body[clockConfirmation]) (confirmedClock, error) {
		now, err := cluster.ConfirmClock(ctx, r.Actor(ctx), futago.MemberID(in.Body.Member))
		return confirmedClock{now}, err
	})
	rest.Handle(r, huma.Operation{
		OperationID: "end-safe-mode", Method: http.MethodPost, Path: "/api/v1/safe-mode/end", Tags: []string{"cluster"}, Summary: "End safe mode",
		Description: "The objects and tasks that were suspended after repeated crashes run again.",
	}, rest.Only(futago.RoleAdmin), func(ctx context.Context, cluster service.Cluster, _ *struct{}) (safeModeEnd, error) {
		resumed, err := cluster.EndSafeMode(ctx, r.Actor(ctx))
		return safeModeEnd{append([]string{}, resumed...)}, err
	})
}
