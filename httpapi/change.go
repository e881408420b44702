package httpapi

import (
	"context"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"hash"
	"io"
	"strings"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humachi"

	"github.com/futago/futago/httpapi/internal/compact"
	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/site/service"
	"github.com/futago/futago/raftfsm/command"
)

const keyHeader = "Idempotency-Key"

// pending is a change whose request is being read.
type pending struct {
	// hash covers all that identifies the request, apart from JSON whitespace. It is nil without a key.
	hash hash.Hash
}

type pendingKey struct{}

// hashingBody hashes a request's body as it is read.
type hashingBody struct {
	io.ReadCloser
	hash io.Writer
}

func (b hashingBody) Read(p []byte) (int, error) {
	n, err := b.ReadCloser.Read(p)
	_, _ = b.hash.Write(p[:n]) // hashes never fail
	return n, err
}

func keyParameter() *huma.Param {
	return &huma.Param{
		Name: keyHeader, In: "header", Schema: &huma.Schema{Type: huma.TypeString, Examples: []any{"6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c"}},
		Description: "32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.",
	}
}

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

// takeKey prepares the proposal ID of a request with an idempotency key.
func (a *API) takeKey(ctx huma.Context, next func(huma.Context)) {
	c := callerOf(ctx.Context())
	p := &pending{}
	if key := ctx.Header(keyHeader); key != "" {
		raw, err := hex.DecodeString(strings.ReplaceAll(key, "-", ""))
		if err != nil || len(raw) != len(command.ID{}) {
			a.refuse(ctx, futago.Errorf(futago.CodeInvalid, "header.%s: %q is not a valid key", keyHeader, key).
				WithAction("send 32 hexadecimal digits or a UUID, generated randomly for each change"))
			return
		}
		p.hash = hmac.New(sha256.New, a.o.SessionKey[:])
		r, _ := humachi.Unwrap(ctx)
		for _, s := range []string{"idempotency key", string(raw), c.name, r.Method, r.URL.Path} {
			writeFramed(p.hash, s)
		}
		tokens := io.Writer(p.hash)
		if kind := ctx.Header("Content-Type"); kind == "" || strings.Contains(kind, "json") {
			tokens = &compact.Writer{To: p.hash}
		}
		r.Body = hashingBody{r.Body, tokens}
	}
	next(huma.WithValue(ctx, pendingKey{}, p))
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

// actor is who makes the change, with the proposal id. From a key, the id is
// derived together with the whole request, so that the same key under another
// request is another change and not a silent nothing.
func (a *API) actor(ctx context.Context) service.Actor {
	c := callerOf(ctx)
	actor := service.Actor{Name: c.name, Local: c.local, Admin: c.role == futago.RoleAdmin}
	if p, ok := ctx.Value(pendingKey{}).(*pending); ok && p.hash != nil {
		actor.Proposal = command.ID(p.hash.Sum(nil))
		return actor
	}
	_, _ = rand.Read(actor.Proposal[:]) // never fails
	return actor
}

// keyed reports whether the client can repeat the change that ctx belongs to.
func keyed(ctx context.Context) bool {
	p, ok := ctx.Value(pendingKey{}).(*pending)
	return ok && p.hash != nil
}
