// Package controller is the process that stands on a manager's host for as long as
// the host does. It holds what must survive the manager: the trap receivers and
// their spool, the floating addresses, the health checks. It starts the manager
// process, sees its end at once, kills it when it hangs, and tells the other host.
//
// It is small and depends neither on Raft nor on the database. Who leads is decided by
// the managers; when it dies, its manager dies with it, and the kernel stops answering for
// the floating addresses by itself.
package controller

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"net"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/futago/futago/internal/cluster/link"
	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/controller/address"
	"github.com/futago/futago/internal/controller/notify"
	"github.com/futago/futago/internal/controller/peer"
	"github.com/futago/futago/internal/controller/tickle"
	"github.com/futago/futago/internal/controller/watchdog"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/failover/reset"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/beat"
	"github.com/futago/futago/internal/host/controllerlink"
	"github.com/futago/futago/internal/host/dial"
	"github.com/futago/futago/internal/host/governor"
	"github.com/futago/futago/internal/host/health"
	"github.com/futago/futago/internal/host/unsaferules"
	"github.com/futago/futago/internal/intake"
)

// Options are what New needs.
type Options struct {
	Config config.Config
	Logger *slog.Logger
	// Args make this program a manager.
	Args []string
	// Start, when set, starts the manager process in another way.
	Start StartFunc
	Now   func() time.Time
}

// Controller stands on one host. Run is called once, then Close.
type Controller struct {
	cfg    config.Config
	timers config.Timers
	log    *slog.Logger
	now    func() time.Time
	begun  time.Time
	start  StartFunc
	args   []string

	dir     *member.Dir
	node    member.Node
	members *link.Dialer // the member links, for traps
	link    *link.Link   // the controllers' own; nil on the third member's host
	intake  *intake.Intake
	traps   *sender
	reign   *reign
	clients *tickle.Tickler           // of the floating addresses; nil without any
	peer    atomic.Pointer[peer.Peer] // nil until the other manager has joined
	metPeer atomic.Bool               // the other controller has answered
	book    *dial.Book
	self    selfChecks
	reports reports
	health  *health.Checker
	failed  map[string]bool // checks that failed when last heard of; for checkChanged

	govern   sync.Mutex // guards what follows
	governor *governor.Governor
	refused  governor.Reason // why there was no switch last

	lastReset futago.HostReset

	settings atomic.Pointer[futago.IntakeSettings]
	gate     settingsGate
	manager  child
	dog      *watchdog.Device // nil without one
	tasks    sync.WaitGroup
	closers  []func() error
}

// New opens the spool, the receivers and the controllers' port. What was opened is
// closed again when a later step fails.
func New(ctx context.Context, o Options) (_ *Controller, err error) {
	if err := o.Config.Validate(); err != nil {
		return nil, err
	}
	if o.Now == nil {
		o.Now = time.Now
	}
	c := &Controller{cfg: o.Config, timers: o.Config.Timing.Timers(), now: o.Now, begun: o.Now().UTC(), failed: map[string]bool{}, start: o.Start, args: o.Args}
	c.manager.look = make(chan struct{})
	defer func() {
		if err != nil {
			err = errors.Join(err, c.Close())
		}
	}()
	if c.dir, err = member.OpenShared(o.Config.DataDir); err != nil {
		return nil, err
	}
	c.node = c.dir.Node()
	if err := c.node.Runnable(); err != nil {
		return nil, err
	}
	c.log = o.Logger.With("member", string(c.node.Member))
	c.openDiary()
	c.book = dial.Open(c.dir.Path(dial.File))
	if err := c.openWatchdog(); err != nil {
		return nil, err
	}
	if c.start == nil {
		c.start = c.startProcess
	}
	c.governor = governor.New(c.cfg.Controller.SwitchesPerHour)
	defer func() {
		if err == nil {
			c.health = health.New(health.Options{Checks: c.checks(), Changed: c.checkChanged, Logger: c.log})
		}
	}()
	c.gate = newSettingsGate()
	if c.node.Member == futago.MemberW {
		// The third member's host has no ways in, and no address but its own.
		return c, nil
	}
	c.readSettings()
	c.reportReset()
	c.members = link.NewDialer(c.node.ClusterID, c.dir.Keys(), clusterAddresses(c.node))
	c.members.UseBook(c.book)
	c.members.SetFurther(c.node.Member.Peer(), c.cfg.Controller.PeerHosts())
	c.traps = newSender(c.members, c.timers, c.node.Member, func() { c.intake.Kick() })
	c.closers = append(c.closers, c.traps.Close)
	kept, err := sockets()
	if err != nil {
		return nil, err
	}
	if err := kept.Retain(c.cfg.Syslog.UDP, c.cfg.SNMPTrap.UDP); err != nil {
		c.log.Warn("systemd may keep unused sockets open", "err", err)
	}
	if c.intake, err = intake.Open(ctx, intake.Options{
		Config: c.cfg, Dir: c.dir, Submit: c.gate.guard(c.traps.submit), Settings: c.settings.Load, Report: c.report, Sockets: kept, Logger: c.log, Now: c.now,
	}); err != nil {
		return nil, err
	}
	c.closers = append(c.closers, c.intake.Close)
	if err := c.listen(ctx); err != nil {
		return nil, err
	}
	c.closers = append(c.closers, c.link.Close)
	return c, c.openAddresses(ctx)
}

// openAddresses prepares this host for the floating addresses, if there are any.
func (c *Controller) openAddresses(ctx context.Context) error {
	f := c.cfg.Floating
	if !f.Used() {
		return nil
	}
	var a addresses
	if len(f.Addresses) > 0 {
		h, err := c.openKernelAddresses(ctx)
		if err != nil {
			return err
		}
		a = h
	}
	if f.Take != "" {
		a = &hooked{addresses: a, patience: c.cfg.Health.Address.Failures, hooks: address.Hooks{Take: f.Take, Release: f.Release, Check: f.Check, Addresses: f.Addresses}}
	}
	c.reign = newReign(c.timers.Lease, a)
	if err := unsaferules.Apply(&c.reign.lease.Off, "Lease", c.log); err != nil {
		return err
	}
	c.reign.log, c.reign.claim = c.log, c.claim
	if len(f.Addresses) > 0 {
		c.clients, c.reign.lapsed = c.newTickler(), c.reportLapse
	}
	c.reign.taken = func(t controllerlink.Taken) {
		if c.clients != nil {
			c.clients.Taken()
		}
		if err := c.manager.send(controllerlink.Message{Taken: &t}); err != nil {
			c.log.Warn("cannot notify the manager that this host has the floating addresses", "err", err)
		}
	}
	c.reign.failed = func(err error) { c.log.Error("cannot acquire the floating addresses", "err", err) }
	return nil
}

func (c *Controller) openKernelAddresses(ctx context.Context) (*address.Holder, error) {
	f := c.cfg.Floating
	h, err := address.Open(ctx, address.Options{
		Addresses: f.Addresses, Interface: f.Interface, Logger: c.log, Changed: func(s futago.AddressStatus) {
			switch {
			case s.Contested:
				c.health.Push(checkContest, errors.New(s.Problem))
			case s.Problem != "":
				c.health.Push(checkAddress, errors.New(s.Problem))
			}
		},
	})
	if err == nil {
		c.closers = append(c.closers, h.Close)
	}
	return h, err
}

var errAlone = errors.New("the other manager has not joined")

// claim asks the other host to give way for a term of this host's manager.
func (c *Controller) claim(ctx context.Context, term uint64) (peer.Way, error) {
	p := c.peer.Load()
	if p == nil {
		return peer.Way{}, errAlone
	}
	return p.Claim(ctx, term)
}

// clusterAddresses are where the managers' member links are.
func clusterAddresses(n member.Node) map[futago.MemberID]string {
	out := map[futago.MemberID]string{}
	for m, a := range n.Members {
		out[m] = a.Cluster
	}
	return out
}

func (c *Controller) listen(ctx context.Context) (err error) {
	addr := c.cfg.Controller.Listen
	c.link, err = link.Listen(ctx, link.Options{Address: addr, Node: c.node, Keys: c.dir.Keys(), Protocols: []string{link.Requests}, Logger: c.log})
	if err != nil {
		return futago.Errorf(futago.CodeUnavailable, "cannot listen on controller.listen = %s", addr).
			WithAction("see what else holds the port with ss -ltnp").Wrap(err)
	}
	c.link.UseBook(c.book)
	return nil
}

// Close releases what New opened. Run must have returned.
func (c *Controller) Close() error {
	var errs []error
	for _, f := range slices.Backward(c.closers) {
		errs = append(errs, f())
	}
	return errors.Join(errs...)
}

// notifier speaks to the service manager, which knows one service, however many
// controllers this process runs after each other.
var notifier = sync.OnceValues(notify.New)

// sockets are those that the service manager has kept for this process.
var sockets = sync.OnceValues(func() (*notify.Sockets, error) {
	n, err := notifier()
	if err != nil {
		return nil, err
	}
	return notify.Inherit(n)
})

// Run serves until ctx ends. The ways in for traps end first, then the manager, which
// hands leadership over, then the floating addresses. It returns [ErrReplaced] when a
// new Controller has to go on.
func (c *Controller) Run(ctx context.Context) (err error) {
	outlives, stop := context.WithCancel(context.WithoutCancel(ctx))
	defer stop()
	n, err := notifier()
	if err != nil {
		return err
	}
	defer c.tasks.Wait()
	serving, end := context.WithCancelCause(ctx)
	defer func() { end(err) }()
	c.tasks.Go(func() { c.serve(serving, n) })
	var inner sync.WaitGroup
	inner.Go(func() {
		if err := c.serveLocal(outlives); err != nil {
			c.log.Error("cannot serve the controller's local socket", "err", err)
		}
	})
	if c.link != nil {
		inner.Go(func() {
			if err := peer.Serve(outlives, c.link, handler{c}); err != nil { //nolint:contextcheck // it ends later than ctx
				c.log.Error("cannot serve the other controller", "err", err)
			}
		})
		inner.Go(func() { c.followPeer(outlives) })
	}
	if c.reign != nil {
		inner.Go(func() { c.reign.run(outlives) })
	}
	if c.clients != nil {
		inner.Go(func() { c.clients.Run(outlives) })
	}
	g, working := errgroup.WithContext(ctx)
	g.Go(func() error { c.watchHealth(working); return nil })
	if c.intake != nil {
		g.Go(func() error { return c.intake.Run(working) })
	}
	g.Go(func() error { return c.runManager(working) })
	err = g.Wait()
	stop()
	inner.Wait()
	return err
}

// peerAddresses are where the other controller listens, nil before its host has joined.
func (c *Controller) peerAddresses() []string {
	if len(c.cfg.Controller.Peers) > 0 {
		return c.cfg.Controller.Peers
	}
	host, _, err := net.SplitHostPort(c.dir.Node().Members[c.node.Member.Peer()].Cluster)
	_, port, perr := net.SplitHostPort(c.cfg.Controller.Listen)
	if err != nil || perr != nil {
		return nil
	}
	return []string{net.JoinHostPort(host, port)}
}

// lookForPeer is how often a controller looks whether the other manager has joined or moved.
const lookForPeer = time.Second

// followPeer talks to the other controller, wherever it is, until ctx ends.
func (c *Controller) followPeer(ctx context.Context) {
	for ctx.Err() == nil {
		addrs := c.peerAddresses()
		talking, stop := context.WithCancel(ctx)
		var wg sync.WaitGroup
		if len(addrs) > 0 {
			p := peer.New(peer.Options{
				Member: c.node.Member.Peer(), Addresses: addrs, Link: c.link, Interval: c.timers.Heartbeat / 2, OnState: c.heard,
			})
			c.peer.Store(p)
			wg.Go(func() { p.Run(talking) })
		}
		for same := true; same && ctx.Err() == nil; {
			select {
			case <-ctx.Done():
			case <-beat.After(lookForPeer):
				if err := c.dir.Refresh(); err != nil {
					c.log.Warn("cannot read the members' addresses", "err", err)
				}
				c.self.names.refresh()
				for m, a := range clusterAddresses(c.dir.Node()) {
					c.members.SetAddress(m, a)
				}
				same = slices.Equal(addrs, c.peerAddresses())
			}
		}
		stop()
		wg.Wait()
	}
}

// heard takes in what the other controller says.
func (c *Controller) heard(s peer.State) {
	c.metPeer.Store(true)
	c.self.shared.compare(c.suspect(), s)
	if s.Acting {
		c.traps.leads(s.Member)
	}
}

// reportReset tells why this host has booted, if a failover group made it.
func (c *Controller) reportReset() {
	last, news, err := reset.Return(c.dir.Path(), c.begun)
	if err != nil {
		c.log.Warn("cannot read or update the note of the last reset", "err", err)
	}
	c.lastReset = last
	if news {
		c.report("host-reset", futago.SeverityCritical, fact.Text(reset.Fact(c.node.Member, last)))
	}
}

// readSettings reads the intake settings that the manager has shown last.
func (c *Controller) readSettings() {
	s := &futago.IntakeSettings{}
	b, err := os.ReadFile(c.dir.Path(controllerlink.SettingsFile))
	if err == nil {
		err = json.Unmarshal(b, s)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		c.report("intake-settings", futago.SeverityWarning, fmt.Sprintf("manager %s receives traps with default settings until its manager process runs: %v", c.node.Member, err))
	}
	c.settings.Store(s)
	if !errors.Is(err, fs.ErrNotExist) {
		c.gate.open()
	}
}
