package batch

import "context"

// PlanLimit asks for the first starts of each of some triggers, instead of one page of the
// starts of all. It travels in the context, because the backend's method is released.
type PlanLimit struct {
	Triggers []string
	Each     int
}

type planLimitKey struct{}

// WithPlanLimit returns a context that carries a limit.
func WithPlanLimit(ctx context.Context, l PlanLimit) context.Context {
	return context.WithValue(ctx, planLimitKey{}, l)
}

// PlanLimitOf returns the limit of a context, if it has one.
func PlanLimitOf(ctx context.Context) (PlanLimit, bool) {
	l, ok := ctx.Value(planLimitKey{}).(PlanLimit)
	return l, ok
}
