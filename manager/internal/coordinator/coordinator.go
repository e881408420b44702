// Package coordinator runs on the leader. It answers reports from the hosts of failover
// groups and proposes the groups' state transitions. The rules are in package groups.
package coordinator

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/groups"
	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/private"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/run/runoutput"
	"github.com/futago/futago/manager/internal/balancer"
	"github.com/futago/futago/manager/internal/fencing"
	"github.com/futago/futago/manager/internal/task"
	"github.com/futago/futago/raftfsm"
	"github.com/futago/futago/raftfsm/command"
)

// overduePause is how soon the coordinator plans again if the plan asks for a time that has come.
const overduePause = 50 * time.Millisecond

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
	// FenceVote returns the arguments of [groups.World.SetFenceVote].
	FenceVote func() (active bool, left time.Time)
}

// Coordinator serves one leadership term, so no in-memory state carries over to the next.
type Coordinator struct {
	env      task.Env
	opts     Options
	reported chan struct{} // signals a new report
	loaded   chan struct{} // closed once world holds the committed state

	mu      sync.Mutex        // guards the fields below
	masker  *runoutput.Masker // of the groups' credentials
	world   groups.World
	quorum  groupdef.Quorum
	changed chan struct{} // closed and replaced when world is reloaded
}

// New creates a coordinator.
func New(env task.Env, o Options) *Coordinator {
	return &Coordinator{
		env: env, opts: o, reported: make(chan struct{}, 1), loaded: make(chan struct{}), changed: make(chan struct{}),
		world: groups.World{Leader: env.Member, Elected: o.Term.Elected, Lease: o.Lease},
	}
}

// Run proposes state transitions until ctx is done.
func (c *Coordinator) Run(ctx context.Context) { c.env.Loop(ctx, "group coordinator", c.follow) }

// follow plans after each change, report and deadline.
func (c *Coordinator) follow(ctx context.Context, replica *task.Replica) error {
	defer c.opts.Fencer.GroupsWait(false)
	var hosts hostConditions
	for {
		changed := replica.Machine.GroupsChanged() // before reading, so that no change is missed
		if err := c.load(ctx, replica); err != nil {
			return err
		}
		if err := c.readHosts(ctx, replica, &hosts); err != nil {
			return err
		}
		now := time.Now()
		reachable := c.reachableHosts(now)
		canFence := c.opts.Fencer.Refresh(ctx)
		vote, left := c.opts.FenceVote()
		c.mu.Lock()
		c.world.Answers = reachable
		c.world.SetFenceVote(private.Key{}, vote, left)
		c.world.SetFencing(private.Key{}, canFence, c.opts.Fencer.Off())
		steps, next := groups.Plan(&c.world, now)
		if len(steps) == 0 {
			c.opts.Fencer.GroupsWait(c.world.AwaitsFence(private.Key{}, now))
		}
		c.mu.Unlock()
		if len(steps) > 0 {
			if err := c.commit(ctx, replica, steps); err != nil {
				return err
			}
			continue
		}
		wait := time.NewTimer(task.MaxWait)
		switch {
		case next.After(now):
			wait.Reset(min(next.Sub(now), task.MaxWait))
		case !next.IsZero(): // a deadline that has passed without a step must not make this spin
			wait.Reset(overduePause)
		}
		select {
		case <-changed:
		case <-c.reported:
		case <-wait.C:
		case <-replica.Closed:
			return nil
		case <-ctx.Done():
			return nil
		}
		wait.Stop()
	}
}

// reachableHosts returns which hosts the controllers can reach. It returns nil unless a host
// is about to be reported as silent.
func (c *Coordinator) reachableHosts(now time.Time) map[futago.MemberID]bool {
	c.mu.Lock()
	misses := c.world.Misses(now)
	c.mu.Unlock()
	if !misses {
		return nil
	}
	own := c.env.Member
	all := map[futago.MemberID]bool{own: true}
	if paths := c.opts.Paths(); len(paths) > 0 {
		all[own.Peer()] = slices.ContainsFunc(paths, func(p futago.PathStatus) bool { return p.Up })
	}
	return all
}

// load reads the committed groups and their states.
func (c *Coordinator) load(ctx context.Context, replica *task.Replica) error {
	list, err := replica.Store.Groups(ctx)
	if err != nil {
		return err
	}
	states, err := replica.Store.GroupStates(ctx)
	if err != nil {
		return err
	}
	hosts, err := replica.Store.GroupHosts(ctx)
	if err != nil {
		return err
	}
	// The pools must be at least as new as the orders, or a service could start with a drained server.
	if err := c.opts.Balancer.Refresh(ctx, replica); err != nil {
		return err
	}
	version := replica.Machine.Version(private.Key{})
	masker := c.open(list)
	takeover := c.pendingTakeover(hosts, version >= clusterversion.V6)
	c.mu.Lock()
	defer c.mu.Unlock()
	c.masker = masker
	c.world.AllowPromises(private.Key{}, version >= clusterversion.V5)
	c.world.UseMirrorNotes(private.Key{}, version >= clusterversion.V6)
	c.world.SetTakeover(private.Key{}, takeover)
	c.world.Groups, c.world.States, c.world.Hosts = list, states, hosts
	close(c.changed)
	c.changed = make(chan struct{})
	select {
	case <-c.loaded:
	default:
		close(c.loaded)
	}
	return nil
}

// commit proposes transitions in order and stops at the first conflict. It retries one whose
// outcome is unknown, because the next may depend on it.
func (c *Coordinator) commit(ctx context.Context, replica *task.Replica, steps []groups.Step) error {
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

// Report records a host's report and returns its orders. It is a long poll: it returns
// immediately only if the host's orders are out of date.
func (c *Coordinator) Report(ctx context.Context, replica *task.Replica, r futago.GroupReport) (o futago.GroupOrders, err error) {
	at := time.Now()
	select {
	case <-c.loaded:
	case <-ctx.Done():
		return o, ctx.Err()
	case <-c.opts.TermEnded:
		return o, c.opts.NotLeader()
	}
	c.mu.Lock()
	maskReport(c.masker, &r)
	if r.Host != c.env.Member {
		c.opts.Fencer.Contact()
	}
	c.world.Hear(r, at)
	c.mu.Unlock()
	select {
	case c.reported <- struct{}{}:
	default: // a wake-up is already pending
	}
	c.awaitOrders(ctx, r, c.opts.Balancer.Hear(r))
	// Verify leadership after the wait: another manager may have been elected during it.
	if err := replica.Raft.VerifyRead(ctx); err != nil {
		return o, err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	select {
	case <-c.opts.TermEnded:
		return o, c.opts.NotLeader()
	default:
	}
	if c.world.Adopts(private.Key{}, r.Host) {
		return o, futago.Errorf(futago.CodeUnavailable, "the leader has yet to record the groups that host %s runs", r.Host)
	}
	o = c.world.Orders(r.Host)
	o.Pools = c.opts.Balancer.Pools()
	return o, nil
}

// awaitOrders waits until the host has new orders or pools, or the poll times out.
func (c *Coordinator) awaitOrders(ctx context.Context, r futago.GroupReport, newPools <-chan struct{}) {
	timeout := time.NewTimer(c.opts.PollTimeout)
	defer timeout.Stop()
	for {
		c.mu.Lock()
		changed, other := c.changed, c.world.Orders(r.Host).Revision != r.Seen
		adopts := c.world.Adopts(private.Key{}, r.Host)
		c.mu.Unlock()
		if other && !adopts {
			return
		}
		select {
		case <-changed:
		case <-newPools:
			return
		case <-timeout.C:
			return
		case <-ctx.Done():
			return
		case <-c.opts.TermEnded:
			return
		}
	}
}
