package alertservice

import (
	"context"
	"net/url"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/manager/serve"
)

// evidenceTimeout keeps an unreachable leader from delaying the list of alerts.
const evidenceTimeout = time.Second

type evidenceReply struct {
	Nodes alert.Evidence `json:"nodes"`
}

var evidenceQuery = serve.Query[evidenceReply]{Path: "/peer/v1/monitor-evidence", What: "the results of monitors"}

func (s Service) answerEvidence(ctx context.Context, params url.Values) (reply evidenceReply, _ error) {
	e, err := s.MonitorEngine()
	if err == nil {
		reply.Nodes, err = e.Evidence(ctx, params.Get("on"))
	}
	return reply, err
}

// evidenceFor returns the evidence that a query of alerts needs. It is nil if the leader does not give it.
func evidenceFor(ctx context.Context, s Service, q alert.Query) alert.Evidence {
	if q.Resolved || q.Cursor > 0 {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, evidenceTimeout)
	defer cancel()
	var params url.Values
	if q.OwnStatus {
		params = url.Values{"on": {q.On}}
	}
	reply, err := evidenceQuery.Ask(ctx, s.Host, params, s.answerEvidence)
	if err != nil {
		s.Env.Log.Debug("cannot read the results of monitors", "err", err)
		return nil
	}
	return reply.Nodes
}
