package alertapi

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/notify"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/service"
)

func channelTestRoutes(r routes) {
	rest.Handle(r, huma.Operation{
		OperationID: "channel-status", Path: alert.ChannelStatusPath, Tags: []string{"alerts"}, Summary: "List the state and the backlog of each channel",
	}, rest.Only(futago.RoleViewer), func(ctx context.Context, alerts service.Alerts, _ *rest.Consistent) ([]alert.ChannelStatus, error) {
		return alerts.ChannelStatus(ctx)
	})
	schema := r.API.OpenAPI().Components.Schemas.Schema(notify.Channels.Type(), true, "")
	rest.Do(r, huma.Operation{
		OperationID: "test-draft-channel", Method: http.MethodPost, Path: "/api/v1/channel-tests", Tags: []string{"alerts"},
		Summary:     "Send a test message through a channel without storing it",
		Description: "Masked secrets are those of the stored channel. A failed delivery is a 409 with the cause.",
		RequestBody: &huma.RequestBody{Content: map[string]*huma.MediaType{"application/json": {Schema: schema}}},
	}, rest.Writes("channels"), func(ctx context.Context, alerts service.Alerts, in *rest.Body[json.RawMessage]) error {
		// Only a caller who could store the channel may test it.
		c := r.Caller(ctx)
		if err := c.Needs(notify.Channels.RoleFor(in.Body)); err != nil {
			return fmt.Errorf("%s: %w", notify.Channels.AdminField, err)
		}
		trial := r.Actor(ctx).Trying()
		trial.Request.MayWrite = c.MayWrite
		masked, err := c.Objects.ChangeObjects(ctx, trial, notify.Channels, resource.Change{Set: []json.RawMessage{in.Body}})
		if err != nil {
			return err
		}
		r.Audit(ctx).Detail = string(masked[0].Value)
		return alerts.TestChannel(ctx, r.Actor(ctx), masked[0].Name, in.Body)
	})
}
