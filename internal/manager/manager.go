// Package manager builds and runs one member of a cluster: the member link, the
// API, and the membership in Raft. It is the only package that knows them all.
package manager

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"golang.org/x/sync/errgroup"

	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/alert/server/alerting"
	"github.com/futago/futago/internal/cluster/link"
	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/clusterfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/controllerlink"
	"github.com/futago/futago/internal/host/dial"
	"github.com/futago/futago/internal/host/memlimit"
	"github.com/futago/futago/internal/host/processlog"
	"github.com/futago/futago/internal/manager/catalog"
	"github.com/futago/futago/internal/manager/clock"
	"github.com/futago/futago/internal/manager/safemode"
	"github.com/futago/futago/internal/run/server/agents"
	"github.com/futago/futago/internal/run/server/logs"
	"github.com/futago/futago/internal/run/server/transfer"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/internal/version"
	"github.com/futago/futago/raftfsm"
)

// Options are what New needs beside the configuration.
type Options struct {
	Config config.Config
	Logger *slog.Logger
	// Control is the link to the controller that started this manager.
	Control *controllerlink.Conn
	// Registry takes the member's metrics; a new one is made when nil.
	Registry *prometheus.Registry
	// Agents is told for how many agents there must be room, in large steps, before they come
	// to this manager; may be nil.
	Agents func(n int)
	Now    func() time.Time
}

// Manager is one member. Run is called once.
type Manager struct {
	cfg       config.Config
	log       *slog.Logger
	now       func() time.Time // the clock's Now
	clock     *clock.Clock
	guard     *safemode.Guard
	registry  *prometheus.Registry
	startedAt time.Time
	ledBefore time.Time // when an earlier process last led; zero if none has
	wasLost   bool      // the last process ended without a shutdown, as in a power loss

	dir       *member.Dir
	node      member.Node
	link      *link.Link
	book      *dial.Book
	tether    *tether
	reigns    reigns
	admission *member.Admission
	reports   *reporter
	trail     *access.Trail
	services  *services
	endpoint  *task.View[*access.Endpoint]

	space      spaceState
	editing    chan struct{} // held during a change of configuration
	reviews    catalog.Reviews
	budget     *catalog.Budget
	contact    atomic.Pointer[time.Time]  // when a leader was last known
	leadership atomic.Pointer[leadership] // nil while this manager does not lead

	agentCA *member.AgentCA
	agents  *agents.List
	off     switches
	room    headroom

	transfers *transfer.Store // nil on the third vote
	logs      *logs.Store     // likewise

	// switching is held during a planned transfer of the leadership.
	switching sync.Mutex

	api   *apiServer        // nil on the third vote
	diary *processlog.Diary // nil when none can be kept
	own   *ownRegister      // nil where the third vote is a manager
	fence *fenceHost

	settings atomic.Pointer[futago.IntakeSettings] // the last ones seen
	mu       sync.Mutex                            // guards what follows
	current  *session
	state    string
	reason   error           // why there is no session
	reached  map[string]bool // see addressChecker; never changed in place
	cleanups []cleanup

	backingUp sync.Mutex // held while a backup is streamed
	tasks     sync.WaitGroup
	closing   chan struct{}
}

// cleanup undoes one step of start.
type cleanup struct {
	name string
	undo func() error
}

// New opens the data directory and every port, in an order that makes a slow or
// failing start visible: the API answers before the database is open. What was
// opened is closed again when a later step fails.
func New(ctx context.Context, o Options) (_ *Manager, err error) {
	if err := o.Config.Validate(); err != nil {
		return nil, err
	}
	if o.Now == nil {
		o.Now = time.Now
	}
	if o.Registry == nil {
		o.Registry = prometheus.NewRegistry()
	}
	m := &Manager{
		cfg: o.Config, log: o.Logger, registry: o.Registry, startedAt: o.Now(),
		state: stateStarting, closing: make(chan struct{}), budget: catalog.NewBudget(memlimit.Capacity()), editing: make(chan struct{}, 1),
	}
	m.endpoint = watchEndpoint()
	m.clock = newClock(m, o.Now)
	m.now, m.room.apply = m.clock.Now, o.Agents
	defer func() {
		if err != nil {
			err = errors.Join(err, m.Close())
		}
	}()
	if m.dir, err = member.Open(o.Config.DataDir); err != nil {
		return nil, err
	}
	m.onClose("data directory", m.dir.Close)
	m.node = m.dir.Node()
	if err := m.node.Runnable(); err != nil {
		return nil, err
	}
	m.ledBefore = lastLed(m.dir.Path(ledFile))
	m.openDiary()
	m.log = m.log.With("member", string(m.node.Member))
	m.log.Info("manager starting", "version", version.String(), "pid", os.Getpid())
	m.guard = safemode.Open(m.dir.Path(safemode.File), m.node.Member, os.Getenv(controllerlink.CrashVariable), m.log)
	m.onClose("safe mode", m.guard.Close)
	m.settings.Store(&futago.IntakeSettings{})
	if m.link, err = raftfsm.Listen(ctx, o.Config.ClusterListen, m.node, m.dir.Keys(), m.log); err != nil {
		return nil, err
	}
	m.onClose("member link", m.link.Close)
	m.book = dial.Open(m.dir.Path(dial.File))
	m.link.UseBook(m.book)
	m.link.SetFurther(m.node.Member.Peer(), m.cfg.Controller.PeerHosts())
	m.handlePeers()
	m.openOwnRegister() //nolint:contextcheck // it lives as long as the process
	m.fence = newFenceHost(m)
	m.admission = member.NewAdmission(m.dir, m.now, func(id futago.MemberID, a member.Addresses) {
		m.link.SetAddress(id, a.Cluster)
		m.log.Info("member joined", "joined", string(id), "cluster_address", a.Cluster)
	})
	m.admission.Bequeath(&m.cfg)
	m.trail = access.NewTrail(m.node.Member)
	m.reports = newReporter(m)
	m.tether = newTether(m, o.Control)
	if err := m.openAgents(); err != nil {
		return nil, err
	}
	m.checkLimits()
	if m.node.Member == futago.MemberW {
		// The third member has no listeners: it keeps the log and the state.
		m.openServices()
		return m, nil
	}
	if err := m.openTransfers(); err != nil {
		return nil, err
	}
	if m.logs, err = openLogs(m); err != nil {
		return nil, err
	}
	m.openServices()
	if m.api, err = m.listenAPI(ctx); err != nil {
		return nil, err
	}
	m.onClose("API", m.api.close)
	return m, m.registerMetrics()
}

func (m *Manager) onClose(name string, undo func() error) {
	m.cleanups = append(m.cleanups, cleanup{name, undo})
}

// Close undoes New, the last step first. Run must have returned.
func (m *Manager) Close() error {
	select {
	case <-m.closing:
		return nil
	default:
		close(m.closing)
	}
	m.tasks.Wait()
	var errs []error
	for _, c := range slices.Backward(m.cleanups) {
		if err := c.undo(); err != nil {
			errs = append(errs, fmt.Errorf("close %s: %w", c.name, err))
		}
	}
	return errors.Join(errs...)
}

// Run serves until ctx ends or something fails that a restart of the process
// must repair. The checks end first, and then the API closes. Raft stops last,
// and hands leadership over; the controller hears of it to the end.
func (m *Manager) Run(ctx context.Context) error {
	m.wasLost = markRunning(m)
	membership, leave := context.WithCancel(context.WithoutCancel(ctx))
	defer leave()
	var inner sync.WaitGroup
	inner.Go(func() { m.runSessions(membership) })
	inner.Go(func() { m.reports.run(membership) })
	inner.Go(func() { m.followMembers(membership) })
	inner.Go(func() { m.heedMaintenance(membership) })
	inner.Go(func() { m.taskEnv().ReviewClock(membership) })
	inner.Go(func() { m.taskEnv().SyncSafeMode(membership) })
	untied := make(chan error, 1)
	inner.Go(func() { untied <- m.tether.run(membership) })

	g, ctx := errgroup.WithContext(ctx)
	g.Go(func() error {
		select {
		case <-ctx.Done():
			return nil
		case err := <-untied:
			return err
		}
	})
	if m.api != nil {
		inner.Go(func() { m.agents.Run(membership) })
		inner.Go(func() { m.writeAudit(membership) })
		inner.Go(func() { m.watchContact(membership) })
		inner.Go(func() { stampLeadership(membership, m) })
		inner.Go(func() { m.tellAgents(membership) })
		inner.Go(func() { m.transfers.Run(membership) })
		inner.Go(func() { m.logs.Run(membership) })
		inner.Go(func() { alerting.WatchQuorum(membership, m.taskEnv(), m.courier(), m.dir.Path(alerting.AlarmFile)) })
		inner.Go(func() { m.fence.Run(ctx) })
		serving, closeAPI := context.WithCancel(membership)
		defer closeAPI()
		g.Go(func() error {
			<-ctx.Done()
			m.windDown(membership)
			closeAPI()
			return nil
		})
		g.Go(func() error { return m.api.run(serving) })
	}
	err := g.Wait()
	m.flushAudit(membership, auditPatience)
	m.fence.leave(membership)
	leave()
	inner.Wait()
	if err != nil {
		m.log.Error("manager exiting", "err", err)
	} else {
		markShutDown(m)
		m.log.Info("manager exiting")
	}
	return err
}

// Addresses tells where the member's ports are, by name.
func (m *Manager) Addresses() map[string]string {
	out := map[string]string{"cluster": m.link.Addr().String()}
	if m.api != nil {
		out["api"] = m.api.addr()
	}
	return out
}

// setSession makes s the present session, in state "running"; nil ends it.
func (m *Manager) setSession(s *session) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.current = s
	if s != nil {
		m.state, m.reason = stateRunning, nil
	}
}

// setStopped says why there is no session.
func (m *Manager) setStopped(code futago.Code, reason error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.state, m.reason = string(code), reason
}

// States of a member beside the codes of why it stopped.
const (
	stateStarting = "starting"
	stateRunning  = "running"
)

// session returns the present session, or why there is none.
func (m *Manager) session() (*session, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.current != nil {
		return m.current, nil
	}
	if fact.Is(fact.InError(m.reason), clusterfact.BelowFloor) { // a client then tries the manager that has not been upgraded
		return nil, clusterfact.Starting.Error(futago.CodeUnavailable).Wrap(m.reason)
	}
	if m.reason != nil {
		return nil, futago.Errorf(futago.CodeUnavailable, "this member does not take part now").
			WithAction("see futago status").Wrap(m.reason)
	}
	// Package client recognises this fact, and tries the other manager.
	return nil, clusterfact.Starting.Error(futago.CodeUnavailable)
}

// changed returns a channel that is closed when the database has changed.
func (m *Manager) changed() <-chan struct{} {
	s, err := m.session()
	if err != nil {
		// No database now: let followers look again soon.
		c := make(chan struct{})
		time.AfterFunc(time.Second, func() { close(c) })
		return c
	}
	return s.store.Changed()
}

// intakeSettings returns the settings in force, or the last ones seen while
// there is no database. The result is not changed afterwards.
func (m *Manager) intakeSettings() *futago.IntakeSettings {
	if s, err := m.session(); err == nil {
		m.settings.Store(s.machine.Settings())
	}
	return m.settings.Load()
}

// databaseBytes is the size of the database files in bytes.
func (m *Manager) databaseBytes() (n int64) {
	for _, f := range []string{"state.db", "state.db-wal", "search.db"} {
		if fi, err := os.Stat(filepath.Join(m.cfg.DataDir, f)); err == nil {
			n += fi.Size()
		}
	}
	return n
}
