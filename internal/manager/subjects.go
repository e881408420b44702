package manager

import (
	"context"
	"time"

	"github.com/futago/futago/httpapi"
	"github.com/futago/futago/internal/failover/guest"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/manager/serve"
	"github.com/futago/futago/internal/manager/term"
	"github.com/futago/futago/internal/run/fleet"
	"github.com/futago/futago/internal/run/server/logs"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/site/service"
	"github.com/futago/futago/raftfsm/command"
)

// newServices connects the request code to this manager.
func newServices(m *Manager) *serve.Services {
	return serve.New(&serve.Host{
		Env:       m.taskEnv(),
		Keys:      m.dir.Keys(),
		Scheduler: m.jobScheduler(),
		Courier:   m.courier(),
		Turn:      m.editing,
		Budget:    m.budget,
		Leads:     backend{m}.leads,
		Fetch:     m.link.Fetch,
		AgentList: backend{m}.Agents,
		Packages:  fleet.FilesOf(m.cfg.DataDir),
		CA:        m.dir.Keys().CACertPEM,

		AwaitLeader: func(ctx context.Context) error { return awaitCurrent(ctx, m) },
		Logs:        func() *logs.Store { return m.logs },
		AgentSkew:   func(id string) time.Duration { return m.agents.Skew(id) },
		Term: func() *term.Term {
			l := m.leadership.Load()
			if l == nil {
				return nil
			}
			return l.Term
		},
		Propose: func(ctx context.Context, p command.Proposal, a service.Actor) error {
			return backend{m}.propose(ctx, p, httpapi.Actor(a))
		},
		ReportHostGuests: m.reportGuests,
		ReportGuests: func(ctx context.Context, a futago.Agent, r guest.Report) (guest.Reply, error) {
			return reportAgentGuests(ctx, backend{m}, a, r)
		},
	})
}

// subjectsOf returns the services that the API calls.
func subjectsOf(m *Manager) service.Services {
	return service.Services{
		Objects:  objectService{m.services.Objects, backend{m}},
		Alerts:   m.services.Alerts,
		Monitors: m.services.Monitors,
		Jobs:     m.services.Jobs,
		Groups:   m.services.Groups,
		Agents:   m.services.Agents,
		Cluster:  clusterService{m},
		Accounts: accountService{m.services.Accounts, m},
	}
}

// clusterService implements [service.Cluster], which needs the manager itself.
type clusterService struct{ m *Manager }

// accountService adds this manager's audit trail to the sign-ins.
type accountService struct {
	serve.Accounts
	m *Manager
}

// objectService adds the kinds that the released Backend prepares to the declared ones.
type objectService struct {
	serve.Objects
	released backend
}

func (s objectService) SetJobUnits(ctx context.Context, a service.Actor, list []futago.JobUnit) ([]string, error) {
	return s.released.SetJobUnits(ctx, httpapi.Actor(a), list)
}

func (s objectService) SetTriggers(ctx context.Context, a service.Actor, list []futago.Trigger) ([]string, error) {
	return s.released.SetTriggers(ctx, httpapi.Actor(a), list)
}

func (s objectService) SetGroups(ctx context.Context, a service.Actor, list []futago.Group) ([]string, error) {
	return nil, serve.SetObjects(ctx, s.Host, a, kinds.Groups, given(list...))
}
