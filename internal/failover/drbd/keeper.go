package drbd

import (
	"context"
	"crypto/rand"
	"log/slog"
	"net"
	"path/filepath"
	"reflect"
	"sync"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/failover/mirror"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/loglimit"
)

const (
	// pollInterval is for a resynchronisation's progress, which has no events, and for repairs.
	pollInterval = 5 * time.Second
	// readPause limits how often events cause a reading.
	readPause = 50 * time.Millisecond
)

// Orders are what the leader last said about a mirror.
type Orders struct {
	Grant  uint64
	Record futago.MirrorRecord
	// Peer is nil if the leader does not use the hosts' notes.
	Peer *futago.MirrorPeer
	// MayRun means that this host has a lease for the group.
	MayRun bool
	// MayRepair means that the orders are current, and the group is not held.
	MayRepair bool
}

// Options configure a [Keeper].
type Options struct {
	Resource string
	Host     futago.MemberID
	// Dir has the socket of the fence-peer handler.
	Dir string
	// NoteDir has the note about this copy, and must survive a reboot.
	NoteDir string
	Orders  func() Orders
	// Changed is called when [Keeper.Copy] has changed.
	Changed func()
	Logger  *slog.Logger
}

// Keeper looks after this host's copy of a mirror, whether or not the group runs here.
// It reports DRBD's state, answers the fence-peer handler, and keeps the resource up and connected.
type Keeper struct {
	Options
	wake     signal // for a reading
	repairs  signal
	handlers chan net.Conn
	logged   *loglimit.Log

	// Only Run uses these.
	request  string     // for a mark, or ""
	waiting  []net.Conn // the handlers that await it
	attended time.Time  // when I/O last ran, or had a handler
	stall    stallMeter
	withheld bool // the copy has to stay disconnected

	// noting is held from a reading until the note follows it, so that an older reading never undoes a newer one.
	noting  sync.Mutex // guards the fields below
	file    noteFile
	stamper stamper
	emptied bool

	mu      sync.Mutex // guards the fields below
	last    futago.MirrorCopy
	checked bool // whether the configuration has been checked
	problem *futago.Fact
}

// NewKeeper creates a keeper, which does nothing until it runs.
func NewKeeper(o Options) *Keeper {
	return &Keeper{
		Options: o, wake: make(signal, 1), repairs: make(signal, 1), handlers: make(chan net.Conn, maxHandlers),
		logged: loglimit.New(time.Now), attended: time.Now(), file: noteFile{path: filepath.Join(o.NoteDir, o.Resource+".json")},
	}
}

// Wake tells the keeper that the orders have changed.
func (k *Keeper) Wake() { k.wake.send() }

// Copy returns the latest reading. It is the zero value before the first, and for a nil keeper.
func (k *Keeper) Copy() futago.MirrorCopy {
	if k == nil {
		return futago.MirrorCopy{}
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.last
}

// Run works until ctx is done, and leaves DRBD as it is.
func (k *Keeper) Run(ctx context.Context) {
	var helpers sync.WaitGroup
	defer helpers.Wait()
	k.noting.Lock()
	k.file.load()
	k.noting.Unlock()
	helpers.Go(func() { followEvents(ctx, k.Resource, k.wake) })
	helpers.Go(func() { k.listen(ctx) })
	helpers.Go(func() { k.maintain(ctx) }) // apart, because its commands wait for a promotion's handler
	for ctx.Err() == nil {
		k.update(ctx)
		sleep(ctx, readPause, nil)
		sleep(ctx, pollInterval, k.wake)
	}
	k.answer(mirror.Wait)
}

// update reads DRBD's state. The reading must be newer than the orders and the handlers that it is used with.
func (k *Keeper) update(ctx context.Context) {
	for len(k.handlers) > 0 {
		if len(k.waiting) == maxHandlers {
			k.answer(mirror.Wait) // those that still run ask again
		}
		k.waiting = append(k.waiting, <-k.handlers)
		k.request = rand.Text()
	}
	orders := k.Orders()
	k.mu.Lock()
	checked, problem, last := k.checked, k.problem, k.last
	k.mu.Unlock()
	if !checked {
		return
	}
	k.noting.Lock()
	s, err := Read(ctx, k.Resource)
	if err != nil {
		problem = fact.Output(err.Error())
	}
	k.serveRequest(ctx, orders, s)
	c := k.note(ctx, s, orders.Peer)
	k.noting.Unlock()
	c.Stalled = k.stall.observe(s, time.Now())
	c.Grant = orders.Grant
	c.Version = orders.Record.Version
	c.Request = k.request
	c.Problem = problem
	switch {
	case mirror.InSync(c):
	case mirror.InSync(last):
		c.Diverged = time.Now().UTC()
	default:
		c.Diverged = last.Diverged
	}
	k.mu.Lock()
	k.last = c
	k.mu.Unlock()
	if k.awaitedRepair(orders, c) {
		k.repairs.send()
	}
	if !reflect.DeepEqual(c, last) {
		k.Changed()
	}
}

// awaitedRepair reports whether a repair that had to wait for the leader has just become possible.
func (k *Keeper) awaitedRepair(o Orders, c futago.MirrorCopy) bool {
	was := k.withheld
	k.withheld = reconnects(c) && !mirror.MayConnect(o.Record, c, o.Peer) && !mirror.MustEmpty(o.Record, k.Host, c, o.Peer)
	return was && !k.withheld
}

// serveRequest lets DRBD continue alone once the log has marked the other copy. The caller holds noting.
func (k *Keeper) serveRequest(ctx context.Context, orders Orders, s State) {
	if !s.Suspended || k.request != "" {
		k.attended = time.Now()
	}
	// drbdadm gives up on a handler after ten minutes, and the kernel does not call it again.
	if time.Since(k.attended) > 2*pollInterval {
		k.request = rand.Text()
	}
	if k.request == "" {
		return
	}
	s.Request = k.request
	verdict := mirror.Judge(orders.Record, k.Host, s.MirrorCopy, orders.MayRun)
	if verdict == mirror.Wait {
		return
	}
	k.Logger.Info("answering DRBD's request to continue alone", "marked", verdict == mirror.Marked)
	if verdict == mirror.Marked {
		k.noteAlone(ctx)
	}
	if verdict == mirror.Marked && len(k.waiting) == 0 && s.Suspended {
		if _, err := run(ctx, "drbdsetup", "resume-io", s.Minor); err != nil {
			k.Logger.Error("cannot resume the mirror's I/O", "err", err)
		}
	}
	k.answer(verdict)
}

// Promotion waits until this host may promote its copy, and returns the arguments of drbdsetup for that.
func (k *Keeper) Promotion(ctx context.Context) ([]string, error) {
	for {
		orders := k.Orders()
		why := mirror.Obstacle(orders.Record, k.Host, k.Copy())
		if why == nil {
			args, obstacle, err := k.preparePromotion(ctx, orders)
			if obstacle == nil {
				return args, err
			}
			why = obstacle
		}
		sleep(ctx, readPause, nil)
		if ctx.Err() != nil {
			return nil, futago.Errorf(futago.CodeConflict, "%s", fact.Text(why))
		}
	}
}

// preparePromotion decides from a new reading, and notes a promotion without the other copy.
func (k *Keeper) preparePromotion(ctx context.Context, orders Orders) (args []string, obstacle *futago.Fact, _ error) {
	k.noting.Lock()
	defer k.noting.Unlock()
	s, err := Read(ctx, k.Resource)
	if err != nil {
		return nil, nil, err
	}
	obstacle = mirror.Obstacle(orders.Record, k.Host, k.note(ctx, s, orders.Peer))
	if obstacle != nil {
		return nil, obstacle, nil
	}
	if s.PeerDisk != mirror.UpToDate {
		k.noteAlone(ctx)
	}
	args = []string{"primary", s.Minor}
	if mirror.MustForce(orders.Record, s.MirrorCopy) {
		args = append(args, "--force")
	}
	return args, nil, nil
}

// User is a group's resource that needs the keeper of its mirror.
type User interface {
	UseKeeper(current func() *Keeper)
}
