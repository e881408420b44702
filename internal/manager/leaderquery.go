package manager

import (
	"context"
	"net/url"

	"github.com/futago/futago/internal/manager/serve"
)

// leaderQuery is a [serve.Query] whose answer needs the manager.
type leaderQuery[R any] struct {
	path   string
	what   string
	answer func(ctx context.Context, m *Manager, params url.Values) (R, error)
}

func (q leaderQuery[R]) bind(m *Manager) (serve.Query[R], serve.Answer[R]) {
	return serve.Query[R]{Path: q.path, What: q.what}, func(ctx context.Context, params url.Values) (R, error) {
		return q.answer(ctx, m, params)
	}
}

// forward answers the query on the leader, whichever manager that is.
func (q leaderQuery[R]) forward(ctx context.Context, m *Manager, params url.Values) (R, error) {
	query, answer := q.bind(m)
	return query.Ask(ctx, m.services.Host, params, answer)
}

// serve answers the standby on the member link.
func (q leaderQuery[R]) serve(m *Manager) {
	query, answer := q.bind(m)
	m.link.Handle("GET "+q.path, query.Handler(m.services.Host, answer))
}

func serveLeaderQueries(m *Manager) {
	agentsQuery.serve(m)
	groupsQuery.serve(m)
	for path, handler := range m.services.Queries() {
		m.link.Handle("GET "+path, handler)
	}
}
