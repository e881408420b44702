// Package monitors runs monitors on the leader. It schedules the leader's own checks, gives
// agents theirs, evaluates all results, and signals changes to the alert engine.
package monitors

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/cluster/server/outages"
	"github.com/futago/futago/internal/event/mib"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/device"
	"github.com/futago/futago/internal/monitoring/server/queries"
	"github.com/futago/futago/internal/monitoring/server/senders"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/task"
)

const (
	configInterval = 100 * time.Millisecond
	sweepInterval  = 2 * time.Second

	// Estimates for Options.Memory.
	instanceBytes = 2 << 10
	itemBytes     = 512
	checkBytes    = 64 << 10
)

// Options connect an engine to its manager.
type Options struct {
	Keys    resource.Keys
	Alerts  alert.Sink
	Agents  monitoring.Agents
	Metrics *Metrics
	// Memory is told how many bytes the monitors need, including garbage.
	Memory func(bytes int)
	// History, if set, receives every numeric result.
	History monitoring.History
	// Senders, if set, says whose pushed samples are current.
	Senders *senders.Watch
	// Outages says when the cluster was unavailable.
	Outages *outages.Watch
	// Checker, if set, replaces the checks that use the network.
	Checker func(*monitoring.Check, *futago.Node) monitoring.Checker
}

// Engine belongs to one leadership term.
type Engine struct {
	env task.Env
	o   Options
	// term ends with the leadership. Commits use it, so that no request abandons one.
	term      context.Context
	views     views
	names     *task.View[*mib.Table]
	profiles  *task.View[*device.Set]
	config    atomic.Pointer[config]
	wake      chan struct{}
	queries   *queries.Runner
	items     int // as of the last sweep
	scheduler monitoring.Scheduler
	inFlight  atomic.Int64
	pauseLogs atomic.Bool
	requests  requests
	relay     relayState
	surveys   surveys
	reporting sync.Map // IDs of agents with a report in progress, their logs, and targets whose event log is being read

	committing task.Mutex // orders commits; taken before mu
	doubtful   *queuePart // of a failed commit; guarded by committing

	mu       sync.Mutex // guards the rest, and the mutable fields of instances
	problems int        // open alerts as of the last sweep
	signals  []alert.Signal
	writes   []record.Doc
	// inventories are what devices have reported, and their nodes lack.
	inventories map[futago.FacilityID]*futago.Inventory
	identities  map[futago.FacilityID]*identity
	shutdowns   map[futago.FacilityID]shutdown
	// cabled has the devices that have had a port which leads to each node.
	cabled map[futago.FacilityID][]futago.FacilityID
	// events are those about each node's parts that no poll has settled yet.
	events map[futago.FacilityID]map[alert.PartCondition]partEvent
}

// New creates the engine of a leadership term.
func New(term context.Context, env task.Env, o Options) *Engine {
	names := watchNames()
	e := &Engine{
		env: env, o: o, term: term, views: newViews(o.Keys, names), names: names, profiles: watchProfiles(names),
		wake: make(chan struct{}, 1), committing: task.NewMutex(),
		inventories: map[futago.FacilityID]*futago.Inventory{}, identities: map[futago.FacilityID]*identity{},
		cabled:    map[futago.FacilityID][]futago.FacilityID{},
		shutdowns: map[futago.FacilityID]shutdown{}, events: map[futago.FacilityID]map[alert.PartCondition]partEvent{},
	}
	e.queries = e.newQueries()
	return e
}

// Run works until ctx is done.
func (e *Engine) Run(ctx context.Context) {
	e.env.Loop(ctx, "monitors", e.serve)
	e.mu.Lock()
	defer e.mu.Unlock()
	if c := e.config.Load(); c != nil {
		for _, in := range c.instances {
			in.stop()
		}
	}
}

// sweepPause returns the time from one sweep to the next. It grows with the site, because
// a sweep visits every instance and every problem.
func sweepPause(instances int, took time.Duration) time.Duration {
	const perInstance, longest = 100 * time.Microsecond, 30 * time.Second
	return min(max(sweepInterval, time.Duration(instances)*perInstance, 100*took), longest)
}

func (e *Engine) serve(ctx context.Context, replica *task.Replica) error {
	if err := replica.Raft.VerifyRead(ctx); err != nil {
		return err
	}
	for nextSweep, nextRoutes, nextInventories := time.Now(), time.Now(), time.Now(); ; {
		revised := replica.Machine.Revised()
		if e.views.outdated(e.config.Load(), replica) {
			if err := e.reload(ctx, replica); err != nil {
				return err
			}
			if err := e.pruneLogs(ctx, e.config.Load()); err != nil {
				return err
			}
			if err := e.pruneBookmarks(ctx, e.config.Load()); err != nil {
				return err
			}
		}
		if start := time.Now(); start.After(nextSweep) {
			if err := e.sweep(ctx, replica.Records()); err != nil {
				return err
			}
			nextSweep = start.Add(sweepPause(len(e.config.Load().instances), time.Since(start)))
		}
		if now := time.Now(); !now.Before(nextRoutes) {
			e.chooseRelays()
			nextRoutes = now.Add(task.Beat(routeInterval))
		}
		if now := time.Now(); now.After(nextInventories) {
			e.storeInventories(ctx, replica)
			nextInventories = now.Add(inventoryInterval)
		}
		e.o.Memory(len(e.config.Load().instances)*instanceBytes + e.items*itemBytes + int(e.inFlight.Load())*checkBytes)
		if err := e.flush(); err != nil {
			return err
		}
		if !e.pause(ctx, replica, revised) {
			return nil
		}
	}
}

// pause waits for the next round, which a change brings forward. It reports whether to continue.
func (e *Engine) pause(ctx context.Context, replica *task.Replica, revised <-chan struct{}) bool {
	next := time.NewTimer(task.Beat(routeInterval))
	defer next.Stop()
	for {
		select {
		case <-revised:
			revised = nil
			next.Reset(task.Beat(configInterval))
		case <-next.C:
			return true
		case <-e.wake:
			return true
		case <-replica.Closed:
			return false
		case <-ctx.Done():
			return false
		}
	}
}

// current waits briefly until the engine has loaded the configuration as it is now.
func (e *Engine) current(ctx context.Context) (*config, error) {
	replica, err := e.env.Replica()
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	for {
		c := e.config.Load()
		switch {
		case e.term.Err() != nil || c == nil && ctx.Err() != nil:
			return nil, futago.Errorf(futago.CodeUnavailable, "monitors are not running on this manager").WithAction("try again; see futago status")
		case c != nil && (!e.views.outdated(c, replica) || ctx.Err() != nil):
			return c, nil
		}
		e.notify()
		task.Sleep(ctx, task.MinWait)
	}
}

func (e *Engine) notify() {
	select {
	case e.wake <- struct{}{}:
	default:
	}
}
