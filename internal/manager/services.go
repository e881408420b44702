package manager

import (
	"context"
	"time"

	"github.com/futago/futago/internal/calendar/server/calendarservice"
	"github.com/futago/futago/internal/failover/guest"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/server/jobservice"
	"github.com/futago/futago/internal/manager/serve"
	"github.com/futago/futago/internal/manager/term"
	"github.com/futago/futago/internal/run/fleet"
	"github.com/futago/futago/internal/run/server/logs"
	"github.com/futago/futago/internal/run/server/runservice"
	"github.com/futago/futago/internal/site/service"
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
		Leads:     m.leads,
		Fetch:     m.link.Fetch,
		AgentList: func(ctx context.Context) ([]futago.AgentStatus, error) { return m.agentService().Agents(ctx) },
		Packages:  fleet.FilesOf(m.cfg.DataDir),
		CA:        m.dir.Keys().CACertPEM,

		AwaitLeader: func(ctx context.Context, dryRun bool) error { return awaitCurrent(ctx, m, dryRun) },
		Logs:        func() *logs.Store { return m.logs },
		AgentSkew:   func(id string) time.Duration { return m.agents.Skew(id) },
		Term: func() *term.Term {
			l := m.leadership.Load()
			if l == nil {
				return nil
			}
			return l.Term
		},
		Propose:          m.propose,
		ReportHostGuests: m.reportGuests,
		ReportGuests: func(ctx context.Context, a futago.Agent, r guest.Report) (guest.Reply, error) {
			return reportAgentGuests(ctx, m, a, r)
		},
	})
}

// allServices returns the services that the API calls.
func (m *Manager) allServices() service.Services {
	return service.Services{
		Accounts:  accountService{m.services.Accounts, m},
		Agents:    m.agentService(),
		Alerts:    m.services.Alerts,
		Calendars: calendarservice.Service{Host: m.services.Host},
		Cluster:   m.clusterService(),
		Events:    eventService{m},
		Groups:    m.groupService(),
		Jobs:      jobservice.Service{Host: m.services.Host},
		Monitors:  m.services.Monitors,
		Nodes:     m.nodeService(),
		Objects:   m.services.Objects,
		Runs:      m.runService(),
	}
}

// These services need the manager itself: its link to the other members, its agents or its audit trail.
type (
	accountService struct {
		serve.Accounts
		m *Manager
	}
	agentService struct {
		serve.Fleet
		m *Manager
	}
	clusterService struct{ m *Manager }
	eventService   struct{ m *Manager }
	groupService   struct {
		serve.Failover
		m *Manager
	}
	nodeService struct{ m *Manager }
	runService  struct {
		runservice.Service
		m *Manager
	}
)

func (m *Manager) agentService() agentService { return agentService{m.services.Agents, m} }

func (m *Manager) clusterService() clusterService { return clusterService{m} }

func (m *Manager) groupService() groupService { return groupService{m.services.Groups, m} }

func (m *Manager) nodeService() nodeService { return nodeService{m} }

func (m *Manager) runService() runService {
	return runService{runservice.Service{Host: m.services.Host}, m}
}

func (m *Manager) jobSecrets() jobservice.Secrets {
	return jobservice.Secrets{Keys: m.dir.Keys(), Env: m.taskEnv()}
}
