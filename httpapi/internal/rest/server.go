package rest

import (
	"context"
	"net/http"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/resource/retention"
	"github.com/futago/futago/internal/site/service"
)

// Timeout bounds the work for one request, apart from streams.
const Timeout = 30 * time.Second

// Server is what routes use of the API. Each context is that of a request.
type Server interface {
	// Wrap adds what all operations have in common to one and its handler.
	Wrap(op *huma.Operation, route Route, f Handler) Handler
	// AtLeader is the middleware of a read that only the leader can answer.
	AtLeader(ctx huma.Context, next func(huma.Context))

	Caller(ctx context.Context) Caller
	// Actor is who makes the change, with the ID that makes its repetition harmless.
	Actor(ctx context.Context) service.Actor
	// Audit returns the audit entry in progress.
	Audit(ctx context.Context) *access.Entry
	SkipAudit(ctx context.Context)
	// Warn adds a warning to the response.
	Warn(ctx context.Context, text string)
	// Report adds the outcome of the request's operation to the response.
	Report(ctx context.Context, p futago.Progress)
	VerifyRead(ctx context.Context) error
	Now() time.Time

	// The rest is for routes outside the OpenAPI document.

	// Guard admits the callers of a route. Only its refusals are audited.
	Guard(route string, need Need, next http.HandlerFunc) http.HandlerFunc
	// Admit receives a body of up to maxBody bytes, and reserves memory until the request ends.
	Admit(w http.ResponseWriter, r *http.Request, route string, maxBody int64) error
	// Relay sends a request to the leader, and reports whether that is another manager.
	Relay(ctx context.Context, w http.ResponseWriter, r *http.Request) (standby bool, err error)
	// RelayForm sends a form to the leader, and reports whether that has answered.
	RelayForm(w http.ResponseWriter, r *http.Request) (answered bool, err error)
	// Status returns the HTTP status of an error.
	Status(ctx context.Context, err error) int
	// Refuse answers with a problem document. Invalid is the status of [futago.CodeInvalid].
	Refuse(ctx context.Context, w http.ResponseWriter, r *http.Request, err error, invalid int)
}

// Caller is who makes a request, with everything that it can reach, within the limits of its role.
type Caller struct {
	service.Services
	Name string
	// Role is the built-in role that the caller has on this route.
	Role futago.Role
	// Needs refuses a caller below a built-in role.
	Needs func(futago.Role) error
	// MayWrite refuses a kind that the caller cannot change without limits.
	MayWrite func(resource.Info) error
	// ChangeRepository refuses a caller who cannot change all nodes.
	ChangeRepository func(context.Context, service.Actor, func(*node.Edit) error) ([]node.Difference, error)
}

// WarnOfGap warns if a search begins before its history is complete.
func WarnOfGap(ctx context.Context, server Server, history retention.Name, s service.Search) {
	gap := service.Gap(ctx, server.Caller(ctx).Objects, history, s)
	if gap != nil {
		server.Warn(ctx, fact.Text(gap))
	}
}
