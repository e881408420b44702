package httpapi

import (
	"context"
	"crypto/rand"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/site/service"
)

// change registers an operation that changes something through the log.
func change[I, O any](a *API, api huma.API, op huma.Operation, need rest.Need, f func(context.Context, service.Actor, *I) (*O, error)) {
	rest.Register(routerOf(a, api), rest.Change, op, need, func(ctx context.Context, in *I) (*O, error) {
		return f(ctx, a.actor(ctx), in)
	})
}

// prepare refuses a change early where it cannot be made, before its password
// costs anything, and takes its idempotency key.
func (a *API) prepare(ctx huma.Context, next func(huma.Context)) {
	if !a.forwarded(ctx) {
		a.takeKey(ctx, next)
	}
}

// leads refuses what a standby would refuse anyway. The local operator's
// changes are forwarded by the manager.
func (a *API) leads(c caller) error {
	leader, address := a.o.Services.Cluster.Leader()
	if c.local || leader == "" || leader == a.o.Services.Cluster.Member() {
		return nil
	}
	e := futago.Errorf(futago.CodeNotLeader, "manager %s is the standby", a.o.Services.Cluster.Member()).
		WithAction("send the change to manager %s at %s", leader, address)
	e.Leader = leader
	return e
}

// actor is who makes the change, with what its idempotency key says.
func (a *API) actor(ctx context.Context) service.Actor {
	c := callerOf(ctx)
	actor := service.Actor{Name: c.name, Local: c.local, Admin: c.role == futago.RoleAdmin, Floating: floatingConn(ctx) != nil}
	actor.Request = requestIn(ctx)
	k := keyOf(ctx)
	if k == nil {
		_, _ = rand.Read(actor.Proposal[:]) // never fails
		return actor
	}
	actor.Proposal, actor.Repeated = k.claim.Proposal, k.repeated
	if !k.dryRun {
		actor.Claim = new(k.claim)
	}
	return actor
}

// keyed reports whether the client can repeat the change that ctx belongs to.
func keyed(ctx context.Context) bool { return keyOf(ctx) != nil }
