package httpapi

import (
	"context"
	"reflect"
	"slices"
	"strings"

	"github.com/futago/futago/internal/host/cpuqueue"
)

// readsHistory reports whether a route lists what has happened, and so can take long.
func readsHistory(path string) bool {
	name := strings.TrimPrefix(path, "/api/v1/")
	return strings.HasPrefix(name, "reports/") || slices.Contains([]string{"alerts", "audit", "events", "runs", "sessions", "timeline"}, name)
}

// inTurn keeps many readers from delaying writes.
func inTurn(f handler) handler {
	return func(ctx context.Context, in reflect.Value) (reflect.Value, error) {
		ctx, done := cpuqueue.AwaitReader(ctx)
		defer done()
		return f(ctx, in)
	}
}
