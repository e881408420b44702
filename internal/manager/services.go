package manager

import (
	"context"
	"net/netip"

	"github.com/futago/futago/internal/access/server/accountservice"
	"github.com/futago/futago/internal/alert/server/alertservice"
	"github.com/futago/futago/internal/calendar/server/calendarservice"
	"github.com/futago/futago/internal/event/server/eventservice"
	"github.com/futago/futago/internal/failover/guest"
	"github.com/futago/futago/internal/failover/server/groupservice"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/server/jobservice"
	"github.com/futago/futago/internal/manager/serve"
	"github.com/futago/futago/internal/manager/term"
	"github.com/futago/futago/internal/monitoring/server/monitorservice"
	"github.com/futago/futago/internal/node/server/nodeservice"
	"github.com/futago/futago/internal/run/fleet"
	"github.com/futago/futago/internal/run/server/agentservice"
	"github.com/futago/futago/internal/run/server/runservice"
	"github.com/futago/futago/internal/site/service"
)

// services are the features' request code, connected to this manager.
type services struct {
	*serve.Host
	Agents   agentservice.Service
	Alerts   alertservice.Service
	Groups   groupservice.Service
	Monitors monitorservice.Service
	Runs     runservice.Service
}

// clusterService implements [service.Cluster], whose subject is the manager itself.
type clusterService struct{ m *Manager }

func (m *Manager) clusterService() clusterService { return clusterService{m} }

// openServices connects the services, once the agents' list and the stores of files are open.
func (m *Manager) openServices() {
	host := m.serviceHost()
	groups := groupservice.Service{
		Host:             host,
		Managers:         m.clusterService(),
		ReportHostGuests: m.reportGuests,
		ReportGuests: func(ctx context.Context, a futago.Agent, r guest.Report) (guest.Reply, error) {
			return reportAgentGuests(ctx, m, a, r)
		},
	}
	s := &services{
		Host:     host,
		Agents:   m.agentService(host, groups),
		Alerts:   alertservice.New(host),
		Groups:   groups,
		Monitors: monitorservice.New(host),
		Runs:     runservice.Service{Host: host, Agents: m.agents},
	}
	m.services = s
	for _, handlers := range []serve.Handlers{s.Agents.Queries(), s.Alerts.Queries(), s.Groups.Queries(), s.Monitors.Queries(), s.Runs.Queries()} {
		for path, handler := range handlers {
			m.link.Handle("GET "+path, handler)
		}
	}
}

func (m *Manager) serviceHost() *serve.Host {
	return &serve.Host{
		Env:       m.taskEnv(),
		Keys:      m.dir.Keys(),
		Scheduler: m.jobScheduler(),
		Courier:   m.courier(),
		Turn:      m.editing,
		Budget:    m.budget,
		Leads:     m.leads,
		Propose:   m.propose,
		Fetch:     m.link.Fetch,
		AgentSkew: m.agents.Skew,
		AgentList: func(ctx context.Context) ([]futago.AgentStatus, error) { return m.services.Agents.AgentHosts(ctx) },

		AwaitLeader: func(ctx context.Context, dryRun bool) error { return awaitCurrent(ctx, m, dryRun) },
		Term: func() *term.Term {
			l := m.leadership.Load()
			if l == nil {
				return nil
			}
			return l.Term
		},
	}
}

func (m *Manager) agentService(host *serve.Host, groups groupservice.Service) agentservice.Service {
	return agentservice.Service{
		Host:          host,
		List:          m.agents,
		Issuer:        m.agentCA,
		HostAddress:   func(from netip.Addr) netip.Addr { return hostAddress(m, from) },
		Queues:        new(agentservice.Queues),
		Nodes:         nodeservice.Service{Host: host},
		Packages:      fleet.FilesOf(m.cfg.DataDir),
		CA:            m.dir.Keys().CACertPEM,
		Pin:           m.dir.Keys().Pin,
		Addresses:     func(ctx context.Context) []string { return agentAddresses(ctx, m) },
		Leader:        m.clusterService().Leader,
		Logs:          m.logs,
		Transfers:     m.transfers,
		Alone:         m.alone,
		CheckUnneeded: groups.CheckNoGroupNeeds,
		EndRunsOf:     orders{m}.bereave,
	}
}

// allServices returns the services that the API calls.
func (m *Manager) allServices() service.Services {
	s := m.services
	return service.Services{
		Accounts: accountservice.Service{
			Host: s.Host, Trail: m.trail,
			FlushTrail: func(ctx context.Context) { m.flushAudit(ctx, auditPatience) },
		},
		Agents:    s.Agents,
		Alerts:    s.Alerts,
		Calendars: calendarservice.Service{Host: s.Host},
		Cluster:   m.clusterService(),
		Events:    eventservice.Service{Host: s.Host, Sealer: m.dir.Keys(), Changed: m.changed, Go: m.tasks.Go, Closing: m.closing},
		Groups:    s.Groups,
		Jobs:      jobservice.Service{Host: s.Host},
		Monitors:  s.Monitors,
		Nodes:     nodeservice.Service{Host: s.Host},
		Objects:   serve.Objects{Host: s.Host},
		Runs:      s.Runs,
	}
}

func (m *Manager) jobSecrets() jobservice.Secrets {
	return jobservice.Secrets{Keys: m.dir.Keys(), Env: m.taskEnv()}
}
