package httpapi

import (
	"context"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/site/operation"
	"github.com/futago/futago/internal/site/service"
)

// drillProbe is the nonexistent token that a drill deletes to measure the write pause.
const drillProbe = "drill"

// DrillRequest orders a drill.
type DrillRequest struct {
	Kind  futago.DrillKind `json:"kind"`
	Force bool             `json:"force,omitempty" doc:"Run even if the redundancy is not FULL."`
}

func (a *API) drillOperation(api huma.API) {
	type input struct {
		Body DrillRequest
	}
	change(a, api, huma.Operation{
		OperationID: "drill", Method: http.MethodPost, Path: "/api/v1/drill", Tags: []string{"cluster"}, Summary: "Practise a failover",
		Description: "The fault is really injected into the leader, shortly after the response, and the other manager takes over; futago drill measures that. " +
			"The history names who ordered it. It is refused with 409 when the redundancy is not FULL, during a maintenance, and within 10 s of the last switch.",
	}, rest.Only(futago.RoleAdmin), func(ctx context.Context, who service.Actor, in *input) (*body[futago.Drill], error) {
		d, err := a.o.Services.Cluster.Drill(ctx, who, in.Body.Kind, in.Body.Force)
		if err == nil {
			reportOutcome(ctx, operation.Switchover(d.Term, d.Leader.Peer()))
		}
		return &body[futago.Drill]{d}, err
	})
}
