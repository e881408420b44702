package tasktest

import (
	"context"
	"time"

	"github.com/futago/futago/internal/failover/fence"
	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/failover/server/coordinator"
	"github.com/futago/futago/internal/failover/server/fencing"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/raftfsm"
)

// GroupLease is how long orders entitle a host to run its groups.
const GroupLease = 5 * time.Second

// ReportGroups gives the leader a host's report, as futago-groups does, and returns the orders.
func (s *Sim) ReportGroups(r futago.GroupReport) (futago.GroupOrders, error) {
	term := s.Leader()
	return term.Groups.Report(s.Context(), term.Replica, r)
}

func (p *process) groupOptions() coordinator.Options {
	var takeover groupdef.Takeover
	pending := p.sim.takeover.Load()
	if pending != nil && p.id == A {
		takeover = *pending
	}
	return coordinator.Options{
		MovesPerHour: 6,
		Takeover:     takeover,
		ForgetTakeover: func() error {
			p.sim.takeover.Store(nil)
			return nil
		},
		Term: raftfsm.Reign{Term: p.sim.base.Term + p.raft.CurrentTerm(), Elected: time.Now()}, Lease: GroupLease, PollTimeout: time.Second,
		Paths:     func() []futago.PathStatus { return []futago.PathStatus{{Up: p.reaches(p.id.Peer()) != nil}} },
		NotLeader: func() error { return futago.Errorf(futago.CodeUnavailable, "manager %s is not the leader", p.id) },
		Fencer:    fencing.New(powerSwitch{process: p}, p.id, heartbeat, p.path+"."+fencing.VerdictFile),
		FenceVote: func() (bool, time.Time) { return false, time.Time{} },
	}
}

// FenceFunc stands in for the fence agents of the nodes of pairs. Any goroutine may call it.
type FenceFunc func(fence.Device, fence.Action) (fence.Result, error)

// OnFence sets what answers for those from now on. A test that defines such a device needs it.
func (s *Sim) OnFence(f FenceFunc) { s.fencer.Store(&f) }

// powerSwitch is the manager as the fencers of nodes see it. That of the other manager never runs.
type powerSwitch struct {
	fencing.Cluster
	process *process
}

func (w powerSwitch) Call(_ context.Context, d fence.Device, a fence.Action) (fence.Result, error) {
	return (*w.process.sim.fencer.Load())(d, a)
}

func (powerSwitch) Healthy() bool { return true }

func (w powerSwitch) VerifyLeader(context.Context) error {
	return w.process.raft.VerifyLeader().Error()
}

func (w powerSwitch) Report(_ futago.Severity, message string) { w.process.sim.log.Info(message) }
