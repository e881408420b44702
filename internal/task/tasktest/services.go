package tasktest

import (
	"context"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"time"

	"github.com/futago/futago/internal/access/server/accountservice"
	"github.com/futago/futago/internal/alert/server/alertservice"
	"github.com/futago/futago/internal/failover/server/groupservice"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/server/jobservice"
	"github.com/futago/futago/internal/manager/serve"
	"github.com/futago/futago/internal/manager/term"
	"github.com/futago/futago/internal/monitoring/server/monitorservice"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/run/server/agentservice"
	"github.com/futago/futago/internal/site/service"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/internal/task/tasktest/replicatest"
	"github.com/futago/futago/raftfsm/command"
)

// Services are the services of a simulated manager.
type Services struct {
	*serve.Host
	Accounts accountservice.Service
	Agents   agentservice.Service
	Alerts   alertservice.Service
	Groups   groupservice.Service
	Jobs     jobservice.Service
	Monitors monitorservice.Service
	Objects  serve.Objects
}

// Services returns the request code of the manager that leads.
func (s *Sim) Services() *Services { return s.Leader().process.services }

// StandbyServices returns the services of the manager that does not lead.
func (s *Sim) StandbyServices() *Services {
	return s.members[s.Leader().Env.Member.Peer()].process.Load().services
}

// Actor returns the user "test" with the ID of a new request.
func Actor() service.Actor {
	return service.Actor{Name: "test", Proposal: task.NewID(), Request: new(resource.Request)}
}

// newServices connects the manager's own request code to a simulated host.
func (p *process) newServices() *Services {
	host := &serve.Host{
		Env:       p.env,
		Keys:      replicatest.Keys{},
		Scheduler: p.scheduler(),
		Courier:   p.courier(),
		Turn:      make(chan struct{}, 1),
		Propose:   p.proposeFor,
		Leads:     func() error { return nil },
		AgentSkew: func(string) time.Duration { return 0 },
		AgentList: func(context.Context) ([]futago.AgentStatus, error) { return nil, nil },
		Fetch:     p.fetch,
		Term: func() *term.Term {
			t := p.term.Load()
			if t == nil {
				return nil
			}
			return t.Term
		},
	}
	return &Services{
		Host:     host,
		Accounts: accountservice.Service{Host: host},
		Agents:   agentservice.Service{Host: host},
		Alerts:   alertservice.New(host),
		Groups:   groupservice.Service{Host: host},
		Jobs:     jobservice.Service{Host: host},
		Monitors: monitorservice.New(host),
		Objects:  serve.Objects{Host: host},
	}
}

// fetch asks another member one of the services' queries.
func (p *process) fetch(ctx context.Context, member futago.MemberID, uri string) (io.ReadCloser, error) {
	peer := p.sim.members[member].process.Load()
	if peer == nil || peer.cut.Load() || p.cut.Load() {
		return nil, errLink
	}
	request, reply := httptest.NewRequestWithContext(ctx, http.MethodGet, uri, nil), httptest.NewRecorder()
	handlers := peer.services.Monitors.Queries()
	maps.Copy(handlers, peer.services.Alerts.Queries())
	maps.Copy(handlers, peer.services.Groups.Queries())
	handlers[request.URL.Path](reply, request)
	return io.NopCloser(reply.Body), nil
}

// proposeFor commits a request. Like a client, it repeats the proposal until its outcome is known.
func (p *process) proposeFor(_ context.Context, proposal command.Proposal, a service.Actor) error {
	*proposal.Header() = command.Meta{ID: a.Proposal, At: p.env.Now().UTC(), By: a.Name}
	data, err := command.Encode(proposal)
	if err != nil {
		return err
	}
	return p.sim.commit(data) //nolint:contextcheck // it waits for a leader as long as the test runs
}
