package tasktest

import (
	"context"
	"errors"
	"net/netip"
	"time"

	"github.com/hashicorp/raft"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/futago/futago/internal/alert/notify"
	"github.com/futago/futago/internal/alert/server/alerting"
	"github.com/futago/futago/internal/cluster/server/clusteralerts"
	"github.com/futago/futago/internal/failover/server/balancer"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/server/jobalerts"
	"github.com/futago/futago/internal/job/server/scheduler"
	"github.com/futago/futago/internal/manager/term"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/server/monitors"
	"github.com/futago/futago/internal/recovery/server/backups"
	"github.com/futago/futago/internal/recovery/server/expiry"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/replica/entry"
	"github.com/futago/futago/internal/run/server/remote"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/internal/task/tasktest/replicatest"
	"github.com/futago/futago/raftfsm/command"
)

// ClusterName is the name of every simulated cluster.
const ClusterName = "plant"

// keepRuns is the managers' runs.keep.
const keepRuns = 30 * 24 * time.Hour

// Term is a manager's leadership term, with the tasks that requests call.
type Term struct {
	*term.Term
	Env       task.Env
	Replica   *task.Replica
	Scheduler *scheduler.Scheduler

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

// Acting returns the term of a connected manager that acts as the leader, or nil. Any goroutine may call it.
func (s *Sim) Acting() *Term {
	s.founding.RLock()
	defer s.founding.RUnlock()
	for _, id := range []futago.MemberID{A, B} {
		p := s.members[id].process.Load()
		if p != nil && !p.cut.Load() && p.term.Load() != nil {
			return p.term.Load()
		}
	}
	return nil
}

// Standby returns the replica of the manager that does not lead. It must be running.
func (s *Sim) Standby() *task.Replica {
	return s.members[s.Leader().Env.Member.Peer()].process.Load().replica
}

// startTasks starts the manager's own list of tasks, on a simulated host.
func (p *process) startTasks(ctx context.Context) *Term {
	t := &Term{Env: p.env, Replica: p.replica, Scheduler: p.scheduler(), process: p}
	connected := func(n futago.FacilityID) bool { return simAgents{p.sim}.Presence(n).Connected }
	t.Term = term.New(ctx, term.Host{
		Env: p.env, Term: p.sim.base.Term + p.raft.CurrentTerm(), Keys: replicatest.Keys{}, Metrics: prometheus.NewRegistry(), Agents: simAgents{p.sim},
		Scheduler: t.Scheduler, Courier: p.courier(), Free: p.disk.freeBytes, KeepRuns: keepRuns,
		ResealStarts: func(ctx context.Context) { <-ctx.Done() }, // start variables stay in clear here
		Monitors:     monitors.Options{Memory: func(int) {}, Checker: p.sim.newChecker},
		Balancer:     balancer.Options{Lease: GroupLease, Directors: func() []netip.Addr { return nil }},
		Groups:       p.groupOptions(),
		Remote: remote.Options{Deliver: func(*futago.RunOrder, futago.FacilityID) error {
			return errors.New("the simulation has no remote shells")
		}},
		Backups:       backups.Runner{Cluster: ClusterName, DataDir: p.path, Backup: p.backup},
		ClusterAlerts: clusteralerts.Runner{Status: p.status},
		JobAlerts:     jobalerts.Runner{Connected: connected, WatchesFiles: connected},
		Dial:          p.dial, Sweep: p.sim.sweep,
	})
	t.Start(p.running.Go)
	return t
}

func (p *process) scheduler() *scheduler.Scheduler {
	return scheduler.New(p.env, func(_ *futago.JobUnit, given map[string]string) (map[string]string, error) { return given, nil })
}

func (p *process) courier() alerting.Courier {
	return alerting.Courier{
		Keys: replicatest.Keys{}, Sender: &notify.Sender{StartJob: p.scheduler().StartOnce, Dial: p.dial},
		Replica: p.env.Replica, Now: p.env.Now, Console: func() string { return "https://futago.example" },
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
	if p.id != W && p.await(ctx, func() raft.Future { return p.raft.Barrier(0) }) == nil && p.raiseToFloor(ctx) == nil {
		p.env.Log.Info("acting as leader")
		p.term.Store(p.startTasks(ctx))
	}
}

// raiseToFloor does what a Raft node does before it acts as the leader.
func (p *process) raiseToFloor(ctx context.Context) error {
	if p.replica.Machine.Version() >= clusterversion.Floor {
		return nil
	}
	return p.env.Propose(ctx, p.replica, task.NewID(), command.Of(entry.RaiseVersion{To: clusterversion.Floor}))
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
