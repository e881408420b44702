package httpapi

import (
	"context"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/futago"
)

const switchesPath = "/api/v1/switches"

func (a *API) historyOperations(api huma.API) {
	tags := []string{"cluster"}
	type listInput struct {
		Before uint64 `query:"before" doc:"Cursor: switches of terms below this one."`
		Limit  int    `query:"limit" minimum:"1" maximum:"1000" default:"20" doc:"Page size."`
		Consistent
	}
	read(a, api, huma.Operation{
		OperationID: "list-switches", Path: switchesPath, Tags: tags, Summary: "List the failover history",
		Description: "Newest first, with the duration of each step. The newest 10,000 are kept.",
	}, rest.Reads("status"), func(ctx context.Context, in *listInput) (*body[[]futago.Switch], error) {
		if err := a.verify(ctx, in.Consistent); err != nil {
			return nil, err
		}
		list, err := a.o.Services.Cluster.Switches(ctx, in.Before, in.Limit)
		if list == nil {
			list = []futago.Switch{}
		}
		return &body[[]futago.Switch]{list}, err
	})
	op := huma.Operation{
		OperationID: "get-switch", Path: switchesPath + "/{term}", Tags: tags, Summary: "The switch of one term",
		Description: "Each term has one leader, so it has one record.",
	}
	errorsOf(&op, http.StatusNotFound)
	read(a, api, op, rest.Reads("status"), func(ctx context.Context, in *struct {
		Term uint64 `path:"term" minimum:"1"`
		Consistent
	},
	) (*body[futago.Switch], error) {
		if err := a.verify(ctx, in.Consistent); err != nil {
			return nil, err
		}
		s, err := a.o.Services.Cluster.Switch(ctx, in.Term)
		return &body[futago.Switch]{s}, err
	})
	read(a, api, huma.Operation{
		OperationID: "what-if", Path: "/api/v1/what-if", Tags: []string{"status"}, Summary: "Predict the effect of each possible fault",
		Description: "One outcome for each part that can fail, the worst first, and after each those of a second fault. It asks the members, within about a second.",
	}, rest.Reads("status"), func(ctx context.Context, _ *struct{}) (*body[futago.Forecast], error) {
		f, err := a.o.Services.Cluster.WhatIf(ctx)
		return &body[futago.Forecast]{f}, err
	})
}
