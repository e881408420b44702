package httpapi

import (
	"context"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/resource/retention"
)

type purgeBackend interface {
	Purge(ctx context.Context, a Actor, r retention.PurgeRequest) (retention.PurgeResult, error)
}

func (a *API) purgeOperation(api huma.API) {
	change(a, api, huma.Operation{
		OperationID: "purge-events", Method: http.MethodPost, Path: retention.PurgePath, Tags: []string{"events"}, Summary: "Delete old events",
		Description: "One request works for about two seconds. Repeat it while the reply has next.",
	}, futago.RoleAdmin, func(ctx context.Context, by Actor, in *body[retention.PurgeRequest]) (*body[retention.PurgeResult], error) {
		b, err := optional[purgeBackend](a)
		if err != nil {
			return nil, err
		}
		res, err := b.Purge(ctx, by, in.Body)
		return &body[retention.PurgeResult]{res}, err
	})
}
