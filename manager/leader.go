package manager

import (
	"context"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/private"
	"github.com/futago/futago/internal/run/signin"
	"github.com/futago/futago/manager/internal/alerting"
	"github.com/futago/futago/manager/internal/balancer"
	"github.com/futago/futago/manager/internal/catalog"
	"github.com/futago/futago/manager/internal/coordinator"
	"github.com/futago/futago/manager/internal/forwarding"
	"github.com/futago/futago/manager/internal/guests"
	"github.com/futago/futago/manager/internal/history"
	"github.com/futago/futago/manager/internal/monitors"
	"github.com/futago/futago/manager/internal/remote"
	"github.com/futago/futago/manager/internal/rules"
	"github.com/futago/futago/manager/internal/safemode"
	"github.com/futago/futago/manager/internal/scans"
	"github.com/futago/futago/manager/internal/scheduler"
	"github.com/futago/futago/manager/internal/task"
	"github.com/futago/futago/manager/internal/triggerrunner"
	"github.com/futago/futago/raftfsm"
)

// leaderTask is work that only the leader does.
type leaderTask struct {
	// run is called in its own goroutine, once per leadership term, and returns when its
	// context is done. It may briefly overlap with the previous term's call, and may start
	// before the replica is available: see [task.Env.Loop].
	run func(context.Context)
	// onThirdMember also runs the task on a third member, which has no API and leads
	// only until it can transfer leadership.
	onThirdMember bool
}

// leaderTasks lists every leader task. To add one, add a line.
func (m *Manager) leaderTasks(l *leadership) []leaderTask {
	return []leaderTask{
		{run: m.jobScheduler().Run, onThirdMember: true},
		{run: l.triggers.Run, onThirdMember: true},
		{run: l.groups.Run},
		{run: l.monitors.Run},
		{run: scans.Runner{Env: m.taskEnv(), Keys: m.dir.Keys(), Alerts: l.alerts, Probe: l.monitors.Probe}.Run},
		{run: l.balancer.Run},
		{run: task.Jobs{Env: m.taskEnv(), Kinds: []func(*futago.RunOrder) task.Job{l.monitors.Job, l.balancer.Job}}.Run},
		{run: l.samples.Run},
		{run: m.taskEnv().Unless(safemode.Compaction, m.compactor(l.samples).Run)},
		{run: forwarding.Runner{Env: m.taskEnv(), Keys: m.dir.Keys(), Alerts: l.alerts}.Run},
		{run: l.remote.Run},
		{run: l.alerts.Run},
		{run: rules.Runner{Env: m.taskEnv(), Sink: l.alerts}.Run},
		{run: alerting.Builtin{Env: m.taskEnv(), Sink: l.alerts, Status: m.status, PeerLost: m.fence.Lost, Groups: service{m}.definedGroups, OpenOrder: m.openOrder, Conflicts: func() (map[futago.FacilityID]string, bool) {
			return m.agents.Conflicts(private.Key{})
		}, AgentClocks: func() map[string]time.Duration { return m.agents.Skews(private.Key{}) }, Connected: func(node futago.FacilityID) bool {
			p := m.agents.Monitored(private.Key{}).Presence(node)
			return p.Connected && p.Doubt == ""
		}}.Run},
		{run: m.resealStarts},
		{run: catalog.SecretKeeper{Env: m.taskEnv(), Keys: m.dir.Keys(), Alerts: l.alerts}.Run},
		{run: m.scheduledBackups(l.alerts).Run},
		{run: m.tidyRuns, onThirdMember: true},
		{run: m.taskEnv().Unless(safemode.Retention, m.enforcer(l.alerts).Run)},
		{run: m.taskEnv().StoreClock},
	}
}

// leadership is one leadership term. A task needs a field here only if requests call it.
type leadership struct {
	cancel   context.CancelFunc
	signIns  *signin.Gate
	alerts   *alerting.Engine
	monitors *monitors.Engine
	guests   *guests.Registry
	samples  *history.Recorder
	remote   *remote.Runner
	balancer *balancer.Balancer
	triggers *triggerrunner.Runner
	groups   *coordinator.Coordinator // nil on a third member
}

// establishLeadership starts the leader tasks. Raft calls it and revokeLeadership
// alternately from one goroutine, so neither may block.
func (m *Manager) establishLeadership(term raftfsm.Reign) {
	signIns := &signin.Gate{Alerts: true}
	ctx, cancel := context.WithCancel(signIns.With(context.Background(), signin.Routine))
	l := &leadership{cancel: cancel, signIns: signIns, triggers: triggerrunner.New(m.taskEnv(), m.jobScheduler(), m.agents.News)}
	l.alerts = alerting.New(m.taskEnv(), m.courier())
	l.triggers.Alerts = l.alerts
	l.guests = guests.New(ctx, m.taskEnv(), l.alerts)
	l.samples = history.NewRecorder(ctx, m.taskEnv(), l.alerts, history.Counter(m.registry))
	l.monitors = m.newMonitors(ctx, l.alerts, l.samples)
	l.remote = m.newRemote()
	l.balancer = m.newBalancer(l.alerts)
	third := m.node.Member == futago.MemberW
	if !third {
		timers := m.cfg.Timing.Timers()
		l.groups = coordinator.New(m.taskEnv(), coordinator.Options{
			Keys: m.dir.Keys(), Term: term, TermEnded: ctx.Done(), Lease: timers.Groups(), PollTimeout: timers.GroupsHold(), NotLeader: m.notLeading, Balancer: l.balancer,
			Paths: func() []futago.PathStatus { return m.tether.host().Host.Paths }, Fencer: m.fence.Fencer, FenceVote: m.fence.voteHistory,
		})
	}
	m.leadership.Store(l)
	for _, t := range m.leaderTasks(l) {
		if !third || t.onThirdMember {
			m.tasks.Go(func() { m.taskEnv().Lead(ctx, t.run) })
		}
	}
	m.agents.Begin()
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
		FenceAdvice: func() string { return m.fence.Status().Waiting },
		Replica: func() (*task.Replica, error) {
			s, err := m.session()
			if err != nil {
				return nil, err
			}
			return s.replica, nil
		},
	}
}

func (m *Manager) jobScheduler() *scheduler.Scheduler { return scheduler.New(m.taskEnv(), m.sealGiven) }

// triggerRunner returns nil unless this manager is the leader.
func (m *Manager) triggerRunner() *triggerrunner.Runner {
	if l := m.leadership.Load(); l != nil {
		return l.triggers
	}
	return nil
}

// groupCoordinator returns nil unless this manager is the leader.
func (m *Manager) groupCoordinator() *coordinator.Coordinator {
	if l := m.leadership.Load(); l != nil {
		return l.groups
	}
	return nil
}
