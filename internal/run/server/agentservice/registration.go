package agentservice

import (
	"context"
	"crypto/rand"
	"sync"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/site/service"
	"github.com/futago/futago/internal/task"
)

// RegisterHost makes a node of the host of an agent that fits none, where a rule of
// registration says so.
// For a trial poll, it only returns the node that it would add.
func (s Service) RegisterHost(ctx context.Context, p futago.AgentPoll) (futago.FacilityID, error) {
	x, err := s.Repository(ctx)
	if err != nil {
		return "", err
	}
	if served, _ := x.Agent(p); len(served) > 0 || len(p.Facilities) > 0 {
		return "", nil
	}
	rules, err := s.Nodes.Registration(ctx)
	if err != nil {
		return "", err
	}
	p.Addresses = s.List.OwnAddresses(p.Addresses)
	if id, err := x.Edit().Registrar(rules.Rules).Add(&p); err != nil || id == "" {
		return "", nil //nolint:nilerr // the agent's problem, not this manager's: node.Index.Agent tells it
	} else if p.Trial {
		return id, nil
	}
	return "", s.Queues.registrations.add(ctx, &p, func(polls []*futago.AgentPoll) error {
		return s.register(context.WithoutCancel(ctx), rules.Rules, polls)
	})
}

// classifyNodes gives an agent's platform to its nodes that have none. After a failure, the next poll repeats it.
func (s Service) classifyNodes(a futago.Agent, p futago.AgentPoll) {
	nodes := s.List.Unclassified(a, p)
	if len(nodes) == 0 {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), s.Env.ProposeTimeout)
	defer cancel()
	if err := s.Queues.platforms.add(ctx, &futago.AgentPoll{Platform: p.Platform, Facilities: nodes}, func(polls []*futago.AgentPoll) error {
		_, err := s.Nodes.ChangeRepository(ctx, service.Actor{Name: "registration", Proposal: task.NewID()}, func(e *node.Edit) error {
			for _, p := range polls {
				for _, id := range p.Facilities {
					e.Classify(id, p.Platform)
				}
			}
			return nil
		})
		return err
	}); err != nil {
		s.Env.Log.Warn("cannot store the platform that an agent reports", "agent", a.Name, "err", err)
	}
}

// registrations gathers the hosts that are to become nodes while others are being
// registered: thousands that come at once take few entries of the log.
type registrations struct {
	one  sync.Mutex // held by the round under way
	mu   sync.Mutex // guards next
	next *registrationRound
}

// registrationRound is one entry in the making.
type registrationRound struct {
	polls []*futago.AgentPoll
	done  chan struct{}
	err   error // to be read when done
}

// add returns when the host of a poll was registered with others. The first of them does
// it for all.
func (r *registrations) add(ctx context.Context, p *futago.AgentPoll, commit func([]*futago.AgentPoll) error) error {
	r.mu.Lock()
	round := r.next
	first := round == nil
	if first {
		round = &registrationRound{done: make(chan struct{})}
		r.next = round
	}
	round.polls = append(round.polls, p)
	r.mu.Unlock()
	if first {
		r.one.Lock()
		r.mu.Lock()
		r.next = nil // who comes now begins the next round
		r.mu.Unlock()
		round.err = commit(round.polls)
		r.one.Unlock()
		close(round.done)
	}
	select {
	case <-round.done:
		return round.err
	case <-ctx.Done():
		return ctx.Err()
	}
}

// register makes nodes of several agents' hosts. One that cannot be registered does not
// keep the others from it: its agent hears why with its next poll.
func (s Service) register(ctx context.Context, rules []futago.RegistrationRule, polls []*futago.AgentPoll) error {
	ctx, cancel := context.WithTimeout(ctx, s.Env.ProposeTimeout)
	defer cancel()
	a := service.Actor{Name: "registration"}
	_, _ = rand.Read(a.Proposal[:]) // never fails
	done, err := s.Nodes.ChangeRepository(ctx, a, func(e *node.Edit) error {
		r := e.Registrar(rules)
		for _, p := range polls {
			if id, err := r.Add(p); err != nil {
				s.Env.Log.Info("cannot register a host", "host", p.HostNames, "node", string(id), "err", err)
			}
		}
		return nil
	})
	for _, d := range done {
		if !d.Scope && err == nil {
			s.Env.Log.Info("node registered", "node", string(d.ID))
		}
	}
	return err
}
