package httpapi

import (
	"context"
	"encoding/json"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/alert"
)

type alertBackend interface {
	Alerts(ctx context.Context, q alert.Query) (alert.Page, error)
	Alert(ctx context.Context, id uint64) (alert.Alert, error)
	OperateAlerts(ctx context.Context, a Actor, op alert.Operation) error
	// TestChannel tests the stored channel, or a draft unless that is nil.
	TestChannel(ctx context.Context, name string, draft json.RawMessage) error
}

func (a *API) alertOperations(api huma.API) {
	const path = "/api/v1/alerts"
	tags := []string{"alerts"}
	backend := func(ctx context.Context, c Consistent) (alertBackend, error) {
		if err := a.verify(ctx, c); err != nil {
			return nil, err
		}
		return limited[alertBackend](ctx, a)
	}
	type listInput struct {
		Consistent
		alert.Query
	}
	read(a, api, huma.Operation{
		OperationID: "list-alerts", Path: path, Tags: tags, Summary: "List alerts", Description: "Open alerts, worst first, with the status of each scope.",
	}, futago.RoleViewer, func(ctx context.Context, in *listInput) (*body[alert.Page], error) {
		b, err := backend(ctx, in.Consistent)
		if err != nil {
			return nil, err
		}
		page, err := b.Alerts(ctx, in.Query)
		return &body[alert.Page]{page}, err
	})
	type getInput struct {
		Consistent
		ID uint64 `path:"id"`
	}
	get := huma.Operation{
		OperationID: "get-alert", Path: path + "/{id}", Tags: tags, Summary: "Get one alert",
		Description: "Its history lists who was notified and when, or what withheld the notification.",
	}
	errorsOf(&get, http.StatusNotFound)
	read(a, api, get, futago.RoleViewer, func(ctx context.Context, in *getInput) (*body[alert.Alert], error) {
		b, err := backend(ctx, in.Consistent)
		if err != nil {
			return nil, err
		}
		v, err := b.Alert(ctx, in.ID)
		return &body[alert.Alert]{v}, err
	})
	change(a, api, huma.Operation{
		OperationID: "test-channel", Method: http.MethodPost, Path: "/api/v1/channels/{name}/test", Tags: tags, Summary: "Send a test message",
		Description: "Every request sends one. A failed delivery is a 409 with the cause.",
	}, futago.RoleOperator, func(ctx context.Context, _ Actor, in *Named) (*nothing, error) {
		b, err := optional[alertBackend](a)
		if err != nil {
			return nil, err
		}
		return nil, b.TestChannel(withWarningHeaders(ctx), in.Name, nil)
	})
	change(a, api, huma.Operation{
		OperationID: "operate-alerts", Method: http.MethodPost, Path: path + "/operations", Tags: tags, Summary: "Acknowledge, comment on, silence or resolve alerts",
		Description: "Alerts that have resolved meanwhile are skipped.",
	}, futago.RoleOperator, func(ctx context.Context, who Actor, in *body[alert.Operation]) (*nothing, error) {
		return nil, form{b: a.backend(ctx), actor: who}.OperateAlerts(ctx, in.Body)
	})
}

// OperateAlerts serves the console's forms and the REST operation.
func (f form) OperateAlerts(ctx context.Context, op alert.Operation) error {
	b, ok := f.b.(alertBackend)
	if !ok {
		return errUnsupported
	}
	return b.OperateAlerts(ctx, f.actor, op)
}
