package drbd

import (
	"context"
	"crypto/rand"
	"log/slog"
	"net"
	"reflect"
	"sync"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/failover/mirror"
	"github.com/futago/futago/quiet"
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
	Dir    string
	Orders func() Orders
	// Changed is called when [Keeper.Copy] has changed.
	Changed func()
	Logger  *slog.Logger
}

// Keeper looks after this host's copy of a mirror, whether or not the group runs here.
// It reports DRBD's state, answers the fence-peer handler, and keeps the resource up and connected.
type Keeper struct {
	Options
	wake     signal
	handlers chan net.Conn
	logged   *quiet.Log

	// Only Run uses these.
	request  string     // for a mark, or ""
	waiting  []net.Conn // the handlers that await it
	attended time.Time  // when I/O last ran, or had a handler

	mu      sync.Mutex // guards the fields below
	last    futago.MirrorCopy
	checked bool // whether the configuration has been checked
	problem *futago.Fact
}

// NewKeeper creates a keeper, which does nothing until it runs.
func NewKeeper(o Options) *Keeper {
	return &Keeper{Options: o, wake: make(signal, 1), handlers: make(chan net.Conn, maxHandlers), logged: quiet.New(time.Now), attended: time.Now()}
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
	s, err := Read(ctx, k.Resource)
	if err != nil {
		problem = fact.Output(err.Error())
	}
	k.serveRequest(ctx, orders, s)
	c := s.MirrorCopy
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
	if reflect.DeepEqual(c, last) {
		return
	}
	k.mu.Lock()
	k.last = c
	k.mu.Unlock()
	k.Changed()
}

// serveRequest lets DRBD continue alone once the log has marked the other copy.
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
		orders, c := k.Orders(), k.Copy()
		why := mirror.Obstacle(orders.Record, k.Host, c)
		if why == nil {
			s, err := Read(ctx, k.Resource)
			why = mirror.Obstacle(orders.Record, k.Host, s.MirrorCopy)
			switch {
			case err != nil:
				return nil, err
			case why != nil:
			case mirror.MustForce(orders.Record, s.MirrorCopy):
				return []string{"primary", s.Minor, "--force"}, nil
			default:
				return []string{"primary", s.Minor}, nil
			}
		}
		sleep(ctx, readPause, nil)
		if ctx.Err() != nil {
			return nil, futago.Errorf(futago.CodeConflict, "%s", fact.Text(why))
		}
	}
}

// User is a group's resource that needs the keeper of its mirror.
type User interface {
	UseKeeper(current func() *Keeper)
}
