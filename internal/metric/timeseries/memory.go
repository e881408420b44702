package timeseries

import (
	"context"
	"sync"
	"sync/atomic"

	"github.com/prometheus/prometheus/promql"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/memlimit"
)

// pool is the memory that concurrent queries share.
type pool struct {
	limit int64
	used  atomic.Int64

	once      sync.Once
	evaluator *promql.Engine
}

// Monitors have their own pool, so that clients cannot make them fail.
var (
	clientPool  = sync.OnceValue(func() *pool { return &pool{limit: min(memlimit.Capacity()/5, 2<<30)} })
	monitorPool = sync.OnceValue(func() *pool { return &pool{limit: min(memlimit.Capacity()/10, 1<<30)} })
)

// reservation is one query's part of a pool.
type reservation struct {
	*pool
	bytes int64
	// budget is nil for a query that serves no request.
	budget Budget
}

// Budget raises the memory of a request to a total, and reports whether that was free.
type Budget func(bytes int64) bool

type budgetKey struct{}

// WithBudget returns a context whose queries count against the budget of their request.
func WithBudget(ctx context.Context, b Budget) context.Context {
	return context.WithValue(ctx, budgetKey{}, b)
}

func budgetOf(ctx context.Context) Budget {
	b, _ := ctx.Value(budgetKey{}).(Budget)
	return b
}

// raise reserves up to a total. It does not wait, because queries would wait for each other.
func (r *reservation) raise(total float64) error {
	if total > float64(r.limit) {
		return errTooLarge(r.limit)
	}
	more := int64(total) - r.bytes
	if more <= 0 {
		return nil
	}
	// The largest queries need more than a request can reserve, so they depend on what else is in memory.
	isLarge := r.budget != nil && int64(total) > r.limit/4
	if isLarge && !memlimit.HasRoom(int64(total)) {
		return errTooLarge(r.limit / 4)
	}
	if r.used.Add(more) > r.limit || r.budget != nil && !r.budget(int64(total)) {
		r.used.Add(-more)
		return futago.Errorf(futago.CodeUnavailable, "other queries are using the memory that this one needs").WithAction("try again")
	}
	r.bytes += more
	return nil
}

func (r *reservation) release() {
	r.used.Add(-r.bytes)
	r.bytes = 0
}

func errTooLarge(limit int64) error {
	return futago.Errorf(futago.CodeInvalid, "the query needs more than %d MiB of memory", limit>>20).
		WithAction("select fewer series, or use a shorter range or a longer step")
}
