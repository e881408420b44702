// Package coordinator runs on the leader. It answers reports from the hosts of failover
// groups and proposes the groups' state transitions. The rules are in package groups.
package coordinator

import (
	"context"
	"sync"
	"time"

	"github.com/futago/futago/internal/failover/fence"
	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/failover/placement"
	"github.com/futago/futago/internal/failover/server/balancer"
	"github.com/futago/futago/internal/failover/server/fencing"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/run/runoutput"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/raftfsm"
	"github.com/futago/futago/raftfsm/command"
)

// overduePause is how soon the coordinator plans again if the plan asks for a time that has come.
const overduePause = 50 * time.Millisecond

// failurePause is the time before a pair is planned again after a failed commit.
const failurePause = 250 * time.Millisecond

// Options configure a [Coordinator].
type Options struct {
	Keys resource.Keys
	// Term is the leadership term, and TermEnded is closed when it ends.
	Term      raftfsm.Reign
	TermEnded <-chan struct{}
	// Lease is how long orders entitle a host to run its groups.
	Lease time.Duration
	// PollTimeout limits how long a report waits for new orders.
	PollTimeout time.Duration
	// Paths returns the state of the network paths to the other controller.
	Paths func() []futago.PathStatus
	// Host returns the controller's view of both hosts' self-checks. It is optional.
	Host func() futago.HostStatus
	// Quorum returns what this leader depends on. It is optional.
	Quorum func() groupdef.Quorum
	// Takeover is this manager's forced takeover, if any. ForgetTakeover is called once it is not needed.
	Takeover       groupdef.Takeover
	ForgetTakeover func() error
	// MovesPerHour limits how often those checks move a group.
	MovesPerHour int
	// NotLeader returns the error for a report that outlasts the term.
	NotLeader func() error
	// Balancer receives the tables in reports, and supplies the pools in orders.
	Balancer *balancer.Balancer
	// Fencer powers off the peer's host, if that has a fence device.
	Fencer *fencing.Fencer
	// FenceVote returns the arguments of [placement.World.NoteFenceVote].
	FenceVote func() (active bool, left time.Time)
	// Served returns the nodes that an agent serves, and AgentIssuer is the key of the agents' CA.
	Served      func(futago.Agent) (current, former []futago.FacilityID, err error)
	AgentIssuer []byte
}

// Coordinator serves one leadership term, so no in-memory state carries over to the next.
type Coordinator struct {
	env      task.Env
	opts     Options
	reported chan struct{} // signals a pair that is due
	loaded   chan struct{} // closed once the pairs hold the committed state
	devices  *task.View[[]fence.Device]

	mu        sync.Mutex // guards the fields below, and those of each pair and node
	managers  pair
	pairs     []*pair // of nodes, by name
	nodes     map[futago.MemberID]*pairNode
	strays    map[futago.MemberID]stray
	fenceable map[futago.MemberID]bool // the hosts with a fence device
	quorum    groupdef.Quorum
	changed   chan struct{} // closed and replaced when the pairs are reloaded
	renewal   *renewal      // the next one, if a report waits for it
}

// pair is two hosts with their groups. Each pair is planned by itself.
type pair struct {
	groupdef.Pair
	world      placement.World
	masker     *runoutput.Masker // of the groups' credentials
	conditions hostConditions
	// due is when it is planned next. The zero value means at once.
	due time.Time
	// retry is the earliest time for that after a failed commit.
	retry time.Time
}

// New creates a coordinator.
func New(env task.Env, o Options) *Coordinator {
	return &Coordinator{
		env: env, opts: o, reported: make(chan struct{}, 1), loaded: make(chan struct{}), changed: make(chan struct{}),
		devices:  task.WatchAll(fence.Devices.Records()),
		strays:   map[futago.MemberID]stray{},
		managers: pair{world: placement.World{Leader: env.Member, Elected: o.Term.Elected, Lease: o.Lease}},
	}
}

// all returns every pair, that of the managers first. The caller holds mu, or is follow.
func (c *Coordinator) all() []*pair { return append([]*pair{&c.managers}, c.pairs...) }

// Run proposes state transitions until ctx is done.
func (c *Coordinator) Run(ctx context.Context) { c.env.Loop(ctx, "group coordinator", c.follow) }

// follow plans after each change, report and deadline.
func (c *Coordinator) follow(ctx context.Context, replica *task.Replica) error {
	var fencers sync.WaitGroup
	defer fencers.Wait()
	defer c.stopFencers()
	var last stamp
	for ctx.Err() == nil {
		changed := replica.Machine.GroupsChanged() // before reading, so that no change is missed
		before := last
		if err := c.load(ctx, replica, &last, &fencers); err != nil {
			return err
		}
		if last != before { // an order may follow the end of a maintenance at once
			c.expireHosts()
		}
		if err := c.observeManagers(ctx, replica); err != nil {
			return err
		}
		plans, next := c.planDue(time.Now())
		for p, steps := range plans {
			if err := c.commit(ctx, replica, steps); err != nil {
				c.postpone(p, err)
			}
		}
		if len(plans) > 0 {
			last = stamp{} // a commit may return before its change is announced
			continue
		}
		select {
		case <-changed:
		case <-c.reported:
		case <-time.After(time.Until(next)):
		case <-replica.Closed:
			return nil
		case <-ctx.Done():
		}
	}
	return nil
}

// postpone delays a pair whose step has failed, so that it holds up no other.
func (c *Coordinator) postpone(p *pair, err error) {
	c.env.Log.Warn("cannot commit a group state transition", "pair", p.Name, "err", err)
	c.mu.Lock()
	defer c.mu.Unlock()
	p.retry = time.Now().Add(failurePause)
}

// planDue returns the steps of the pairs that are due, and when the next one is.
func (c *Coordinator) planDue(now time.Time) (plans map[*pair][]placement.Step, next time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	plans, next = map[*pair][]placement.Step{}, now.Add(task.MaxWait)
	for _, p := range c.all() {
		if p.retry.After(p.due) {
			p.due = p.retry
		}
		if !p.due.After(now) {
			steps := c.plan(p, now)
			if len(steps) > 0 {
				plans[p] = steps
			}
		}
		if p.due.Before(next) {
			next = p.due
		}
	}
	return plans, next
}

// plan returns the next steps of a pair, and sets when it is due again. The caller holds mu.
func (c *Coordinator) plan(p *pair, now time.Time) []placement.Step {
	if !p.OfManagers() {
		c.observeNodes(p, now)
	}
	p.world.Fencing = map[futago.MemberID]placement.FenceState{}
	for _, h := range p.Hosts() {
		fencer := c.fencerOf(h)
		off := fencer != nil && fencer.Off()
		p.world.Fencing[h] = placement.FenceState{Possible: fencer != nil && c.fenceable[h], Off: off}
	}
	steps, next := placement.Plan(&p.world, now)
	if len(steps) == 0 {
		steps = c.concludeOrders(p, now)
	}
	if len(steps) > 0 {
		return steps
	}
	for _, h := range p.Hosts() {
		fencer := c.fencerOf(h)
		if fencer != nil {
			fencer.GroupsWait(p.world.AwaitsFenceOf(h, now))
		}
	}
	p.due = now.Add(c.opts.Lease)
	switch {
	case next.IsZero(), next.After(p.due):
	case !next.After(now): // a deadline that has passed without a step must not make this spin
		p.due = now.Add(overduePause)
	default:
		p.due = next
	}
	return nil
}

// commit proposes transitions in order and stops at the first conflict. It retries one whose
// outcome is unknown, because the next may depend on it.
func (c *Coordinator) commit(ctx context.Context, replica *task.Replica, steps []placement.Step) error {
	for _, s := range steps {
		var p command.Proposal
		if s.Group != nil {
			p = &command.StepGroup{State: *s.Group, Term: c.opts.Term.Term, Reports: s.Reports, Facts: s.Facts}
		} else {
			p = &command.StepGroupHost{State: *s.Host, Term: c.opts.Term.Term, Reports: s.Reports, Facts: s.Facts}
		}
		id := task.NewID()
		for {
			err := c.env.Propose(ctx, replica, id, p)
			switch code := futago.CodeOf(err); {
			case err == nil:
			case ctx.Err() != nil:
				return nil //nolint:nilerr // the next leader continues
			case code == futago.CodeConflict, code == futago.CodeNotFound:
				c.env.Log.Info("group state transition was superseded", "err", err)
				return nil
			case code == futago.CodeUnknown, code == futago.CodeUnavailable:
				continue
			default:
				return err
			}
			break
		}
	}
	return nil
}
