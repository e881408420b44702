package manager

import (
	"context"
	"io"
	"time"

	"github.com/futago/futago/internal/cluster/server/clusteralerts"
	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/failover/server/balancer"
	"github.com/futago/futago/internal/failover/server/coordinator"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/server/jobalerts"
	"github.com/futago/futago/internal/job/server/scheduler"
	"github.com/futago/futago/internal/job/server/triggerrunner"
	"github.com/futago/futago/internal/manager/term"
	"github.com/futago/futago/internal/monitoring/server/monitors"
	"github.com/futago/futago/internal/recovery/server/backups"
	"github.com/futago/futago/internal/recovery/server/takeover"
	"github.com/futago/futago/internal/run/server/remote"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/raftfsm"
)

// leadership is one leadership term.
type leadership struct {
	*term.Term
	cancel context.CancelFunc
}

// establishLeadership starts the leader tasks. Raft calls it and revokeLeadership
// alternately from one goroutine, so neither may block.
func (m *Manager) establishLeadership(reign raftfsm.Reign) {
	ctx, cancel := context.WithCancel(context.Background())
	l := &leadership{term.New(ctx, m.taskHost(reign)), cancel}
	m.leadership.Store(l)
	l.Start(m.tasks.Go)
	m.agents.Begin()
}

// commitSamples stores the samples that the leader has held back, which would end with its term,
// and the cursors of those that it has forwarded.
func (m *Manager) commitSamples(ctx context.Context) {
	l := m.leadership.Load()
	if l != nil {
		l.PrepareHandover(ctx)
	}
}

// windDown ends the leader's checks and stores their samples, before the API closes.
func (m *Manager) windDown(ctx context.Context) {
	l := m.leadership.Load()
	if l != nil {
		l.StopWatching()
	}
	m.commitSamples(ctx)
}

// taskHost returns what the leader tasks need from this manager.
func (m *Manager) taskHost(reign raftfsm.Reign) term.Host {
	timers, agents := m.cfg.Timing.Timers(), m.agents.Monitored()
	h := term.Host{
		Env: m.taskEnv(), Term: reign.Term, Keys: m.dir.Keys(), Metrics: m.registry, Agents: agents,
		Scheduler: m.jobScheduler(), Courier: m.courier(), Audit: m.trail.Add,
		Free:     func() (uint64, error) { return freeBytes(m.dir.Path()) },
		KeepRuns: m.cfg.Runs.Keep.D(), ResealStarts: m.jobSecrets().ResealStarts,
		Monitors: monitors.Options{Memory: m.room.setMonitors},
		Balancer: balancer.Options{Lease: timers.Groups(), Directors: m.directorAddresses},
		Remote:   remote.Options{Deliver: m.deliver, File: m.remoteFile, Logs: m.logs},
		Backups: backups.Runner{
			Cluster: m.node.ClusterName, DataDir: m.dir.Path(),
			Backup: func(ctx context.Context, passphrase string, to io.Writer) error {
				return m.clusterService().Backup(ctx, passphrase, func(context.Context, string) io.Writer { return to })
			},
		},
	}
	if m.node.Member == futago.MemberW {
		return h
	}
	h.Groups = coordinator.Options{
		Term: reign, Lease: timers.Groups(), PollTimeout: timers.GroupsHold(), NotLeader: m.notLeading,
		Paths: func() []futago.PathStatus { return m.tether.host().Host.Paths },
		Host:  func() futago.HostStatus { return m.tether.host().Host }, MovesPerHour: m.cfg.Controller.SwitchesPerHour,
		AgentIssuer: m.agentCA.PublicKey(),
		Fencer:      m.fence.Fencer, FenceVote: m.fence.voteHistory,
		Quorum:   func() groupdef.Quorum { return quorumOf(m) },
		Takeover: takeover.ForGroups(m.dir.Path()), ForgetTakeover: func() error { return takeover.ForgetGroups(m.dir.Path()) },
	}
	h.ClusterAlerts = clusteralerts.Runner{
		Status: m.status, PeerLost: m.fence.Lost,
		Conflicts:      func() (map[futago.FacilityID]string, bool) { return m.agents.Conflicts() },
		OutdatedAgents: func() ([]string, bool) { return m.agents.Outdated() },
		AgentClocks:    func() map[string]time.Duration { return m.agents.Skews() },
	}
	h.JobAlerts = jobalerts.Runner{
		WatchesFiles: func(n futago.FacilityID) bool { return m.agents.WatchesFiles(n) },
		Connected: func(node futago.FacilityID) bool {
			p := agents.Presence(node)
			return p.Connected && p.Doubt == ""
		},
	}
	return h
}

// revokeLeadership cancels the leader tasks. [Manager.Close] waits for them.
func (m *Manager) revokeLeadership() {
	if l := m.leadership.Swap(nil); l != nil {
		l.cancel()
	}
	m.fence.leadershipLost()
	m.agents.End()
}

// taskEnv returns what background tasks need from this manager.
func (m *Manager) taskEnv() task.Env {
	return task.Env{
		Member: m.node.Member, Log: m.log, Now: m.now, Clock: m.clock, Guard: m.guard, ProposeTimeout: proposeTimeout,
		Memory:       m.budget.Memory,
		QuorumAdvice: func(ctx context.Context) *futago.Fact { return quorumAdvice(ctx, m) },
		Replica: func() (*task.Replica, error) {
			s, err := m.session()
			if err != nil {
				return nil, err
			}
			return s.replica, nil
		},
	}
}

func (m *Manager) jobScheduler() *scheduler.Scheduler {
	return scheduler.New(m.taskEnv(), m.jobSecrets().SealGiven)
}

// triggerRunner returns nil unless this manager is the leader.
func (m *Manager) triggerRunner() *triggerrunner.Runner {
	if l := m.leadership.Load(); l != nil {
		return l.Triggers
	}
	return nil
}

// groupCoordinator returns nil unless this manager is the leader.
func (m *Manager) groupCoordinator() *coordinator.Coordinator {
	if l := m.leadership.Load(); l != nil {
		return l.Groups
	}
	return nil
}
