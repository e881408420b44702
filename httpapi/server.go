package httpapi

import (
	"context"
	"net/http"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/resource/warning"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/site/service"
)

// server implements [rest.Server], which documents the methods.
type server struct{ a *API }

func routerOf(a *API, api huma.API) rest.Router { return rest.Router{Server: server{a}, API: api} }

func (s server) Wrap(op *huma.Operation, route rest.Route, f handler) handler {
	switch route.Mode {
	case rest.Read:
		op.Method = http.MethodGet
		op.Middlewares = append(huma.Middlewares{s.a.forwardStrongRead}, op.Middlewares...)
		_, canBeStrong := route.Input.FieldByName("Consistency")
		if canBeStrong {
			op.Parameters = append(op.Parameters, forwardParameter())
		}
		if readsHistory(op.Path) {
			f = inTurn(f)
		}
	case rest.Change:
		op.Parameters = append(op.Parameters, keyParameter(), forwardParameter())
		errorsOf(op, http.StatusNotFound, http.StatusConflict, http.StatusMisdirectedRequest, http.StatusGatewayTimeout, http.StatusInsufficientStorage)
		op.Middlewares = append(huma.Middlewares{s.a.prepare}, op.Middlewares...)
		f = withTestOutcome(op.OperationID, s.a.withKey(op, route.Output, f))
	case rest.Local:
	}
	if needsFounding(op, route.Mode) {
		f = s.a.afterFounding(f)
	}
	return s.a.wrap(op, route, f)
}

func (s server) AtLeader(ctx huma.Context, next func(huma.Context)) {
	if !s.a.forwarded(ctx) {
		next(ctx)
	}
}

func (s server) Caller(ctx context.Context) rest.Caller {
	c := callerOf(ctx)
	v := s.a.services(ctx)
	return rest.Caller{
		Services: v, Name: c.name, Role: c.role, MayWrite: c.mayWrite,
		Needs: func(role futago.Role) error { return allows(c, role) },
		ChangeRepository: func(ctx context.Context, a service.Actor, edit func(*node.Edit) error) ([]node.Difference, error) {
			if err := c.mayWrite(kinds.Nodes.Info); err != nil {
				return nil, err
			}
			return v.Nodes.ChangeRepository(ctx, a, edit)
		},
	}
}

func (s server) Actor(ctx context.Context) service.Actor { return s.a.actor(ctx) }

func (server) Audit(ctx context.Context) *access.Entry { return &draftOf(ctx).Entry }

func (server) SkipAudit(ctx context.Context) { draftOf(ctx).skip = true }

func (server) Warn(ctx context.Context, text string) {
	exchangeOf(ctx).AppendHeader(warning.Header, text)
}

func (server) Report(ctx context.Context, p futago.Progress) { reportOutcome(ctx, p) }

func (s server) VerifyRead(ctx context.Context) error { return s.a.o.Services.Cluster.VerifyRead(ctx) }

func (s server) Now() time.Time { return s.a.o.Now() }

func (s server) Guard(route string, need rest.Need, next http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		c, err := callerOf(r.Context()).meet(route, need)
		if err != nil {
			writeProblem(w, r, s.a.problem(r.Context(), err))
			return
		}
		s.SkipAudit(r.Context())
		next(w, withCaller(r, c))
	}
}

func (server) Admit(w http.ResponseWriter, r *http.Request, route string, maxBody int64) error {
	need := needOf(route)
	need.MaxBody = maxBody
	return admit(w, r, need, nil)
}

func (s server) Relay(ctx context.Context, w http.ResponseWriter, r *http.Request) (bool, error) {
	cluster := s.a.o.Services.Cluster
	if s.a.leads(caller{}) == nil {
		return false, nil
	}
	return true, cluster.ForwardChange(ctx, w, r, callerOf(ctx).local)
}

func (s server) RelayForm(w http.ResponseWriter, r *http.Request) (bool, error) {
	return s.a.forwardForm(w, r, caller{})
}

func (s server) Status(ctx context.Context, err error) int { return s.a.problem(ctx, err).Status }

func (s server) Refuse(ctx context.Context, w http.ResponseWriter, r *http.Request, err error, invalid int) {
	p := s.a.problem(ctx, err)
	if p.Status == http.StatusUnprocessableEntity {
		p.Status = invalid
		p.Title = http.StatusText(invalid)
	}
	writeProblem(w, r, p)
}
