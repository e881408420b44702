package httpapi

import (
	"context"
	"encoding/json"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago/internal/alert/notify"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/resource/warning"
)

func (a *API) channelTestOperation(api huma.API) {
	routes := kindRoutes{Info: notify.Channels.Describe(), api: api}
	op := routes.operation("test-draft-channel", http.MethodPost, "Send a test message through a channel without storing it",
		"Masked secrets are those of the stored channel. A failed delivery is a 409 with the cause.", notify.Channels.Type(), nil)
	op.Path = "/api/v1/channel-tests"
	change(a, api, op, routes.Write, func(ctx context.Context, who Actor, in *struct{ Body json.RawMessage }) (*nothing, error) {
		b, err := optional[alertBackend](a)
		if err != nil {
			return nil, err
		}
		// Only a caller who could store the channel may test it.
		dry := resource.WithRequest(ctx, &resource.Request{DryRun: true, MayWrite: callerOf(ctx).mayWrite})
		masked, err := write{API: a, to: a.backend(ctx), who: who}.apply(dry, notify.Channels, resource.Change{Set: []json.RawMessage{in.Body}})
		if err != nil {
			return nil, err
		}
		draftOf(ctx).Detail = string(masked[0].Value)
		return nil, b.TestChannel(withWarningHeaders(ctx), masked[0].Name, in.Body)
	})
}

// withWarningHeaders adds the warnings of a delivery to the response.
func withWarningHeaders(ctx context.Context) context.Context {
	return warning.WithReceiver(ctx, func(w string) { exchangeOf(ctx).AppendHeader(warning.Header, w) })
}
