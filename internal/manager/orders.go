package manager

import (
	"context"
	"slices"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/run/lifecycle"
	"github.com/futago/futago/internal/run/server/agentservice"
	"github.com/futago/futago/internal/run/server/runsecrets"
	"github.com/futago/futago/internal/site/service"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/raftfsm/command"
)

// roster is the nodes as [agents.List] asks for them. It does so under its lock: whoever
// changes nodes, or brings an agent, has them read before.
type roster struct{ m *Manager }

func (r roster) index() (*node.Index, error) {
	return r.m.services.Repository(context.Background())
}

func (r roster) Agent(p futago.AgentPoll) (served []futago.FacilityID, problem string) {
	x, err := r.index()
	if err != nil {
		return nil, "this manager cannot read its nodes now"
	}
	return x.Agent(p)
}

func (r roster) Node(id futago.FacilityID) (n futago.Node, known bool) {
	x, err := r.index()
	if err != nil {
		return n, false
	}
	return x.Node(id)
}

// Rival returns an enrolled agent other than a that could serve a node. Without a replica, it must assume one.
func (r roster) Rival(a futago.Agent, node futago.FacilityID) (rival futago.Agent, found bool) {
	s, err := r.m.session()
	if err != nil {
		return rival, true
	}
	x := s.machine.Index()
	return s.machine.FindAgent(func(other *futago.Agent) bool {
		if len(other.Facilities) > 0 {
			return other.ID != a.ID && slices.Contains(other.Facilities, node)
		}
		return slices.Contains(x.MayServe(other, nil), node)
	})
}

// AgentsFor returns the enrolled agents whose tokens name a node. Without a replica, no node matches anyway.
func (r roster) AgentsFor(node futago.FacilityID) []futago.Agent {
	s, err := r.m.session()
	if err != nil {
		return nil
	}
	return s.machine.AgentsFor(node)
}

// orders is what the log has for agents, and where their reports go.
type orders struct{ m *Manager }

// switches take rules out of force, for tests that must notice a missing one; see package
// rulesoff.
type switches struct {
	// StartGrantAll lets every agent start what it asks for.
	StartGrantAll bool
}

// Bounds of what agents send and get.
const (
	maxTopics = 100     // in one answer
	maxDetail = 4 << 10 // bytes of the explanation of an end
	maxSignal = 64      // bytes of a signal's name
)

func (o orders) Topics(ctx context.Context, nodes []futago.FacilityID) ([]futago.Topic, error) {
	ses, err := o.m.session()
	if err != nil {
		return nil, err
	}
	topics, err := ses.machine.Topics(ctx, nodes, maxTopics)
	if err != nil {
		return nil, err
	}
	topics = withoutLeaderJobs(topics)
	term := o.m.leadership.Load()
	if term != nil {
		topics = append(topics, term.Files.Topics(nodes)...)
		topics = append(topics, term.Survivors.Topics(nodes)...)
	}
	return o.deliverAll(ctx, topics)
}

func (o orders) StartRun(ctx context.Context, a futago.Agent, s futago.RunStart) (futago.RunGrant, error) {
	s.Agent = a.ID
	ses, err := o.m.session()
	if err != nil {
		return futago.RunGrant{}, err
	}
	newest := s.Newest
	s.Newest = futago.RunReceipt{}
	term := o.m.leadership.Load()
	if term != nil { // otherwise the proposal fails
		if err := term.Accounts.CheckStart(ctx, ses.replica, a, newest); err != nil {
			return futago.RunGrant{}, err
		}
		refusal, err := term.Files.Check(ctx, ses.replica, s.Facility, s.Run)
		if refusal != "" || err != nil {
			return futago.RunGrant{Reason: refusal}, err
		}
		if err := term.Survivors.CheckStart(ctx, ses.replica, s.Run); err != nil {
			return futago.RunGrant{}, err
		}
	}
	if err := ses.repairs.Check(ctx, o.m.taskEnv(), ses.replica, s.Run); err != nil {
		return futago.RunGrant{}, err
	}
	err = o.decide(ctx, a, s.Run, &command.StartRun{Start: s}, func(r *futago.Run) (bool, *futago.Error) { return lifecycle.Start(r, &s, o.m.now()) })
	switch futago.CodeOf(err) {
	case "":
		grant := futago.RunGrant{Granted: true}
		if term != nil {
			grant.Receipt = term.Accounts.Receipt(ctx, ses.replica, s.Run)
		}
		return grant, nil
	case futago.CodeConflict, futago.CodeNotFound:
		return futago.RunGrant{Granted: o.m.off.StartGrantAll, Reason: err.Error()}, nil
	default:
		return futago.RunGrant{}, err
	}
}

// Granted implements [agents.Runs].
func (o orders) Granted(ctx context.Context, a futago.Agent, run string) (bool, error) {
	ses, err := o.m.session()
	if err != nil {
		return false, err
	}
	r, err := ses.store.Run(ctx, run)
	if futago.CodeOf(err) == futago.CodeNotFound {
		return false, nil
	}
	return r.Agent == a.ID, err
}

func (o orders) EndRun(ctx context.Context, a futago.Agent, r futago.RunResult) error {
	if r.Facility == "" {
		return futago.Errorf(futago.CodeInvalid, "the result of run %q names no node", r.Run)
	}
	r.Detail, r.Signal = r.Detail[:min(len(r.Detail), maxDetail)], r.Signal[:min(len(r.Signal), maxSignal)]
	for _, out := range []*futago.Output{&r.Stdout, &r.Stderr} {
		out.Tail = out.Tail[max(0, len(out.Tail)-futago.MaxKeptOutput):]
	}
	correctResult(ctx, o.m, a, &r)
	if err := o.sealFound(ctx, &r); err != nil {
		return err
	}
	ses, err := o.m.session()
	if err != nil {
		return err
	}
	r, err = runsecrets.Finder{Replica: ses.replica}.ToStore(ctx, r)
	if err != nil {
		return err
	}
	return o.decide(ctx, a, r.Run, &command.EndRun{Result: r}, func(x *futago.Run) (bool, *futago.Error) { return lifecycle.End(x, &r, o.m.now()) })
}

// decide has the log change a run. What would change nothing makes no entry: a host that was
// taken over could fill the disks of all managers by repeating itself.
func (o orders) decide(ctx context.Context, a futago.Agent, run string, p command.Proposal, change func(*futago.Run) (bool, *futago.Error)) error {
	ses, err := o.m.session()
	if err != nil {
		return err
	}
	if r, open := ses.machine.OpenRun(run); open {
		if changed, _ := change(&r); changed {
			return o.m.propose(ctx, p, agentservice.ActorOf(a))
		}
	}
	// That it changes nothing is certain when this manager leads still, and has everything.
	if err := o.m.clusterService().VerifyRead(ctx); err != nil {
		return err
	}
	r, err := ses.store.Run(ctx, run)
	if err != nil {
		return err
	}
	switch changed, refused := change(&r); {
	case changed:
		return o.m.propose(ctx, p, agentservice.ActorOf(a))
	case refused != nil:
		return refused
	default:
		return nil
	}
}

// Restarted finds runs of which an agent has lost everything that it knew, with its disk.
func (o orders) Restarted(ctx context.Context, a futago.Agent, p futago.AgentPoll, nodes []futago.FacilityID) error {
	ses, err := o.m.session()
	if err != nil {
		return err
	}
	why := "the agent was restarted at " + p.StartedAt.UTC().Format(time.DateTime) + " UTC, and has no record of this run"
	for _, node := range nodes {
		if !ses.machine.HasOpenRuns(node) { // thousands of agents may have come at once
			continue
		}
		granted, err := ses.store.GrantedRuns(ctx, node)
		if err != nil {
			return err
		}
		for i := range granted {
			if r := &granted[i]; r.Agent == a.ID && r.Instance != p.Instance && !slices.Contains(p.Runs, r.Name) {
				if err := o.abandon(ctx, agentservice.ActorOf(a), r, why); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

// bereave ends the runs of an agent that was removed: nobody will take their results.
func (o orders) bereave(ctx context.Context, who service.Actor, agent string) error {
	for q := (futago.RunQuery{State: futago.RunStateGranted, Limit: futago.MaxPage}); ; {
		p, err := o.m.services.Runs.Runs(ctx, q)
		if err != nil {
			return err
		}
		for i := range p.Runs {
			if r := &p.Runs[i]; r.Agent == agent {
				who.Proposal = newProposalID()
				if err := o.abandon(ctx, who, r, "its agent was removed"); err != nil {
					return err
				}
			}
		}
		if q.Before = p.Next; q.Before == 0 {
			return nil
		}
	}
}

// abandon ends a run that was started, and of which nobody can say more.
func (o orders) abandon(ctx context.Context, who service.Actor, r *futago.Run, why string) error {
	return o.m.propose(ctx, &command.EndRun{Result: futago.RunResult{
		Run: r.Name, Facility: r.Facility, Request: r.Request, End: futago.RunIndeterminate, Detail: why,
	}}, who)
}

// followDepth is how many commits, or nodes, the list of agents may be behind before it
// looks at everything.
const followDepth = 4096

// tellAgents has the list of agents follow the log, session after session, until ctx ends.
func (m *Manager) tellAgents(ctx context.Context) {
	for ctx.Err() == nil {
		if ses, err := m.session(); err == nil {
			m.tellOf(ctx, ses)
		} else {
			sleep(ctx, task.MinWait)
		}
	}
}

// roomStep is how many more agents make a difference for the memory that is meant for them.
const roomStep = 250

// tellOf tells of changed nodes and of new orders until the session is over. It also sees to the
// room for agents, on the standby too: when they come, all do at once.
func (m *Manager) tellOf(ctx context.Context, ses *session) {
	sub := ses.machine.Subscribe(followDepth)
	defer sub.Close()
	var known *node.Index
	var knownTokens uint64
	room, enrolled := 0, 0
	for missed := uint64(0); ; {
		before := enrolled
		if enrolled = ses.machine.Enrolled(); enrolled < before {
			m.agents.Prune(func(id string) bool {
				_, ok := ses.machine.Agent(id)
				return ok
			})
		}
		if steps := (enrolled + roomStep - 1) / roomStep; steps != room {
			room = steps
			m.room.setAgents(steps * roomStep)
		}
		tokens := ses.machine.AgentsForRevision()
		if x, err := ses.repository(ctx); err != nil {
			m.log.Warn("cannot notify agents of changed nodes", "err", err)
		} else if x != known || tokens != knownTokens {
			known, knownTokens = x, tokens
			m.agents.Refresh()
		}
		if dropped := sub.Dropped(); dropped > missed {
			missed = dropped
			m.agents.News()
		}
		select {
		case c := <-sub.C:
			switch {
			case c.Replaced:
				m.agents.News()
			case len(c.Topics) > 0:
				m.agents.News(c.Topics...)
			}
		case <-ctx.Done():
			return
		case <-ses.over:
			return
		}
	}
}
