package alertapi

import (
	"context"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/resource/retention"
	"github.com/futago/futago/internal/site/service"
)

func alertRoutes(r routes) {
	const path = "/api/v1/alerts"
	tags := []string{"alerts"}
	type listInput struct {
		rest.Consistent
		alert.Query
	}
	rest.Handle(r, huma.Operation{
		OperationID: "list-alerts", Path: path, Tags: tags, Summary: "List alerts", Description: "Open alerts, worst first, with the status of each scope.",
	}, rest.Reads("alerts"), func(ctx context.Context, alerts service.Alerts, in *listInput) (alert.Page, error) {
		page, err := alerts.Alerts(ctx, in.Query)
		empty := err == nil && len(page.Alerts) == 0 && page.Next == 0 && in.Resolved
		rest.WarnOfGap(ctx, r, retention.Alerts, service.Search{From: in.From, To: in.To, Empty: empty})
		return page, err
	})
	type getInput struct {
		rest.Consistent
		ID uint64 `path:"id"`
	}
	get := huma.Operation{
		OperationID: "get-alert", Path: path + "/{id}", Tags: tags, Summary: "Get one alert",
		Description: "Its history lists who was notified and when, or what withheld the notification.",
	}
	rest.Errors(&get, http.StatusNotFound)
	rest.Handle(r, get, rest.Reads("alerts"), func(ctx context.Context, alerts service.Alerts, in *getInput) (alert.Alert, error) {
		return alerts.Alert(ctx, in.ID)
	})
	rest.Do(r, huma.Operation{
		OperationID: "test-channel", Method: http.MethodPost, Path: "/api/v1/channels/{name}/test", Tags: tags, Summary: "Send a test message",
		Description: "A failed delivery is a 409 with the cause.",
	}, rest.Operates("channels"), func(ctx context.Context, alerts service.Alerts, in *rest.Named) error {
		return alerts.TestChannel(ctx, r.Actor(ctx), in.Name, nil)
	})
	rest.Do(r, huma.Operation{
		OperationID: "operate-alerts", Method: http.MethodPost, Path: path + "/operations", Tags: tags, Summary: "Acknowledge, comment on, silence or resolve alerts",
		Description: "Alerts that it would not change are skipped, and so are resolved ones. Those take a comment for an hour.",
	}, rest.Operates("alerts"), func(ctx context.Context, alerts service.Alerts, in *rest.Body[alert.Operation]) error {
		_, err := alerts.OperateAlerts(ctx, r.Actor(ctx), in.Body)
		return err
	})
}
