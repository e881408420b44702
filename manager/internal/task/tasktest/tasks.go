package tasktest

import (
	"context"
	"errors"
	"time"

	"github.com/hashicorp/raft"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/alert/notify"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/destination"
	"github.com/futago/futago/internal/run/signin"
	"github.com/futago/futago/manager/internal/alerting"
	"github.com/futago/futago/manager/internal/expiry"
	"github.com/futago/futago/manager/internal/forwarding"
	"github.com/futago/futago/manager/internal/history"
	"github.com/futago/futago/manager/internal/monitors"
	"github.com/futago/futago/manager/internal/rules"
	"github.com/futago/futago/manager/internal/safemode"
	"github.com/futago/futago/manager/internal/scans"
	"github.com/futago/futago/manager/internal/scheduler"
	"github.com/futago/futago/manager/internal/task"
	"github.com/futago/futago/manager/internal/task/tasktest/replicatest"
	"github.com/futago/futago/manager/internal/triggerrunner"
)

// Term is a manager's leadership term, with the tasks that requests call.
type Term struct {
	Env       task.Env
	Replica   *task.Replica
	Alerts    *alerting.Engine
	Monitors  *monitors.Engine
	Scheduler *scheduler.Scheduler
	Enforcer  expiry.Enforcer

	process *process
}

// Leader waits until a manager leads with a majority.
func (s *Sim) Leader() (term *Term) {
	s.Helper()
	s.Await("a leader", func() error {
		for _, id := range []futago.MemberID{A, B} {
			if p := s.members[id].process.Load(); p != nil && !p.cut.Load() {
				term = p.term.Load()
				if term != nil && p.VerifyRead(s.Context()) == nil {
					return nil
				}
			}
		}
		return errors.New("no manager leads")
	})
	return term
}

// Standby returns the replica of the manager that does not lead. It must be running.
func (s *Sim) Standby() *task.Replica {
	return s.members[s.Leader().Env.Member.Peer()].process.Load().replica
}

// startTasks mirrors leaderTasks in package manager.
func (p *process) startTasks(ctx context.Context) *Term {
	ctx = (&signin.Gate{Alerts: true}).With(ctx, signin.Routine)
	env, keys, registry := p.env, replicatest.Keys{}, prometheus.NewRegistry()
	t := &Term{Env: env, Replica: p.replica, Alerts: alerting.New(env, p.courier()), Scheduler: p.scheduler(), process: p}
	samples := history.NewRecorder(ctx, env, t.Alerts, history.Counter(registry))
	t.Enforcer = expiry.Enforcer{Env: env, Alerts: t.Alerts, Free: p.disk.freeBytes}
	t.Monitors = monitors.New(ctx, env, monitors.Options{
		Keys: keys, Alerts: t.Alerts, Agents: simAgents{p.sim}, Metrics: monitors.NewMetrics(registry), Memory: func(int) {}, History: samples, Checker: p.sim.newChecker,
	})
	triggers := triggerrunner.New(env, t.Scheduler, noAgents{}.News)
	var searched time.Duration // simulated time stands still during a search, so each part of one counts a millisecond
	triggers.TimeSearchesBy(func() time.Time {
		searched += time.Millisecond
		return time.Now().Add(searched)
	})
	triggers.Alerts = t.Alerts
	for _, run := range []func(context.Context){
		t.Scheduler.Run, t.Monitors.Run, samples.Run, t.Alerts.Run, env.Unless(safemode.Retention, t.Enforcer.Run), env.StoreClock,
		task.Jobs{Env: env, Kinds: []func(*futago.RunOrder) task.Job{t.Monitors.Job}}.Run,
		env.Unless(safemode.Compaction, history.Compactor{Env: env, Recorder: samples, Forwarded: destination.Forwarded, Free: p.disk.freeBytes}.Run),
		forwarding.Runner{Env: env, Keys: keys, Alerts: t.Alerts, Dial: p.dial}.Run,
		triggers.Run,
		scans.Runner{Env: env, Keys: keys, Alerts: t.Alerts, Probe: t.probe}.Run,
		rules.Runner{Env: env, Sink: t.Alerts}.Run,
		alerting.Builtin{Connected: func(futago.FacilityID) bool { return false }, Env: env, Sink: t.Alerts, Status: p.status}.Run,
	} {
		p.running.Go(func() { env.Lead(ctx, run) })
	}
	return t
}

func (p *process) scheduler() *scheduler.Scheduler {
	return scheduler.New(p.env, func(_ *futago.JobUnit, given map[string]string) (map[string]string, error) { return given, nil })
}

func (p *process) courier() alerting.Courier {
	return alerting.Courier{
		Keys: replicatest.Keys{}, Sender: &notify.Sender{StartJob: p.scheduler().StartOnce, Dial: p.dial},
		Replica: p.env.Replica, Console: func() string { return "https://futago.example" },
	}
}

// run starts the tasks of every manager, and those of the leader while this one leads.
func (p *process) run() {
	ctx, cancel := context.WithCancel(p.ctx)
	defer cancel()
	defer context.AfterFunc(p.sim.tasks, cancel)()
	if p.id != W {
		p.running.Go(func() { p.env.ReviewClock(ctx) })
		p.running.Go(func() { p.env.SyncSafeMode(ctx) })
		p.running.Go(func() { alerting.WatchQuorum(ctx, p.env, p.courier(), p.path+"."+alerting.AlarmFile) })
		p.running.Go(func() { expiry.Compact(ctx, p.env, p.replica, func() bool { return p.disk.status().LowSpace }) })
	}
	for leads := false; ctx.Err() == nil; {
		term, end := context.WithCancel(ctx)
		if leads {
			p.lead(term)
		}
		select {
		case leads = <-p.raft.LeaderCh():
		case <-ctx.Done():
		}
		p.term.Store(nil)
		end()
	}
}

func (p *process) lead(ctx context.Context) {
	for i := 0; p.id == W && p.raft.State() == raft.Leader && ctx.Err() == nil; i++ {
		if p.transfer(ctx, raft.ServerID(all[i%2])) != nil {
			task.Sleep(ctx, poll)
		}
	}
	if p.id != W && p.await(ctx, func() raft.Future { return p.raft.Barrier(0) }) == nil {
		p.env.Log.Info("acting as leader")
		p.term.Store(p.startTasks(ctx))
	}
}

func (p *process) transfer(ctx context.Context, to raft.ServerID) error {
	return p.await(ctx, func() raft.Future { return p.raft.LeadershipTransferToServer(to, raft.ServerAddress(to)) })
}

// CheckFunc answers a check that would use the network. Any goroutine may call it.
type CheckFunc func(context.Context, *monitoring.Check, *futago.Node) monitoring.Result

// OnCheck sets what answers checks from now on. Without it, they have no data.
func (s *Sim) OnCheck(f CheckFunc) { s.checker.Store(&f) }

func (s *Sim) newChecker(c *monitoring.Check, n *futago.Node) monitoring.Checker {
	return func(ctx context.Context) monitoring.Result {
		if f := s.checker.Load(); f != nil {
			return (*f)(ctx, c, n)
		}
		return monitoring.Unknown("the test has not called OnCheck")
	}
}

// SetAgents sets the agents that monitors see from now on. Without it, there are none.
func (s *Sim) SetAgents(a monitoring.Agents) { s.agents.Store(&a) }

type simAgents struct{ sim *Sim }

func (a simAgents) list() monitoring.Agents {
	if list := a.sim.agents.Load(); list != nil {
		return *list
	}
	return noAgents{}
}

func (a simAgents) Presence(n futago.FacilityID) monitoring.Presence { return a.list().Presence(n) }
func (a simAgents) News(nodes ...futago.FacilityID)                  { a.list().News(nodes...) }
func (a simAgents) Prod(nodes ...futago.FacilityID)                  { a.list().Prod(nodes...) }
func (a simAgents) Served(agent futago.Agent) (current, former []futago.FacilityID, err error) {
	return a.list().Served(agent)
}

type noAgents struct{}

func (noAgents) Presence(futago.FacilityID) monitoring.Presence { return monitoring.Presence{} }
func (noAgents) News(...futago.FacilityID)                      {}
func (noAgents) Prod(...futago.FacilityID)                      {}
func (noAgents) Served(futago.Agent) (current, former []futago.FacilityID, err error) {
	return nil, nil, nil
}
