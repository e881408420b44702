package rest

import (
	"context"

	"github.com/futago/futago/internal/resource/warning"
)

// WithWarnings returns a context whose warnings are added to the response.
func WithWarnings(ctx context.Context, server Server) context.Context {
	return warning.WithReceiver(ctx, func(text string) { server.Warn(ctx, text) })
}
