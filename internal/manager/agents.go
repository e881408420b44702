package manager

import (
	"cmp"
	"context"
	"crypto/x509"
	"errors"
	"net/netip"
	"net/url"
	"slices"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/unsaferules"
	"github.com/futago/futago/internal/run/capability"
	"github.com/futago/futago/internal/run/server/agents"
	"github.com/futago/futago/internal/site/service"
	"github.com/futago/futago/raftfsm/command"
)

func (m *Manager) openAgents() (err error) {
	if m.agentCA, err = m.dir.Keys().AgentCA(); err != nil {
		return err
	}
	if err := unsaferules.Apply(&m.off, "Start", m.log); err != nil {
		return err
	}
	m.agents = agents.New(agents.Options{
		Index: roster{m}, Runs: orders{m}, Managers: func() []string { return announcedAddresses(m) }, Report: m.reports.report, Logger: m.log, Now: m.now,
		Count: func() int {
			if s, err := m.session(); err == nil {
				return s.machine.Enrolled()
			}
			return 0
		},
		Enrolled: func(ctx context.Context) ([]futago.Agent, error) {
			s, err := m.session()
			if err != nil {
				return nil, err
			}
			return s.store.Agents(ctx)
		},
	})
	return nil
}

func (s agentService) Agent(_ context.Context, chain []*x509.Certificate) (a futago.Agent, err error) {
	id, err := s.m.agentCA.Verify(chain, s.m.now())
	if err != nil {
		return a, err
	}
	return s.enrolled(id)
}

// enrolled returns an agent that was not removed.
func (s agentService) enrolled(id string) (a futago.Agent, err error) {
	ses, err := s.m.session()
	if err != nil {
		return a, err
	}
	a, enrolled := ses.machine.Agent(id)
	switch {
	case enrolled:
		return a, nil
	case !ses.raft.Acting(): // it may not know the agent yet
		return a, cmp.Or[error](s.m.standby(ses), agents.ErrNotLeading)
	default:
		return a, futago.Errorf(futago.CodeUnauthorized, "this agent was removed, or the cluster was restored from a backup older than its enrolment").WithAction("re-enrol it (futago token agent)")
	}
}

func (s agentService) RemoveAgent(ctx context.Context, a service.Actor, id string) error {
	if err := checkNoGroupNeeds(ctx, s.m, id); err != nil {
		return err
	}
	err := s.m.propose(ctx, &command.DeleteAgent{AgentID: id}, a)
	if err != nil && futago.CodeOf(err) != futago.CodeNotFound {
		return err
	}
	// One that is gone may have left runs: a manager died before it had ended them all.
	s.m.agents.Remove(id)
	return cmp.Or(orders{s.m}.bereave(ctx, a, id), err)
}

type agentsReply struct {
	Agents []futago.AgentStatus `json:"agents"`
}

var agentsQuery = leaderQuery[agentsReply]{"/peer/v1/agents", "the status of agents",
	func(ctx context.Context, m *Manager, _ url.Values) (agentsReply, error) {
		ses, err := m.session()
		if err != nil {
			return agentsReply{}, err
		}
		nodes, err := ses.repository(ctx)
		if err != nil {
			return agentsReply{}, err
		}
		enrolled, err := ses.store.Agents(ctx)
		list := m.agents.Status(enrolled)
		for i := range list {
			a := &list[i]
			a.MayServe = nodes.MayServe(&a.Agent, a.Addresses)
		}
		return agentsReply{list}, err
	},
}

func (s agentService) Agents(ctx context.Context) ([]futago.AgentStatus, error) {
	reply, err := agentsQuery.forward(ctx, s.m, nil)
	return reply.Agents, err
}

// leads names the leader if this manager is the standby.
func (m *Manager) leads() error {
	ses, err := m.session()
	if err == nil {
		err = m.standby(ses)
	}
	return err
}

// ofLeader explains that agents have come to the wrong manager.
func (m *Manager) ofLeader(err error) error {
	if errors.Is(err, agents.ErrNotLeading) {
		return cmp.Or(m.leads(), err)
	}
	return err
}

// PollAgent asks twice whether there is such an agent: it may be removed while its poll is
// held, at the other manager too, or parked here.
func (s agentService) PollAgent(a futago.Agent, p futago.AgentPoll, from netip.Addr, answer func(futago.AgentOrders, error)) (left func(silent bool)) {
	var registers futago.FacilityID
	if host, _ := agents.Host(a, p); s.m.agents.Leads() && len(a.Facilities) == 0 && len(host.HostNames) > 0 {
		ctx, cancel := context.WithTimeout(context.Background(), proposeTimeout)
		defer cancel()
		var err error
		if registers, err = s.registerHost(ctx, host); err != nil {
			answer(futago.AgentOrders{}, s.m.ofLeader(err))
			return func(bool) {}
		}
	}
	if err := s.recordHost(&a, p); err != nil {
		answer(futago.AgentOrders{}, err)
		return func(bool) {}
	}
	classifyNodes(s.m, a, p)
	term := s.m.leadership.Load()
	if term != nil && !p.Trial {
		term.Survivors.Report(a.ID, p.Runs)
		if slices.Contains(p.Capabilities, capability.Account) {
			term.Accounts.Polled(a, &p)
		}
	}
	return s.m.agents.Poll(a, p, from, func(o futago.AgentOrders, err error) {
		if err == nil {
			if _, err = s.enrolled(a.ID); futago.CodeOf(err) == futago.CodeUnauthorized {
				s.m.agents.Remove(a.ID)
			}
		}
		if registers != "" {
			o.Registers, o.Problem = registers, "a registration rule adds node "+string(registers)+" when the agent starts"
		}
		if leader, address := s.m.clusterService().Leader(); o.Instead != "" && leader != s.m.node.Member && address != "" {
			o.Managers = []string{address}
		}
		current := s.m.leadership.Load() // the poll may have been parked
		if current != nil {
			o.Term, o.Lost = current.Number(), current.Accounts.Lost()
		}
		answer(o, s.m.ofLeader(err))
	})
}

func (s agentService) StartAgentRun(ctx context.Context, a futago.Agent, r futago.RunStart) (futago.RunGrant, error) {
	g, err := s.m.agents.StartRun(ctx, a, r)
	return g, s.m.ofLeader(err)
}

func (s agentService) EndAgentRun(ctx context.Context, a futago.Agent, r futago.RunResult) error {
	term := s.m.leadership.Load()
	if term != nil {
		term.Survivors.Ended(a.ID, r.Run)
	}
	return s.m.ofLeader(s.m.agents.EndRun(ctx, a, r))
}

func (s agentService) AgentOutput(ctx context.Context, a futago.Agent, parts []futago.OutputPart) error {
	return s.m.ofLeader(s.m.agents.Output(ctx, a, parts))
}
