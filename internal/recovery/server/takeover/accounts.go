package takeover

import (
	"context"
	"maps"
	"sync"
	"time"

	"github.com/futago/futago/internal/cluster/server/outages"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/task"
)

// accountInterval is how often the leader looks for agents that it has to ask, or whose receipt it has to check.
const accountInterval = time.Second

// Accounts is the leader task that compares the agents' memory with the log. It asks them what they
// have done in a lost part of the history, and finds a loss that nobody has recorded.
type Accounts struct {
	env     task.Env
	agents  monitoring.Agents
	outages *outages.Watch
	losses  *task.View[work.Losses]
	// started is closed once the term has recorded a takeover, if it began with one.
	started chan struct{}
	// writing is held while a loss or an account is committed.
	writing task.Mutex
	works   workCache

	mu     sync.Mutex
	lost   futago.Period
	polls  map[string]poll   // by agent, the latest that may need an action
	known  map[string]string // by agent, the request of a receipt that needs no further check
	polled map[string]poll   // by agent, the latest
}

// poll is what an agent has said of its memory.
type poll struct {
	agent  futago.Agent
	newest futago.RunReceipt
	taken  futago.Period
	// unlisted says that the list of agents did not have it in the last round.
	unlisted bool
}

// NewAccounts creates the task of one leadership term.
func NewAccounts(env task.Env, agents monitoring.Agents, gaps *outages.Watch) *Accounts {
	read := func(ctx context.Context, r *task.Replica, _ work.Losses) (work.Losses, error) {
		return work.ReadLosses(ctx, r.Records())
	}
	return &Accounts{
		env: env, agents: agents, outages: gaps, started: make(chan struct{}), writing: task.NewMutex(),
		losses: task.Watch(read, task.Class(work.Restores), task.Class(work.Reverts)),
		polls:  map[string]poll{}, known: map[string]string{}, polled: map[string]poll{},
	}
}

// Polled notes the poll of an agent that keeps a journal.
func (a *Accounts) Polled(agent futago.Agent, p *futago.AgentPoll) {
	a.mu.Lock()
	defer a.mu.Unlock()
	latest := poll{agent: agent, newest: p.Newest, taken: p.Lost}
	a.polls[agent.ID], a.polled[agent.ID] = latest, latest
}

// Lost returns the period that agents are asked about, or the zero value.
func (a *Accounts) Lost() futago.Period {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.lost
}

// Run works until ctx is done.
func (a *Accounts) Run(ctx context.Context) {
	close(a.started)
	a.env.Loop(ctx, "agents' accounts", a.round)
}

func (a *Accounts) round(ctx context.Context, r *task.Replica) error {
	defer task.Sleep(ctx, task.Beat(accountInterval))
	lost, err := a.recentLosses(ctx, r)
	if err != nil {
		return err
	}
	a.mu.Lock()
	if !samePeriod(lost, a.lost) {
		a.lost, a.polls = lost, maps.Clone(a.polled)
	}
	polls := maps.Clone(a.polls)
	a.mu.Unlock()
	for id, p := range polls {
		nodes, _, unpolled := a.agents.Served(p.agent)
		if unpolled == nil {
			if err := a.check(ctx, r, p.agent, nodes, p.newest); err != nil {
				return err
			}
		}
		if len(nodes) > 0 && !lost.From.IsZero() && !samePeriod(p.taken, lost) {
			a.agents.Prod(nodes...) // the answer names the period
		}
		a.forget(id, p, unpolled == nil)
	}
	return nil
}

// forget removes a poll that has been dealt with. That of an agent which the list does not have yet gets one more round.
func (a *Accounts) forget(id string, p poll, listed bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	current := a.polls[id]
	switch {
	case current.newest != p.newest || current.taken != p.taken:
	case listed || current.unlisted:
		delete(a.polls, id)
	default:
		current.unlisted = true
		a.polls[id] = current
	}
}

// recentLosses returns the period that spans the losses which agents may still remember.
func (a *Accounts) recentLosses(ctx context.Context, r *task.Replica) (span futago.Period, _ error) {
	losses, err := a.losses.Get(ctx, r)
	latest := losses.Latest()
	if err != nil || latest.Until.IsZero() || a.env.Now().Sub(latest.Until) > work.KeptEvidence {
		return span, err
	}
	span = latest
	for _, p := range losses.Periods() {
		if latest.Until.Sub(p.Until) < work.KeptEvidence && p.From.Before(span.From) {
			span.From = p.From
		}
	}
	return span, nil
}

func samePeriod(a, b futago.Period) bool { return a.From.Equal(b.From) && a.Until.Equal(b.Until) }
