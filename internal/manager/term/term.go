// Package term lists the tasks that only the leader runs, and connects them for one
// leadership term. The manager and the simulation both start their tasks from it.
package term

import (
	"context"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/access/server/enddates"
	"github.com/futago/futago/internal/access/server/logins"
	"github.com/futago/futago/internal/alert/server/alerting"
	"github.com/futago/futago/internal/alert/server/rules"
	"github.com/futago/futago/internal/cluster/server/clusteralerts"
	"github.com/futago/futago/internal/cluster/server/outages"
	"github.com/futago/futago/internal/event/origin"
	"github.com/futago/futago/internal/failover/server/balancer"
	"github.com/futago/futago/internal/failover/server/coordinator"
	"github.com/futago/futago/internal/failover/server/guests"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/peer"
	"github.com/futago/futago/internal/job/server/filecheck"
	"github.com/futago/futago/internal/job/server/jobalerts"
	"github.com/futago/futago/internal/job/server/scheduler"
	"github.com/futago/futago/internal/job/server/triggerrunner"
	"github.com/futago/futago/internal/manager/catalog"
	"github.com/futago/futago/internal/manager/migrate"
	"github.com/futago/futago/internal/manager/safemode"
	"github.com/futago/futago/internal/metric/server/history"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/destination"
	"github.com/futago/futago/internal/monitoring/discovery/sweep"
	"github.com/futago/futago/internal/monitoring/server/calls"
	"github.com/futago/futago/internal/monitoring/server/forwarding"
	"github.com/futago/futago/internal/monitoring/server/monitors"
	"github.com/futago/futago/internal/monitoring/server/scans"
	"github.com/futago/futago/internal/monitoring/server/senders"
	"github.com/futago/futago/internal/recovery/server/backups"
	"github.com/futago/futago/internal/recovery/server/expiry"
	"github.com/futago/futago/internal/recovery/server/takeover"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/run/server/remote"
	"github.com/futago/futago/internal/run/server/timeouts"
	"github.com/futago/futago/internal/run/signin"
	"github.com/futago/futago/internal/task"
)

// Host is what the tasks need from the process that runs them.
type Host struct {
	Env task.Env
	// Term is that of Raft.
	Term      uint64
	Keys      resource.Keys
	Metrics   prometheus.Registerer
	Agents    monitoring.Agents
	Scheduler *scheduler.Scheduler
	Courier   alerting.Courier
	// Audit, if set, adds an entry to the audit trail.
	Audit func(access.Entry)
	// Free returns the free bytes of the data disk.
	Free func() (uint64, error)
	// KeepRuns is how long runs are kept if the retention policy does not say.
	KeepRuns time.Duration
	// ResealStarts is the task that seals start variables. It needs the manager's keys for jobs.
	ResealStarts func(context.Context)

	// The options of single tasks. [New] adds the fields above, and the other tasks.
	Monitors      monitors.Options
	Balancer      balancer.Options
	Groups        coordinator.Options
	Remote        remote.Options
	ClusterAlerts clusteralerts.Runner
	JobAlerts     jobalerts.Runner
	Backups       backups.Runner

	// Dial and Sweep replace the network in simulations, and are otherwise nil.
	Dial  destination.Dial
	Sweep func(context.Context, *sweep.Request) (sweep.Reply, error)
}

// Term is one leadership term. A task needs a field here only if requests or other tasks call it.
type Term struct {
	SignIns  *signin.Gate
	Alerts   *alerting.Engine
	Monitors *monitors.Engine
	Calls    *calls.Registry
	Guests   *guests.Registry
	Samples  *history.Recorder
	Senders  *senders.Watch
	Outages  *outages.Watch
	Remote   *remote.Runner
	Balancer *balancer.Balancer
	Triggers *triggerrunner.Runner
	Files    *filecheck.Gate
	Groups   *coordinator.Coordinator // nil on a third member

	Survivors *takeover.Survivors
	Accounts  *takeover.Accounts

	ctx context.Context
	// watching ends with ctx, or earlier at [Term.StopWatching].
	watching     context.Context
	stopWatching context.CancelFunc
	host         Host
	forwarding   forwarding.Gate
	ignored      *origin.Ignored
}

// New creates the tasks of a term that lasts until ctx is done. It does not block.
func New(ctx context.Context, h Host) *Term {
	t := &Term{SignIns: &signin.Gate{Alerts: true}, Alerts: alerting.New(h.Env, h.Courier)}
	ctx = t.SignIns.With(ctx, signin.Routine)
	watching, stopWatching := context.WithCancel(ctx)
	t.watching, t.stopWatching = watching, stopWatching
	t.Outages = outages.New(h.Env, h.Term)
	h.Monitors.Outages = t.Outages
	t.Senders = senders.New(h.Env, t.Alerts, t.Outages)
	t.Alerts.Senders = t.Senders.Standing
	h.Monitors.Senders = t.Senders
	t.Triggers = triggerrunner.New(h.Env, h.Scheduler, h.Agents.News)
	t.Triggers.Alerts = t.Alerts
	t.ignored = origin.NewIgnored()
	t.Triggers.Ignored, t.Alerts.Ignored = t.ignored, t.ignored
	t.Guests = guests.New(watching, h.Env, t.Alerts)
	t.Samples = history.NewRecorder(ctx, h.Env, t.Alerts, history.Counter(h.Metrics))

	h.Monitors.Keys, h.Monitors.Agents, h.Monitors.Metrics = h.Keys, h.Agents, monitors.NewMetrics(h.Metrics)
	h.Monitors.Alerts, h.Monitors.History = t.Alerts, t.Samples
	t.Monitors = monitors.New(watching, h.Env, h.Monitors)
	t.Survivors = takeover.NewSurvivors(h.Env, h.Agents.News)
	t.Accounts = takeover.NewAccounts(h.Env, h.Agents, t.Outages)
	t.Calls = calls.New(h.Env)

	t.Files = filecheck.New(h.Env, h.Agents)
	h.Remote.Keys, h.Remote.Files = h.Keys, t.Files
	t.Remote = remote.New(h.Env, h.Remote)

	h.Balancer.Alerts, h.Balancer.Agents = t.Alerts, h.Agents
	t.Balancer = balancer.New(h.Env, h.Balancer)

	if h.Env.Member != futago.MemberW {
		h.Groups.Keys, h.Groups.TermEnded, h.Groups.Balancer = h.Keys, ctx.Done(), t.Balancer
		h.Groups.Served = h.Agents.Served
		t.Groups = coordinator.New(h.Env, h.Groups)
	}
	h.ClusterAlerts.Env, h.ClusterAlerts.Sink = h.Env, t.Alerts
	h.JobAlerts.Env, h.JobAlerts.Sink = h.Env, t.Alerts
	h.JobAlerts.Agentless = remote.Serves
	h.JobAlerts.Agents = h.Agents
	h.JobAlerts.Conclude, h.JobAlerts.Survives = h.Scheduler.Conclude, t.Survivors.Survives
	h.Backups.Env, h.Backups.Keys, h.Backups.Alerts = h.Env, h.Keys, t.Alerts
	t.ctx, t.host = ctx, h
	return t
}

// Number returns the Raft term.
func (t *Term) Number() uint64 { return t.host.Groups.Term.Term }

// Start runs each task in a goroutine that spawn creates.
func (t *Term) Start(spawn func(func())) {
	spawn(func() {
		if takeover.LosesHistory(t.host.Groups.Takeover) {
			takeover.Record(t.ctx, t.host.Env, t.host.Groups.Takeover)
		}
		t.migration().Prepare(t.ctx)
		t.startTasks(spawn)
	})
}

func (t *Term) migration() migrate.Runner {
	return migrate.Runner{Env: t.host.Env, Keys: t.host.Keys, Alerts: t.Alerts, Steps: migrate.Steps}
}

func (t *Term) startTasks(spawn func(func())) {
	for _, run := range t.tasks() {
		spawn(func() { t.host.Env.Lead(t.ctx, run) })
	}
	for _, run := range t.watchers() {
		spawn(func() { t.host.Env.Lead(t.watching, run) })
	}
}

// StopWatching ends the watchers. A manager that is shutting down calls it before it closes its API,
// or they would report every agent as lost while it still leads.
func (t *Term) StopWatching() { t.stopWatching() }

// PrepareHandover commits what would be lost or repeated when the term ends: the queued samples, and the
// cursors of the samples that are being forwarded. It waits no longer than [history.MaxCatchUp].
func (t *Term) PrepareHandover(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, history.MaxCatchUp)
	defer cancel()
	var draining sync.WaitGroup
	draining.Go(func() {
		if !t.forwarding.Drain(ctx) {
			t.host.Env.Log.Warn("a destination may get its newest samples twice: it had not replied before the leader stepped down")
		}
	})
	t.Samples.Flush(ctx)
	draining.Wait()
}

// watchers lists the leader tasks that raise alerts about what reaches the API, or fails to.
func (t *Term) watchers() []func(context.Context) {
	h, env := &t.host, t.host.Env
	if env.Member == futago.MemberW {
		return nil
	}
	return []func(context.Context){
		t.Monitors.Run,
		t.Calls.Run,
		scans.Runner{Env: env, Keys: h.Keys, Alerts: t.Alerts, Probe: t.probe}.Run,
		task.Jobs{Env: env, Kinds: []func(*futago.RunOrder) task.Job{t.Monitors.Job, t.Balancer.Job}}.Run,
		t.Guests.Run,
		h.ClusterAlerts.Run,
		h.JobAlerts.Run,
	}
}

// tasks lists the other leader tasks. To add one, add a line.
//
// A task is called once a term, and returns when its context is done. It may briefly overlap
// with the previous term's call, and may start before the replica is available: see [task.Env.Loop].
func (t *Term) tasks() []func(context.Context) {
	h, env := &t.host, t.host.Env
	everywhere := []func(context.Context){
		h.Scheduler.Run,
		t.Triggers.Run,
		t.Accounts.Run,
		expiry.Runs{Env: env, Keep: h.KeepRuns}.Run,
	}
	if env.Member == futago.MemberW { // it has no API, and leads only until it can transfer leadership
		return everywhere
	}
	return append(everywhere,
		t.migration().Run,
		t.Groups.Run,
		t.Outages.Run,
		t.Outages.Record,
		t.Balancer.Run,
		t.Samples.Run,
		env.Unless(safemode.Compaction, history.Compactor{Env: env, Recorder: t.Samples, Forwarded: destination.Forwarded, Free: h.Free}.Run),
		env.Unless(safemode.Compaction, history.Settler{Env: env}.Run),
		forwarding.Runner{Env: env, Keys: h.Keys, Alerts: t.Alerts, Gate: &t.forwarding, Dial: h.Dial}.Run,
		t.Remote.Run,
		timeouts.Runner{Env: env}.Run,
		scheduler.SeriesRunner{Scheduler: h.Scheduler, Alerts: t.Alerts, Survives: t.Survivors.Survives}.Run,
		t.Alerts.Run,
		rules.Runner{Env: env, Sink: t.Alerts, Ended: t.Alerts.TakeEndedRules, Polls: t.Monitors, Ignored: t.ignored}.Run,
		rules.IgnoredSenders{Env: env, Sink: t.Alerts, Ignored: t.ignored}.Run,
		coordinator.Alerts{Env: env, Sink: t.Alerts, Coordinator: t.Groups, Outages: t.Outages}.Run,
		h.ResealStarts,
		catalog.SecretKeeper{Env: env, Keys: h.Keys, Alerts: t.Alerts}.Run,
		logins.Runner{Env: env, Dial: peer.DialFunc(h.Dial), Keys: h.Keys, Alerts: t.Alerts}.Directories,
		logins.Runner{Env: env, Dial: peer.DialFunc(h.Dial), Keys: h.Keys, Alerts: t.Alerts, Audit: h.Audit}.Sessions,
		t.Senders.Run,
		enddates.Runner{Env: env, Alerts: t.Alerts}.Run,
		h.Backups.Run,
		env.Unless(safemode.Retention, t.Enforcer().Run),
		expiry.SizeWarnings{Env: env, Alerts: t.Alerts, KeepRuns: h.KeepRuns}.Run,
		takeover.Watch{Env: env}.Run,
		t.Survivors.Run,
		env.StoreClock,
	)
}

// Enforcer returns the task that applies the retention policy.
func (t *Term) Enforcer() expiry.Enforcer {
	return expiry.Enforcer{Env: t.host.Env, Alerts: t.Alerts, Free: t.host.Free}
}

func (t *Term) probe(ctx context.Context, via futago.FacilityID, q *sweep.Request) (sweep.Reply, error) {
	if via == "" && t.host.Sweep != nil {
		return t.host.Sweep(ctx, q)
	}
	return t.Monitors.Probe(ctx, via, q)
}

// Served returns the nodes that an agent serves, and those that it served before.
func (t *Term) Served(a futago.Agent) (current, former []futago.FacilityID, err error) {
	return t.host.Agents.Served(a)
}
