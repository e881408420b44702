package manager

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"net/url"

	"github.com/futago/futago"
	"github.com/futago/futago/cluster/link"
)

// maxLeaderReply bounds what the standby reads of one reply. The list of agents is the largest.
const maxLeaderReply = 256 << 20

// leaderQuery reads something that only the leader has in memory. The reply R is a JSON
// object. Paths, parameters and replies are shared with managers of older releases.
type leaderQuery[R any] struct {
	path string
	// what names the reply in errors.
	what string
	// answer runs on the manager that Raft names as the leader.
	answer func(ctx context.Context, m *Manager, params url.Values) (R, error)
}

// leaderFailure is the reply to a query that failed.
type leaderFailure struct {
	Error *link.Error `json:"error"`
}

// forward answers the query on the leader, whichever manager that is.
func (q leaderQuery[R]) forward(ctx context.Context, m *Manager, params url.Values) (reply R, _ error) {
	ses, err := m.session()
	if err != nil {
		return reply, err
	}
	leader, ok := ses.raft.Leader()
	if !ok {
		return reply, futago.Errorf(futago.CodeUnavailable, "there is no leader, and only the leader has %s", q.what).WithAction("see futago status")
	}
	if leader == m.node.Member {
		return q.answer(ctx, m, params)
	}
	ctx, cancel := context.WithTimeout(ctx, fetchTimeout)
	defer cancel()
	body, err := m.link.Fetch(ctx, leader, (&url.URL{Path: q.path, RawQuery: params.Encode()}).String())
	if err != nil {
		return reply, err
	}
	defer body.Close()
	return q.read(leader, body)
}

func (q leaderQuery[R]) read(leader futago.MemberID, body io.Reader) (reply R, _ error) {
	var failure leaderFailure
	doc, err := io.ReadAll(io.LimitReader(body, maxLeaderReply))
	if err == nil {
		err = errors.Join(json.Unmarshal(doc, &failure), json.Unmarshal(doc, &reply))
	}
	if err != nil {
		return reply, futago.Errorf(futago.CodeUnavailable, "manager %s did not return %s", leader, q.what).Wrap(err)
	}
	return reply, failure.Error.Err()
}

// serve answers the standby on the member link. It never forwards, so a query cannot loop.
func (q leaderQuery[R]) serve(m *Manager) {
	m.link.Handle("GET "+q.path, func(w http.ResponseWriter, r *http.Request) {
		var reply R
		err := service{m}.leads()
		if err == nil {
			reply, err = q.answer(r.Context(), m, r.URL.Query())
		}
		w.Header().Set("Content-Type", "application/json")
		// The standby reports a broken reply.
		if err != nil {
			_ = json.NewEncoder(w).Encode(leaderFailure{link.ErrorOf(err)})
		} else {
			_ = json.NewEncoder(w).Encode(reply)
		}
	})
}

func serveLeaderQueries(m *Manager) {
	agentsQuery.serve(m)
	balancerQuery.serve(m)
	evidenceQuery.serve(m)
	groupsQuery.serve(m)
	guestsQuery.serve(m)
	monitorsQuery.serve(m)
	summaryQuery.serve(m)
}
