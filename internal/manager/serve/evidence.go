package serve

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

var evidenceQuery = Query[evidenceReply]{"/peer/v1/monitor-evidence", "the results of monitors"}

func (s *Host) answerEvidence(ctx context.Context, _ url.Values) (reply evidenceReply, _ error) {
	e, err := s.monitors()
	if err == nil {
		reply.Nodes, err = e.Evidence(ctx)
	}
	return reply, err
}

// evidenceFor returns the evidence that a query of alerts needs. It is nil if the leader does not give it.
func evidenceFor(ctx context.Context, s *Host, q alert.Query) alert.Evidence {
	if q.Resolved || q.Cursor > 0 {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, evidenceTimeout)
	defer cancel()
	reply, err := evidenceQuery.Ask(ctx, s, nil, s.answerEvidence)
	if err != nil {
		s.Env.Log.Debug("cannot read the results of monitors", "err", err)
		return nil
	}
	return reply.Nodes
}
