package manager

import (
	"context"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"github.com/futago/futago/internal/failover/fence"
	"github.com/futago/futago/internal/failover/fence/rule"
	"github.com/futago/futago/internal/failover/selfcheck"
	"github.com/futago/futago/internal/failover/server/fencing"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/raftfsm/thirdvote/isolation"
)

// fenceHost connects the fencer with the replica, the controller and the managers' own register.
type fenceHost struct {
	*fencing.Fencer
	m        *Manager
	register *isolation.Register // nil with a third member
	devices  *task.View[[]fence.Device]

	vote     atomic.Bool               // the third vote is "fence"
	voteLeft atomic.Pointer[time.Time] // the latest time at which it may have been
	led      atomic.Bool
	current  atomic.Bool
}

func newFenceHost(m *Manager) *fenceHost {
	h := &fenceHost{m: m, devices: task.WatchAll(fence.Devices.Records())}
	h.Fencer = fencing.New(h, m.node.Member, m.timing().Heartbeat, m.dir.Path(fencing.VerdictFile))
	h.led.Store(m.node.Member == futago.MemberA) // until a leader is known
	h.voteLeft.Store(new(time.Time))
	if m.node.Generation > 0 { // it has moved, perhaps a moment ago
		h.voteLeft.Store(new(time.Now()))
	}
	if m.own != nil && m.own.err == nil {
		kind, _ := m.registerPlace()
		h.vote.Store(kind == rule.Kind)
		h.register = m.own.Register
		h.register.UseFencing(rule.Hooks{
			Active: h.vote.Load, Current: h.caughtUp, Silent: h.Wake, Contact: h.Contact, Directory: m.node.Identity(),
			NetworkFaulty: func() bool { return m.tether.networkWasFaulty() },
		})
	}
	return h
}

func (h *fenceHost) setVote(active bool) {
	if h.vote.Load() {
		h.voteLeft.Store(new(time.Now()))
	}
	h.vote.Store(active)
}

func (h *fenceHost) voteHistory() (active bool, left time.Time) {
	active = h.vote.Load()
	return active, *h.voteLeft.Load()
}

// replica returns nil while Raft does not run.
func (h *fenceHost) replica() *session {
	s, _ := h.m.session()
	return s.replicating()
}

func (h *fenceHost) caughtUp() bool {
	if s := h.replica(); s != nil && !h.current.Load() && s.raft.CaughtUp() {
		h.current.Store(true)
	}
	return h.current.Load()
}

// pulsed notes who leads, and returns the name under which the controller reports this process's death.
func (h *fenceHost) pulsed(leader futago.MemberID) (instance uint64) {
	if leader != "" {
		h.led.Store(leader == h.m.node.Member)
	}
	if h.register == nil {
		return 0
	}
	return h.register.Instance()
}

// peerDied takes the report of the peer's controller, which makes fencing unnecessary.
func (h *fenceHost) peerDied(ctx context.Context, instance uint64) {
	if h.register != nil && instance != 0 {
		h.register.PeerEnded(ctx, instance)
	}
}

// leave lets the peer continue without fencing this host. It comes before the replica
// closes, which can take longer than the peer waits.
func (h *fenceHost) leave(ctx context.Context) {
	if !h.vote.Load() {
		return
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 2*h.m.timing().BatchTimeout())
	defer cancel()
	if s := h.replica(); s != nil && s.raft.Acting() && h.register.Apart() == nil {
		if err := s.raft.Switch(ctx); err != nil {
			h.m.log.Info("could not transfer leadership before stopping", "err", err)
		}
	}
	if err := h.register.Leave(ctx); err != nil {
		h.m.log.Warn("cannot tell the other manager that this one stops", "err", err)
	}
}

// leadershipLost ends the groups' demand. With a third vote elsewhere, the peer may now lead
// and run groups unnoticed, so an earlier fencing proves nothing any more.
func (h *fenceHost) leadershipLost() {
	h.GroupsWait(false)
	if !h.vote.Load() {
		h.Contact()
	}
}

// Devices implements [fencing.Cluster].
func (h *fenceHost) Devices(ctx context.Context) []fence.Device {
	return fence.Of(h.defined(ctx), h.m.node.Member.Peer())
}

func (h *fenceHost) defined(ctx context.Context) []fence.Device {
	if s := h.replica(); s != nil {
		_, _ = h.devices.Get(ctx, s.replica) // after an error, the last ones stay in use
	}
	return h.devices.Last()
}

// Call implements [fencing.Cluster].
func (h *fenceHost) Call(ctx context.Context, d fence.Device, a fence.Action) (fence.Result, error) {
	d.Secrets = maps.Clone(d.Secrets)
	if err := resource.Open(&d, h.m.dir.Keys()); err != nil {
		return fence.Result{}, err
	}
	if a != fence.Query {
		h.m.log.Warn("calling the fence agent", "device", d.Name, "host", d.Host, "action", string(a))
	}
	return fence.Call(ctx, d, a)
}

// Situation implements [fencing.Cluster].
func (h *fenceHost) Situation() fencing.Situation {
	host := h.m.tether.host().Host
	ctx, cancel := context.WithTimeout(context.Background(), askTimeout)
	defer cancel()
	return fencing.Situation{
		Maintenance:       len(h.m.maintenance(ctx)) > 0,
		Led:               h.led.Load(),
		Unhealthy:         selfcheck.Unhealthy(host.Checks),
		ControllerAnswers: slices.ContainsFunc(host.Paths, func(p futago.PathStatus) bool { return p.Up }),
	}
}

// Healthy implements [fencing.Cluster]. A host whose controller hangs is not.
func (h *fenceHost) Healthy() bool {
	a, fresh := h.m.tether.lookAtSelf()
	return fresh && !selfcheck.Unhealthy(a.Host.Checks)
}

// PeerAnswers implements [fencing.Cluster].
func (h *fenceHost) PeerAnswers(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	return h.m.ask(ctx, h.replica(), h.m.node.Member.Peer()).err == nil
}

// VoteNeed implements [fencing.Cluster]. A manager without a replica could not take over.
func (h *fenceHost) VoteNeed() rule.Need {
	if !h.vote.Load() || h.replica() == nil {
		return rule.Need{}
	}
	return h.register.FenceNeed()
}

// VerifyLeader implements [fencing.Cluster].
func (h *fenceHost) VerifyLeader(ctx context.Context) error {
	s, err := h.m.session()
	if err != nil {
		return err
	}
	return s.raft.VerifyRead(ctx)
}

// Begin implements [fencing.Cluster].
func (h *fenceHost) Begin() func(context.Context) {
	if !h.vote.Load() {
		return func(context.Context) {}
	}
	instances := h.register.PeerInstances()
	return func(ctx context.Context) {
		h.register.PeerEnded(ctx, instances...)
		if s := h.replica(); s != nil && h.register.Apart() != nil {
			if err := s.raft.PeerFenced(); err != nil {
				h.m.log.Info("the election waits for its timeout", "err", err)
			}
		}
	}
}

// Report implements [fencing.Cluster].
func (h *fenceHost) Report(s futago.Severity, message string) {
	h.m.log.Warn("fencing", "what", message)
	h.m.reports.report("fence", s, message)
}
