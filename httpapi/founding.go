package httpapi

import (
	"context"
	"reflect"
	"slices"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago/httpapi/internal/rest"
)

// hostOperations concern the managers' hosts. An operator may need them to give a new cluster its first leader.
var hostOperations = []string{
	"status", "what-if", "diag", "diary", "create-join-token", "put-third-vote", "get-fence", "confirm-fence", "switch",
	"backup", // it copies this host's database, and states the last entry that it has
}

// needsFounding reports whether an operation waits for the cluster's initial state.
func needsFounding(op *huma.Operation, mode rest.Mode) bool {
	return mode != rest.Local && !slices.Contains(hostOperations, op.OperationID)
}

// afterFounding delays a handler until this manager has the cluster's initial state.
func (a *API) afterFounding(f handler) handler {
	cluster := a.o.Services.Cluster
	return func(ctx context.Context, in reflect.Value) (reflect.Value, error) {
		if err := cluster.AwaitFounding(ctx); err != nil {
			return reflect.Value{}, err
		}
		return f(ctx, in)
	}
}
