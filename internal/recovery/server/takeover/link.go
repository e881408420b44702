package takeover

import (
	"context"
	"encoding/json"
	"net/http"

	"github.com/futago/futago/internal/cluster/link"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/task"
)

// Path is the route of the member link on which futago recover presents another history.
const Path = "/peer/v1/other-history"

// maxRequest holds [MaxMilestones].
const maxRequest = 1 << 20

type request struct {
	Other
	Abandon bool `json:"abandon,omitempty"`
}

type answer struct {
	Lacking *futago.Period `json:"lacking,omitempty"`
	Error   *link.Error    `json:"error,omitempty"`
}

// Handler serves [Path]. leads returns an error unless this manager is the leader.
func Handler(env func() task.Env, leads func() error) http.HandlerFunc {
	serve := func(w http.ResponseWriter, r *http.Request) (*futago.Period, error) {
		var q request
		if err := json.NewDecoder(http.MaxBytesReader(w, r.Body, maxRequest)).Decode(&q); err != nil {
			return nil, err
		}
		if err := leads(); err != nil {
			return nil, err
		}
		replica, err := env().Replica()
		if err != nil {
			return nil, err
		}
		if q.Abandon {
			return Abandon(r.Context(), env(), replica, q.Other)
		}
		return Lacking(r.Context(), replica, q.Other)
	}
	return func(w http.ResponseWriter, r *http.Request) {
		period, err := serve(w, r)
		w.Header().Set("Content-Type", "application/json")
		_ = json.NewEncoder(w).Encode(answer{period, link.ErrorOf(err)}) // the asker sees a broken answer
	}
}

// Present calls [Lacking] or [Abandon] on the leader.
func Present(ctx context.Context, d *link.Dialer, leader futago.MemberID, other Other, abandon bool) (*futago.Period, error) {
	body, err := json.Marshal(request{other, abandon})
	if err != nil {
		return nil, err
	}
	a, err := link.Post[answer](ctx, d, leader, Path, body)
	if err != nil {
		return nil, err
	}
	return a.Lacking, a.Error.Err()
}
