package agentservice

import (
	"cmp"
	"context"
	"crypto/x509"
	"net/netip"
	"net/url"
	"slices"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/manager/serve"
	"github.com/futago/futago/internal/run/capability"
	"github.com/futago/futago/internal/run/server/agents"
	"github.com/futago/futago/internal/site/service"
	"github.com/futago/futago/raftfsm/command"
)

func (s Service) Agent(_ context.Context, chain []*x509.Certificate) (a futago.Agent, err error) {
	id, err := s.Issuer.Verify(chain, s.Env.Now())
	if err != nil {
		return a, err
	}
	return s.enrolled(id)
}

// enrolled returns an agent that was not removed.
func (s Service) enrolled(id string) (a futago.Agent, err error) {
	replica, err := s.Env.Replica()
	if err != nil {
		return a, err
	}
	a, enrolled := replica.Machine.Agent(id)
	switch {
	case enrolled:
		return a, nil
	case !replica.Raft.Acting(): // it may not know the agent yet
		return a, cmp.Or[error](s.Leads(), agents.ErrNotLeading)
	default:
		return a, futago.Errorf(futago.CodeUnauthorized, "this agent was removed, or the cluster was restored from a backup older than its enrolment").WithAction("re-enrol it (futago token agent)")
	}
}

func (s Service) RemoveAgent(ctx context.Context, a service.Actor, id string) error {
	if err := s.CheckUnneeded(ctx, id); err != nil {
		return err
	}
	err := s.Propose(ctx, &command.DeleteAgent{AgentID: id}, a)
	if err != nil && futago.CodeOf(err) != futago.CodeNotFound {
		return err
	}
	// One that is gone may have left runs: a manager died before it had ended them all.
	s.List.Remove(id)
	return cmp.Or(s.EndRunsOf(ctx, a, id), err)
}

type agentsReply struct {
	Agents []futago.AgentStatus `json:"agents"`
}

var agentsQuery = serve.Query[agentsReply]{Path: "/peer/v1/agents", What: "the status of agents"}

func (s Service) answerAgents(ctx context.Context, _ url.Values) (agentsReply, error) {
	replica, err := s.Env.Replica()
	if err != nil {
		return agentsReply{}, err
	}
	nodes, err := replica.Repository(ctx)
	if err != nil {
		return agentsReply{}, err
	}
	enrolled, err := replica.Store.Agents(ctx)
	list := s.List.Status(enrolled)
	for i := range list {
		a := &list[i]
		a.MayServe = nodes.MayServe(&a.Agent, a.Addresses)
	}
	return agentsReply{list}, err
}

func (s Service) Agents(ctx context.Context) ([]futago.AgentStatus, error) {
	reply, err := agentsQuery.Ask(ctx, s.Host, nil, s.answerAgents)
	return reply.Agents, err
}

// AgentHosts is [Service.Agents] without the addresses that move between hosts, which a new node must not get.
func (s Service) AgentHosts(ctx context.Context) ([]futago.AgentStatus, error) {
	list, err := s.Agents(ctx)
	for i := range list {
		list[i].Addresses = s.List.OwnAddresses(list[i].Addresses)
	}
	return list, err
}

// PollAgent asks twice whether there is such an agent: it may be removed while its poll is
// held, at the other manager too, or parked here.
func (s Service) PollAgent(a futago.Agent, p futago.AgentPoll, from netip.Addr, answer func(futago.AgentOrders, error)) (left func(silent bool)) {
	from = s.HostAddress(from)
	var registers futago.FacilityID
	if host, _ := agents.Host(a, p); s.List.Leads() && len(a.Facilities) == 0 && len(host.HostNames) > 0 {
		ctx, cancel := context.WithTimeout(context.Background(), s.Env.ProposeTimeout)
		defer cancel()
		var err error
		if registers, err = s.RegisterHost(ctx, host); err != nil {
			answer(futago.AgentOrders{}, s.OfLeader(err))
			return func(bool) {}
		}
	}
	if err := s.recordHost(&a, p); err != nil {
		answer(futago.AgentOrders{}, err)
		return func(bool) {}
	}
	s.classifyNodes(a, p)
	term := s.Term()
	if term != nil && !p.Trial {
		term.Survivors.Report(a.ID, p.Runs)
		if slices.Contains(p.Capabilities, capability.Account) {
			term.Accounts.Polled(a, &p)
		}
	}
	return s.List.Poll(a, p, from, func(o futago.AgentOrders, err error) {
		if err == nil {
			if _, err = s.enrolled(a.ID); futago.CodeOf(err) == futago.CodeUnauthorized {
				s.List.Remove(a.ID)
			}
		}
		if registers != "" {
			o.Registers, o.Problem = registers, "a registration rule adds node "+string(registers)+" when the agent starts"
		}
		if leader, address := s.Leader(); o.Instead != "" && leader != s.Env.Member && address != "" {
			o.Managers = []string{address}
		}
		current := s.Term() // the poll may have been parked
		if current != nil {
			o.Term, o.Lost = current.Number(), current.Accounts.Lost()
		}
		answer(o, s.OfLeader(err))
	})
}

func (s Service) StartAgentRun(ctx context.Context, a futago.Agent, r futago.RunStart) (futago.RunGrant, error) {
	g, err := s.List.StartRun(ctx, a, r)
	return g, s.OfLeader(err)
}

func (s Service) EndAgentRun(ctx context.Context, a futago.Agent, r futago.RunResult) error {
	term := s.Term()
	if term != nil {
		term.Survivors.Ended(a.ID, r.Run)
	}
	return s.OfLeader(s.List.EndRun(ctx, a, r))
}

func (s Service) AgentOutput(ctx context.Context, a futago.Agent, parts []futago.OutputPart) error {
	return s.OfLeader(s.List.Output(ctx, a, parts))
}
