package address

import (
	"context"
	"errors"
	"log/slog"
	"math"
	"net/netip"
	"sync"
	"time"

	"github.com/google/nftables"
	"github.com/mdlayher/netlink"
	"golang.org/x/sys/unix"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/controllerlink"
)

const (
	// shortest is the least time that the gate opens for. Some kernels take less
	// than one tick, at most 10 ms, for no limit at all.
	shortest = 10 * time.Millisecond
	// margin is taken off the time that the kernel is given, because it counts
	// from when it is told. When telling it took longer, it is told again, with
	// twice the margin.
	margin = 5 * time.Millisecond
	// retry is the pause after the kernel refused a change.
	retry = 10 * time.Millisecond
	// defaultPatience is how long to wait for the kernel's answers, which are there
	// as soon as a change is made, if they come at all.
	defaultPatience = time.Second
)

// ErrLate is that of [Holder.Take] when the right to the addresses has ended, or nearly so.
var ErrLate = futago.Errorf(futago.CodeUnavailable, "the floating address lease expired before the kernel was updated")

var errShut = futago.Errorf(futago.CodeUnavailable, "the floating addresses were released while they were being acquired")

// gate lets the kernel answer for the floating addresses up to a deadline.
type gate struct {
	log *slog.Logger
	now func() controllerlink.Instant
	// wake tells run that there is a later deadline.
	wake chan struct{}

	kernel sync.Mutex // held while the kernel is told; taken before mu
	conn   *nftables.Conn
	socket *netlink.Conn // of conn
	rules  []*ruleset
	turn   int // which of the two sets is written next
	// patience with the kernel; see defaultPatience.
	patience time.Duration

	mu     sync.Mutex // guards what is below and never waits for the kernel
	opened bool
	shuts  uint64                 // how often shut was called
	until  controllerlink.Instant // the deadline that was asked for
	told   controllerlink.Instant // the one that the kernel was told
	due    controllerlink.Instant // when to tell it a later one
	err    error                  // of the last change
}

// newGate installs the gate, shut. It replaces one that a dead process left.
func newGate(table string, addrs []netip.Addr, now func() controllerlink.Instant, log *slog.Logger) (*gate, error) {
	g := &gate{log: log, now: now, wake: make(chan struct{}, 1), rules: newRulesets(table, addrs), patience: defaultPatience}
	var err error
	g.conn, err = nftables.New(nftables.AsLasting(), nftables.WithSockOptions(func(c *netlink.Conn) error {
		g.socket = c
		return nil
	}))
	if err != nil {
		return nil, gateError(err)
	}
	if err := g.install(0); err != nil {
		return nil, errors.Join(gateError(err), g.conn.CloseLasting())
	}
	return g, nil
}

// gateError says what to do about the kernel's refusal of the rules.
func gateError(err error) error {
	switch {
	case errors.Is(err, unix.EPERM):
		return futago.Errorf(futago.CodeForbidden, "this process is not permitted to change nftables rules").Wrap(err).
			WithAction("run the controller as root, or give it CAP_NET_ADMIN and CAP_NET_RAW")
	case errors.Is(err, unix.EPROTONOSUPPORT), errors.Is(err, unix.EOPNOTSUPP), errors.Is(err, unix.EAFNOSUPPORT):
		return futago.Errorf(futago.CodeIncompatible, "this kernel has no nftables for the families inet and arp").Wrap(err).
			WithAction("load the module nf_tables, or use a kernel with CONFIG_NF_TABLES_INET and CONFIG_NF_TABLES_ARP, as distributions have")
	}
	return futago.Errorf(futago.CodeInternal, "nftables filter for the floating addresses").Wrap(err)
}

// order numbers the present state for open: a shut after it wins.
func (g *gate) order() uint64 {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.shuts
}

// open lets the kernel answer until the deadline, unless the gate was shut since order.
func (g *gate) open(until controllerlink.Instant, order uint64) error {
	g.kernel.Lock()
	defer g.kernel.Unlock()
	g.mu.Lock()
	until = max(until, g.until)
	shut := g.shuts != order
	g.mu.Unlock()
	if shut {
		return errShut
	}
	if err := g.tell(until); err != nil {
		return err
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.shuts != order { // and it will tell the kernel so next
		return errShut
	}
	g.opened, g.until = true, max(until, g.until)
	return nil
}

// extend moves the deadline of an open gate on. It does not wait for the kernel.
func (g *gate) extend(until controllerlink.Instant) {
	g.mu.Lock()
	later := g.opened && until > g.until
	if later {
		g.until = until
	}
	g.mu.Unlock()
	if later {
		select {
		case g.wake <- struct{}{}:
		default:
		}
	}
}

// shut makes the kernel fall silent, and returns when it has.
func (g *gate) shut() error {
	g.mu.Lock()
	g.opened, g.until = false, 0
	g.shuts++
	g.mu.Unlock()
	g.kernel.Lock()
	defer g.kernel.Unlock()
	return g.empty()
}

// answers reports whether the kernel answers for the addresses now.
func (g *gate) answers() bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.now() < g.told
}

// refusal is the error of the last change of an open gate.
func (g *gate) refusal() error {
	g.mu.Lock()
	defer g.mu.Unlock()
	if !g.opened {
		return nil
	}
	return g.err
}

// run tells the kernel of later deadlines until ctx ends.
func (g *gate) run(ctx context.Context) {
	timer := time.NewTimer(math.MaxInt64)
	defer timer.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-g.wake:
		case <-timer.C:
		}
		timer.Reset(g.renewal())
	}
}

// renewal tells the kernel of a later deadline if there is one and it is due. It
// returns when to look again.
func (g *gate) renewal() time.Duration {
	g.kernel.Lock()
	defer g.kernel.Unlock()
	g.mu.Lock()
	until, due, idle := g.until, g.due, !g.opened || g.until <= g.told
	g.mu.Unlock()
	if idle {
		return math.MaxInt64
	}
	if wait := due.Sub(g.now()); wait > 0 {
		return wait
	}
	err := g.tell(until)
	if errors.Is(err, ErrLate) {
		return math.MaxInt64 // there is no more to this deadline
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	if err != nil && g.err == nil {
		g.log.Error("cannot renew the floating address lease in the kernel", "err", err)
	} else if err == nil && g.err != nil {
		g.log.Info("renewal of the floating address lease has resumed")
	}
	g.err = err
	if err != nil {
		return retry
	}
	return g.due.Sub(g.now())
}

// tell gives the kernel the time that is left, and makes sure that it counts from
// the right moment: this process may be held up at any point. g.kernel is held.
func (g *gate) tell(until controllerlink.Instant) error {
	for spare := margin; ; spare *= 2 {
		start := g.now()
		left := until.Sub(start) - spare
		if left < shortest {
			if spare > margin { // what the kernel has now is too long
				return errors.Join(ErrLate, g.empty())
			}
			return ErrLate
		}
		err := g.renew(left)
		if errors.Is(err, unix.ENOENT) { // somebody flushed the whole ruleset
			err = g.install(left)
		}
		if err != nil {
			return err
		}
		if g.now().Sub(start) > spare {
			continue
		}
		g.turn = 1 - g.turn
		g.mu.Lock()
		defer g.mu.Unlock()
		g.told, g.due = until, start.After(left/4)
		return nil
	}
}
