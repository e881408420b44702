// Package monitors runs an agent's monitoring plan. Results and log records wait in a
// durable outbox until a leader has accepted them, so checks continue through an outage.
package monitors

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/futago/futago/agent/internal/containers"
	"github.com/futago/futago/agent/internal/incidents"
	"github.com/futago/futago/agent/internal/policy"
	"github.com/futago/futago/internal/calendar"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/clusterfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/run/signin"
)

const (
	retryDelay = time.Second
	startPace  = 100 * time.Millisecond // between the first checks of a plan
)

// Managers is the agent's uplink. Send retries until it succeeds or is refused.
type Managers interface {
	Send(ctx context.Context, path string, in, out any) error
}

// Monitors is the monitoring of one agent.
type Monitors struct {
	// Policy limits command monitors. Set it before Run.
	Policy policy.Policy

	path       string
	managers   Managers
	warn       func(what string, err error)
	outdated   chan struct{}
	pauseLogs  atomic.Bool
	revision   atomic.Pointer[string]
	calendars  atomic.Pointer[map[string]*calendar.Calendar]
	relay      relay
	incidents  *incidents.Watch
	containers *containers.Watch
	scheduler  monitoring.Scheduler
	// relayed and plugins count the checks of other nodes that are in flight.
	relayed, plugins atomic.Int32
	// rejections counts the reports from which the leader dropped the records of a log.
	rejections atomic.Uint64

	// The rest belongs to Run.
	outbox    *outbox // nil until there is a plan
	workers   map[string]*worker
	requested map[string]bool
	tasks     sync.WaitGroup
}

// New creates the monitoring of a data directory.
func New(dir string, managers Managers, warn func(what string, err error)) *Monitors {
	m := &Monitors{path: filepath.Join(dir, "monitors.db"), managers: managers, warn: warn, outdated: make(chan struct{}, 1)}
	m.incidents, m.containers = incidents.New(dir), containers.New(dir)
	// No leader has this revision, so a stored plan is checked even if the first poll precedes Run.
	m.revision.Store(new(""))
	if m.stored() {
		m.revision.Store(new("loading"))
	}
	return m
}

func (m *Monitors) stored() bool {
	_, err := os.Stat(m.path)
	return err == nil
}

// Revision identifies the plan in use.
func (m *Monitors) Revision() string { return *m.revision.Load() }

// Take has the plan fetched if the orders say so, and reports whether they do.
func (m *Monitors) Take(o futago.AgentOrders) bool {
	outdated := slices.ContainsFunc(o.Topics, func(t futago.Topic) bool { return t.Monitors && t != monitoring.PlanTopic(m.Revision()) })
	if outdated {
		// The next poll must not claim the old revision: the leader may return to it.
		m.revision.Store(new("loading"))
		signal(m.outdated)
	}
	return outdated
}

// Run works until ctx is done. Its failures are logged and never stop the agent's jobs.
func (m *Monitors) Run(ctx context.Context) {
	ctx = new(signin.Gate).With(ctx, signin.Routine)
	if err := m.incidents.Start(); err != nil {
		m.warn("cannot compare this boot with the last", err)
	}
	if m.stored() {
		if err := m.open(ctx); err != nil {
			m.warn("cannot open the monitoring outbox", err)
		}
	}
	for ctx.Err() == nil {
		select {
		case <-m.outdated: // after a failure the leader repeats its notice
			if err := m.fetch(ctx); err != nil && ctx.Err() == nil {
				m.warn("cannot update the monitoring plan", err)
			}
		case <-ctx.Done():
		}
	}
	for _, w := range m.workers {
		w.stop()
	}
	if err := m.incidents.Stop(); err != nil {
		m.warn("cannot record the agent's orderly stop", err)
	}
	m.tasks.Wait()
	if m.outbox != nil {
		_ = m.outbox.db.Close() // everything is committed
	}
}

func (m *Monitors) open(ctx context.Context) error {
	o, plan, err := openOutbox(m.path)
	if errors.Is(err, errDamaged) && os.Rename(m.path, m.path+".damaged") == nil {
		m.warn("starting a new monitoring outbox; the old one is kept as monitors.db.damaged", err)
		o, plan, err = openOutbox(m.path)
	}
	if err != nil {
		return err
	}
	m.outbox = o
	m.tasks.Go(func() { m.deliver(ctx) })
	incomplete := func(a monitoring.Assignment) bool { return !a.Understood() || a.Check.Type().Name == "" }
	if slices.ContainsFunc(slices.Concat(plan.Assignments, plan.Relayed), incomplete) {
		plan.Revision = "loading" // an older agent stored it
	}
	if m.Policy.DenyRelay && len(plan.Relayed) > 0 {
		plan.Revision = "loading" // it may have secrets from before that setting
	}
	return m.apply(ctx, plan)
}

func (m *Monitors) fetch(ctx context.Context) error {
	if m.outbox == nil {
		if err := m.open(ctx); err != nil {
			return err
		}
	}
	var plan monitoring.Plan
	if err := m.managers.Send(ctx, monitoring.PlanPath, struct{}{}, &plan); err != nil {
		return err
	}
	if err := m.outbox.adoptBookmarks(plan.Bookmarks); err != nil {
		m.warn("cannot store the positions in event logs", err) // the other checks must still start
	}
	requested := map[string]bool{}
	m.relay.setProfiles(plan.Profiles)
	answered := func(a monitoring.Assignment) bool {
		requested[a.Request] = true
		if a.Request != "" && !m.requested[a.Request] {
			scheduled := m.workers[nameOf(&a)]
			m.tasks.Go(func() { m.answer(ctx, &a, scheduled) })
		}
		return a.Request != ""
	}
	plan.Assignments, plan.Relayed = slices.DeleteFunc(plan.Assignments, answered), slices.DeleteFunc(plan.Relayed, answered)
	m.requested = requested
	if err := m.apply(ctx, plan); err != nil {
		return err
	}
	return m.outbox.savePlan(plan)
}

func nameOf(a *monitoring.Assignment) string { return a.Monitor + "/" + string(a.Node) }

func (m *Monitors) apply(ctx context.Context, plan monitoring.Plan) error {
	calendars, err := calendar.Compile(plan.Calendars)
	if err != nil {
		return err
	}
	m.calendars.Store(&calendars)
	m.pauseLogs.Store(plan.PauseLogs)
	m.relay.setProfiles(plan.Profiles)
	plan.Assignments = slices.Concat(plan.Assignments, plan.Relayed)
	workers := map[string]*worker{}
	for _, a := range plan.Assignments {
		if w := m.workers[nameOf(&a)]; w != nil && reflect.DeepEqual(w.Assignment, &a) {
			workers[nameOf(&a)] = w
		}
	}
	for name, w := range m.workers {
		if workers[name] == nil {
			w.stop()
		}
	}
	within := time.Duration(len(plan.Assignments)-len(workers)) * startPace
	for _, a := range plan.Assignments {
		if workers[nameOf(&a)] == nil {
			workers[nameOf(&a)] = m.start(ctx, &a, within)
		}
	}
	m.workers = workers
	m.revision.Store(&plan.Revision)
	return nil
}

// deliver sends the outbox in order. The leader ignores entries that it already has.
func (m *Monitors) deliver(ctx context.Context) {
	var accepted monitoring.Report // but not removed yet
	for ctx.Err() == nil {
		r, err := accepted, error(nil)
		if len(r.Entries) == 0 {
			if r, err = m.outbox.oldest(); err == nil && len(r.Entries) > 0 {
				err = m.send(ctx, r)
			}
		}
		if err == nil && len(r.Entries) > 0 {
			accepted, err = r, m.outbox.remove(r)
			if err == nil {
				accepted = monitoring.Report{}
				continue
			}
		}
		filled, retry := m.outbox.filled, (<-chan time.Time)(nil)
		if err != nil && ctx.Err() == nil {
			m.warn("cannot deliver monitoring results", err)
			filled, retry = nil, time.After(retryDelay)
		}
		select {
		case <-filled:
		case <-retry:
		case <-ctx.Done():
		}
	}
}

// send delivers one report.
func (m *Monitors) send(ctx context.Context, r monitoring.Report) error {
	err := m.managers.Send(ctx, monitoring.ReportPath, r, nil)
	if fact.Is(fact.InError(err), clusterfact.LogSuperseded) {
		m.rejections.Add(1)
		return nil
	}
	return err
}
