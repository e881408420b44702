package monitors

import (
	"context"
	"encoding/json"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/fact/inputfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
)

const (
	// surveyLimit is within the time for which a standby awaits the leader.
	surveyLimit = 6 * time.Second
	// A survey answers further requests for freshSurvey, and explains refused connections for keptSurvey.
	freshSurvey = 3 * time.Second
	keptSurvey  = 5 * time.Minute
)

// surveys has the latest survey of each node. Callers share one that is in progress.
type surveys struct {
	mu     sync.Mutex
	byNode map[futago.FacilityID]*survey
	pruned time.Time
}

type survey struct {
	began time.Time
	done  chan struct{}
	found monitoring.Found
	err   error
}

// Found asks a node's agent which services its host has.
func (e *Engine) Found(ctx context.Context, node futago.FacilityID) (monitoring.Found, error) {
	if _, err := e.current(ctx); err != nil {
		return monitoring.Found{}, err
	}
	return e.found(ctx, node, freshSurvey)
}

func (e *Engine) found(ctx context.Context, node futago.FacilityID, maxAge time.Duration) (monitoring.Found, error) {
	if !e.o.Agents.Presence(node).Surveys {
		return monitoring.Found{}, inputfact.CannotSurvey.Error(futago.CodeConflict, node)
	}
	s, isNew := e.surveys.of(node, maxAge)
	if isNew {
		go e.survey(node, s) //nolint:contextcheck // other callers may await it
	}
	select {
	case <-s.done:
		return s.found, s.err
	case <-ctx.Done():
		return monitoring.Found{}, ctx.Err()
	}
}

func (all *surveys) of(node futago.FacilityID, maxAge time.Duration) (_ *survey, isNew bool) {
	all.mu.Lock()
	defer all.mu.Unlock()
	if s := all.byNode[node]; s != nil && time.Since(s.began) < maxAge {
		return s, false
	}
	if all.byNode == nil {
		all.byNode = map[futago.FacilityID]*survey{}
	}
	if time.Since(all.pruned) > keptSurvey {
		all.pruned = time.Now()
		maps.DeleteFunc(all.byNode, func(_ futago.FacilityID, s *survey) bool { return time.Since(s.began) > keptSurvey })
	}
	all.byNode[node] = &survey{began: time.Now(), done: make(chan struct{})}
	return all.byNode[node], true
}

func (e *Engine) survey(node futago.FacilityID, s *survey) {
	defer close(s.done)
	ctx, cancel := context.WithTimeout(e.term, surveyLimit)
	defer cancel()
	reply, err := e.await(ctx, node, monitoring.Assignment{Monitor: "offers", Node: node, Timeout: futago.Duration(surveyLimit - time.Second), Survey: true})
	if r := resultOf(reply, err); len(r) > 0 {
		s.err = futago.Errorf(futago.CodeUnavailable, "the services of node %s cannot be listed: %s", node, r[0].Message)
		return
	}
	s.err = json.Unmarshal(reply.Page, &s.found)
	s.found = s.found.Bounded()
}

// explainRefusal says so if the leader's check has failed because the service listens only on localhost.
func (e *Engine) explainRefusal(ctx context.Context, in *instance, r monitoring.Result) monitoring.Result {
	if !r.FailedWhole() {
		return r
	}
	server := in.policy.Endpoint()
	isLoopback := len(in.host.Addresses) > 0 && in.host.Addresses[0].IsLoopback()
	if server == nil || server.Host != "" || isLoopback {
		return r
	}
	ctx, cancel := context.WithTimeout(ctx, time.Second) // an outage must not wait for a lost agent
	defer cancel()
	found, _ := e.found(ctx, in.node, keptSurvey) // without one, the failure stays as it is
	for _, s := range found.Services {
		if s.Program != "" && slices.Contains(s.LocalOnly, server.Port) {
			r[0].Detail = r[0].Message
			r[0] = r[0].Saying(alertfact.OnlyOnLocalhost.New(s.Program, server.Port))
			break
		}
	}
	return r
}
