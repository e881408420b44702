package tasktest

import (
	"context"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/failover/fence"
	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/manager/internal/coordinator"
	"github.com/futago/futago/manager/internal/fencing"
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
		Takeover: takeover,
		ForgetTakeover: func() error {
			p.sim.takeover.Store(nil)
			return nil
		},
		Term: raftfsm.Reign{Term: p.sim.base.Term + p.raft.CurrentTerm(), Elected: time.Now()}, Lease: GroupLease, PollTimeout: time.Second,
		Paths:     func() []futago.PathStatus { return []futago.PathStatus{{Up: p.reaches(p.id.Peer()) != nil}} },
		NotLeader: func() error { return futago.Errorf(futago.CodeUnavailable, "manager %s is not the leader", p.id) },
		Fencer:    fencing.New(noFenceDevices{}, p.id, heartbeat, p.path+"."+fencing.VerdictFile),
		FenceVote: func() (bool, time.Time) { return false, time.Time{} },
	}
}

// noFenceDevices is the cluster of a fencer that never runs, and is only asked for its devices.
type noFenceDevices struct{ fencing.Cluster }

func (noFenceDevices) Devices(context.Context) []fence.Device { return nil }
