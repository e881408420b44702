package host

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"log/slog"
	"os"
	"os/exec"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sys/unix"

	"github.com/futago/futago/internal/failover/grant"
	"github.com/futago/futago/internal/failover/host/monitor"
	"github.com/futago/futago/internal/failover/placement"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/controllerlink"
	"github.com/futago/futago/internal/host/sleep"
)

// Leader is the way to the leader, see package report.
type Leader interface {
	Report(ctx context.Context, r futago.GroupReport) (o futago.GroupOrders, sent controllerlink.Instant, err error)
}

// Monitors look at a group until ctx ends, see package watch.
type Monitors interface {
	Run(ctx context.Context)
}

// Options of a [Host].
type Options struct {
	Host futago.MemberID
	// Virtual says that the host is a virtual machine.
	Virtual bool
	// Dir holds the journal. It should be in memory (/run): it means nothing after the host's
	// next start, and must not wait for a sick disk.
	Dir string
	// MirrorDir holds the notes about this host's copies of mirrors, and about stopped groups. It must be on a disk.
	MirrorDir string
	// Cgroup is how the paths of control groups for scripts begin; "" for none.
	Cgroup string
	Leader Leader
	// Watch makes the monitors of a group, default [monitor.New].
	Watch func(monitor.Options) (Monitors, error)
	// Fence resets the host at once, but for left, which it may use to bring its disks up to
	// date. It is called again when it returns an error. nil for none: then the host goes on
	// trying to stop the groups.
	Fence func(why string, left time.Duration) error
	// Power carries out a final action, shutdown or reboot.
	Power func(futago.GroupFinal) error
	// Guard makes the command of the guard, which calls [Guard]; nil for none.
	Guard func() *exec.Cmd
	// Report, when set, brings what this host does with a group by itself into the history. It
	// may fail, or wait until ctx ends.
	Report func(ctx context.Context, s futago.Severity, message string, f *futago.Fact)
	Logger *slog.Logger
	// Now is the monotonic clock, and Slept for how long the host has slept since its start,
	// which that clock leaves out. Defaults are the host's.
	Now   func() controllerlink.Instant
	Slept func() time.Duration
}

func (o *Options) defaults() {
	if o.Watch == nil {
		o.Watch = func(w monitor.Options) (Monitors, error) { return monitor.New(w) }
	}
	if o.Logger == nil {
		o.Logger = slog.New(slog.DiscardHandler)
	}
	if o.Now == nil {
		o.Now, o.Slept = controllerlink.Now, slept
	}
	if o.Slept == nil {
		o.Slept = func() time.Duration { return 0 }
	}
}

// slept is for how long this host has slept since its start.
func slept() time.Duration {
	var boot unix.Timespec
	if unix.ClockGettime(unix.CLOCK_BOOTTIME, &boot) != nil {
		return 0
	}
	// They are read one after the other, so a difference of some microseconds is none.
	return max(0, (time.Duration(boot.Nano()) - time.Duration(controllerlink.Now())).Truncate(10*time.Millisecond))
}

// Host runs the groups of this host.
type Host struct {
	o        Options
	log      *slog.Logger
	again    *repeats // for log lines that may come again and again
	lock     *os.File
	journal  journal
	instance string
	guard    guardian
	director directorState
	stops    stops
	guarding bool // this process is the guard

	judged  atomic.Int64  // when the tenure was last looked at
	told    chan struct{} // the leader has something to hear
	renewed chan struct{} // the tenure has changed, or what it is asked for
	overdue chan struct{} // a lease needs the other host
	workers sync.WaitGroup
	begin   func(*group) // starts its worker, from Run's goroutine

	mu       sync.Mutex       // guards what follows
	tenure   placement.Tenure // in the host's time since its start
	groups   map[string]*group
	leases   map[string]grant.Lease
	promises grant.Promises
	link     peerLink
	heard    time.Time // the leader's last answer
	err      string    // why there is none
	final    final
	fenced   bool
}

// New takes the journal's directory for this process, and finds in it what an earlier one
// has left running. An error with CodeConflict says that another process has the directory.
func New(o Options) (*Host, error) {
	o.defaults()
	lock, err := take(o.Dir, lockName)
	if err != nil {
		return nil, err
	}
	h := &Host{
		o: o, log: o.Logger.With("component", "groups"), lock: lock, journal: journal{dir: o.Dir}, instance: rand.Text(),
		told: make(chan struct{}, 1), renewed: make(chan struct{}, 1), groups: map[string]*group{},
		overdue: make(chan struct{}, 1), leases: map[string]grant.Lease{},
	}
	h.judged.Store(int64(controllerlink.Now()))
	h.again = newRepeats(h.log)
	h.guard = guardian{dir: o.Dir, command: o.Guard, log: h.again}
	h.loadPools()
	h.loadPromises()
	if err := h.resume(); err != nil {
		return nil, errors.Join(err, lock.Close())
	}
	h.note(true) // so that the guard gives this process a moment, and the file has its room
	return h, nil
}

// Close lets another process have the directory. What runs goes on.
func (h *Host) Close() error { return h.lock.Close() }

// now is the time since the host's start, sleep included.
func (h *Host) now() controllerlink.Instant { return h.o.Now().After(h.o.Slept()) }

// resume takes up what the journal names.
func (h *Host) resume() error {
	found, until, err := h.journal.read()
	if err != nil {
		// Nobody knows what runs here, nor for how long.
		return futago.Errorf(futago.CodeCorrupt, "the journal of this host's groups").Wrap(err).
			WithAction("manually stop what the groups have started here, remove %s, and restart this service", h.o.Dir)
	}
	h.tenure.Answered(0, futago.GroupOrders{Lease: futago.Duration(until)})
	for i := range found {
		g := h.add(found[i].Order.Group.Name)
		h.leases[g.name] = found[i].lease
		h.o.Host = cmp.Or(h.o.Host, found[i].Host) // the guard knows it only from the journal
		if err := g.resume(&found[i]); err != nil {
			return err
		}
	}
	return nil
}

// add returns the group of that name. The caller holds mu, or is New.
func (h *Host) add(name string) *group {
	g := h.groups[name]
	if g == nil {
		g = newGroup(h, name)
		h.groups[name] = g
	}
	return g
}

func (h *Host) all() (all []*group) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, g := range h.groups {
		all = append(all, g)
	}
	return all
}

// Run runs the groups until ctx ends, and leaves them running then; see [Host.Leave].
func (h *Host) Run(ctx context.Context) error {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	h.begin = func(g *group) { h.workers.Go(func() { g.run(ctx) }) }
	for _, g := range h.all() {
		h.begin(g)
	}
	h.workers.Go(func() { h.keepTenure(ctx) })
	p, paired := h.o.Leader.(peer)
	if paired {
		h.workers.Go(func() { h.servePeer(ctx, p) })
		h.workers.Go(func() { h.askPeer(ctx, p) })
		h.workers.Go(func() { h.probePeer(ctx, p) })
	}
	if !h.idle() && h.guard.dismissOlder() {
		sleep.For(ctx, lockPause)
		h.guard.keep(&h.workers)
	}
	if h.o.Leader != nil {
		h.loadStops()
		h.workers.Go(func() { h.keepStops(ctx) })
		h.workers.Go(func() { h.keepSync(ctx) })
		h.talk(ctx)
	}
	<-ctx.Done()
	h.workers.Wait()
	return nil
}

// Leave stops all groups but the held ones. It returns when they are stopped and the leader lets none run here
// any more, or does not answer, or when ctx ends. [Host.Run] goes on meanwhile.
func (h *Host) Leave(ctx context.Context) error {
	h.depart()
	var stopped controllerlink.Instant
	for {
		h.mu.Lock()
		gone := h.final.gone || h.o.Leader == nil
		h.mu.Unlock()
		switch now := controllerlink.Now(); {
		case h.mustStop():
		case stopped == 0:
			stopped = now
		case gone, now.Sub(stopped) > farewellTime:
			return nil
		}
		sleep.For(ctx, lockPause)
		if ctx.Err() != nil {
			return ctx.Err()
		}
	}
}

// idle reports whether nothing of any group may run here.
func (h *Host) idle() bool { return len(h.liveGroups()) == 0 }

// depart has the groups stop, and tells the leader that this host is going down.
func (h *Host) depart() {
	h.mu.Lock()
	h.final.leaving = true
	h.mu.Unlock()
	wake(h.told)
	for _, g := range h.all() {
		g.poke()
	}
}

// ordered reports whether the leader has answered this process. What an earlier one was told
// may have changed since.
func (h *Host) ordered() bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.tenure.Orders().Revision != ""
}

// changed has the leader hear of something, and the journal take it in.
func (h *Host) changed() {
	if err := h.save(); err != nil {
		h.again.error("the journal of the groups cannot be written", "err", err)
	}
	wake(h.told)
}

func wake(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}
