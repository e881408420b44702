package timeseries

import (
	"context"
	"errors"
	"slices"
	"sync"

	"github.com/prometheus/prometheus/promql"
	"github.com/prometheus/prometheus/promql/parser"
	"github.com/prometheus/prometheus/util/annotations"
)

// longWindow is the number of samples from which a step checks for the end of its query.
const longWindow = 32

// contexts has the contexts of queries in progress, by the address of each range function's
// first argument. The argument is not a usable key, because the engine replaces subqueries.
var contexts sync.Map

// The engine checks its context between the series of a range function, but not between the
// steps of one series, which can take hours with long windows.
func init() {
	for name, f := range parser.Functions {
		call := promql.FunctionCalls[name]
		if call == nil || !takesRange(f) {
			continue
		}
		promql.FunctionCalls[name] = func(in []promql.Vector, window promql.Matrix, args parser.Expressions, h *promql.EvalNodeHelper) (promql.Vector, annotations.Annotations) {
			if len(window) > 0 && len(window[0].Floats) >= longWindow {
				stopIfDone(&args[0])
			}
			return call(in, window, args, h)
		}
	}
}

func takesRange(f *parser.Function) bool { return slices.Contains(f.ArgTypes, parser.ValueTypeMatrix) }

// stopIfDone panics, as the engine's own functions do to fail a query.
func stopIfDone(key *parser.Expr) {
	const phase = "expression evaluation"
	found, _ := contexts.Load(key)
	switch ctx, ok := found.(context.Context); {
	case !ok || ctx.Err() == nil:
	case errors.Is(ctx.Err(), context.DeadlineExceeded):
		panic(promql.ErrQueryTimeout(phase))
	default:
		panic(promql.ErrQueryCanceled(phase))
	}
}

// execute runs a query until it completes, times out or is cancelled.
func execute(ctx context.Context, q promql.Query) *promql.Result {
	ctx, cancel := context.WithTimeout(ctx, maxQueryTime)
	defer cancel()
	var keys []*parser.Expr
	parser.Inspect(q.Statement(), func(n parser.Node, _ []parser.Node) error {
		if call, ok := n.(*parser.Call); ok && takesRange(call.Func) {
			keys = append(keys, &call.Args[0])
			contexts.Store(&call.Args[0], ctx)
		}
		return nil
	})
	defer func() {
		for _, key := range keys {
			contexts.Delete(key)
		}
	}()
	return q.Exec(ctx)
}
