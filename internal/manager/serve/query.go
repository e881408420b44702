package serve

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"net/url"
	"time"

	"github.com/futago/futago/internal/cluster/link"
	"github.com/futago/futago/internal/futago"
)

// fetchTimeout bounds the wait for the leader's reply.
const fetchTimeout = 10 * time.Second

// Query reads something that only the leader has in memory. The reply R is a JSON
// object. Paths, parameters and replies are shared with managers of older releases.
type Query[R any] struct {
	Path string
	// What names the reply in errors.
	What string
}

// Answer computes a reply, on the manager that Raft names as the leader.
type Answer[R any] func(context.Context, url.Values) (R, error)

// Ask answers the query on the leader, whichever manager that is.
func (q Query[R]) Ask(ctx context.Context, h *Host, params url.Values, answer Answer[R]) (reply R, _ error) {
	replica, err := h.Env.Replica()
	if err != nil {
		return reply, err
	}
	leader, ok := replica.Raft.Leader()
	if !ok {
		return reply, futago.Errorf(futago.CodeUnavailable, "there is no leader, and only the leader has %s", q.What).WithAction("see futago status")
	}
	if leader == h.Env.Member {
		return answer(ctx, params)
	}
	ctx, cancel := context.WithTimeout(ctx, fetchTimeout)
	defer cancel()
	body, err := h.Fetch(ctx, leader, (&url.URL{Path: q.Path, RawQuery: params.Encode()}).String())
	if err != nil {
		return reply, err
	}
	defer body.Close()
	return q.read(leader, body)
}

// maxLeaderReply bounds what the standby reads of one reply. The list of agents is the largest.
const maxLeaderReply = 256 << 20

// leaderFailure is the reply to a query that failed.
type leaderFailure struct {
	Error *link.Error `json:"error"`
}

func (q Query[R]) read(leader futago.MemberID, body io.Reader) (reply R, _ error) {
	var failure leaderFailure
	doc, err := io.ReadAll(io.LimitReader(body, maxLeaderReply))
	if err == nil {
		err = errors.Join(json.Unmarshal(doc, &failure), json.Unmarshal(doc, &reply))
	}
	if err != nil {
		return reply, futago.Errorf(futago.CodeUnavailable, "manager %s did not return %s", leader, q.What).Wrap(err)
	}
	return reply, failure.Error.Err()
}

// Handler answers the standby. It never forwards, so a query cannot loop.
func (Query[R]) Handler(h *Host, answer Answer[R]) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		var reply R
		err := h.Leads()
		if err == nil {
			reply, err = answer(r.Context(), r.URL.Query())
		}
		w.Header().Set("Content-Type", "application/json")
		// The standby reports a broken reply.
		if err != nil {
			_ = json.NewEncoder(w).Encode(leaderFailure{link.ErrorOf(err)})
		} else {
			_ = json.NewEncoder(w).Encode(reply)
		}
	}
}

// Handlers answer the standby's queries, by path.
type Handlers map[string]http.HandlerFunc
