package manager

import (
	"context"
	"net/url"
	"time"

	"github.com/futago/futago/internal/alert"
)

// evidenceTimeout keeps an unreachable leader from delaying the list of alerts.
const evidenceTimeout = time.Second

type evidenceReply struct {
	Nodes alert.Evidence `json:"nodes"`
}

var evidenceQuery = leaderQuery[evidenceReply]{
	"/peer/v1/monitor-evidence", "the results of monitors",
	func(ctx context.Context, m *Manager, _ url.Values) (reply evidenceReply, _ error) {
		e, err := service{m}.monitors()
		if err == nil {
			reply.Nodes, err = e.Evidence(ctx)
		}
		return reply, err
	},
}

// evidenceFor returns the evidence that a query of alerts needs. It is nil if the leader does not give it.
func evidenceFor(ctx context.Context, m *Manager, q alert.Query) alert.Evidence {
	if q.Resolved || q.Cursor > 0 {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, evidenceTimeout)
	defer cancel()
	reply, err := evidenceQuery.forward(ctx, m, nil)
	if err != nil {
		m.log.Debug("cannot read the results of monitors", "err", err)
		return nil
	}
	return reply.Nodes
}
