package manager

import (
	"context"
	"time"

	"github.com/futago/futago/httpapi"
	"github.com/futago/futago/internal/calendar/server/calendarservice"
	"github.com/futago/futago/internal/failover/guest"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/job/server/jobservice"
	"github.com/futago/futago/internal/manager/serve"
	"github.com/futago/futago/internal/manager/term"
	"github.com/futago/futago/internal/run/fleet"
	"github.com/futago/futago/internal/run/server/logs"
	"github.com/futago/futago/internal/run/server/runservice"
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
			return backend{m}.propose(ctx, p, a)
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
		Objects:  objectService{m.services.Objects, jobsPart{Host: m.services.Host}},
		Alerts:   m.services.Alerts,
		Monitors: m.services.Monitors,
		Jobs:     jobservice.Service{Host: m.services.Host},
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

func (m *Manager) jobSecrets() jobservice.Secrets {
	return jobservice.Secrets{Keys: m.dir.Keys(), Env: m.taskEnv()}
}

type (
	jobsPart      = jobservice.Service
	runsPart      = runservice.Service
	calendarsPart = calendarservice.Service
)

// objectService adds the kinds that need preparation to the declared ones.
type objectService struct {
	serve.Objects
	jobsPart
}

func (s objectService) SetGroups(ctx context.Context, a service.Actor, list []futago.Group) ([]string, error) {
	return nil, serve.SetObjects(ctx, s.Objects.Host, a, kinds.Groups, serve.Given(list...))
}

// apiBackend joins the services into an [httpapi.Backend].
type apiBackend struct {
	backend
	jobsPart
	runsPart
	calendarsPart
}

func backendOf(m *Manager) apiBackend {
	h := m.services.Host
	return apiBackend{backend{m}, jobsPart{Host: h}, runsPart{Host: h}, calendarsPart{Host: h}}
}

func (s apiBackend) OperateSession(ctx context.Context, a service.Actor, op futago.JobOperation) error {
	_, err := s.jobsPart.OperateSession(ctx, a, op)
	return err
}

func (s apiBackend) StartSession(ctx context.Context, a service.Actor, start futago.JobStart) (string, error) {
	started, err := s.StartDays(ctx, a, batch.BusinessDays{JobStart: start})
	if err != nil {
		return "", err
	}
	return started.Days[0].Session, nil
}

func (s apiBackend) PutJobUnit(ctx context.Context, a service.Actor, u futago.JobUnit) ([]string, error) {
	return s.SetJobUnits(ctx, a, []futago.JobUnit{u})
}

func (s apiBackend) PutTrigger(ctx context.Context, a service.Actor, t futago.Trigger) error {
	_, err := s.SetTriggers(ctx, a, []futago.Trigger{t})
	return err
}

func (s apiBackend) OrderRuns(ctx context.Context, a service.Actor, b futago.RunBatch, targets []futago.FacilityID) (httpapi.OrderedRuns, error) {
	o, err := s.runsPart.OrderRuns(ctx, a, b, targets)
	return httpapi.OrderedRuns{Runs: o.Runs, Unmanaged: o.Unmanaged}, err
}

func (m *Manager) runs() runservice.Service { return runservice.Service{Host: m.services.Host} }
