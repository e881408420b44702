package controller

import (
	"context"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/futago/futago/internal/controller/lease"
	"github.com/futago/futago/internal/controller/peer"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/controllerlink"
)

// addresses are the floating ones on this host, see [address.Holder].
type addresses interface {
	Take(ctx context.Context, until func() controllerlink.Instant) error
	Hold(until controllerlink.Instant)
	Silence() error
	Release() error
	Check() error
	Status() []futago.AddressStatus
}

// reign moves the floating addresses after this host's manager, by the rules of
// [lease.Holder].
type reign struct {
	log   *slog.Logger
	addrs addresses
	// claim asks the other host to give way.
	claim func(ctx context.Context, term uint64) (peer.Way, error)
	// taken is told when this host answers for the addresses, failed why it could
	// not take them all. Both return at once.
	taken  func(controllerlink.Taken)
	failed func(error)
	// lapsed is told of a gap in the lease; may be nil.
	lapsed func(time.Duration)

	// until is the end of the lease as the kernel may know it. It is 0 before
	// anybody is told that this host does not answer.
	until atomic.Int64
	move  chan struct{} // there is something to take or to release

	mu      sync.Mutex // guards what follows, and is held while the kernel is silenced
	lease   lease.Holder
	lapses  lapses
	claimed uint64 // the term for which the other host was asked to give way
	wake    *time.Timer
	tasks   sync.WaitGroup
}

func newReign(length time.Duration, a addresses) *reign {
	return &reign{addrs: a, lease: lease.Holder{Length: length}, move: make(chan struct{}, 1)}
}

// pulse takes in what the manager said last.
func (r *reign) pulse(ctx context.Context, p controllerlink.Pulse) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.lease.Pulse(p)
	if t := r.lease.Term(); t != 0 && t != r.claimed {
		r.claimed = t
		r.tasks.Go(func() { r.ask(ctx, t) })
	}
	r.settle()
}

// term is the one that this host's manager has won, 0 for none.
func (r *reign) term() uint64 {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.lease.Term()
}

// holds reports whether this host may answer for the addresses.
func (r *reign) holds() bool { return r.until.Load() != 0 }

// died takes in that there is no manager any more. On return nobody is answered.
func (r *reign) died() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.lease.Died()
	r.settle()
}

// giveWay answers the other host's claim. When it returns true, nobody is answered.
func (r *reign) giveWay(term uint64) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.lease.GiveWay(term) {
		return false
	}
	return r.settle()
}

// ask asks the other host to give way for a term of this host's manager. Without an
// answer the lease's own time decides.
func (r *reign) ask(ctx context.Context, term uint64) {
	way, err := r.claim(ctx, term)
	if err != nil || !way.Given {
		r.log.Info("the other host did not release the floating addresses", "term", term, "its_term", way.Term, "err", err)
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.lease.Granted(term)
	r.settle()
}

// settle makes the kernel do what the lease allows now. It reports whether the kernel
// is as silent as it has to be. The caller holds mu.
func (r *reign) settle() (ok bool) {
	now := controllerlink.Now()
	until := r.lease.Until(now)
	if until > now {
		if r.until.Swap(int64(until)) == 0 {
			r.kick()
		}
		r.addrs.Hold(until)
		if gap := r.lapses.renewed(r.lease.Term(), now, until); gap > 0 && r.lapsed != nil {
			r.tasks.Go(func() { r.lapsed(gap) })
		}
		return true
	}
	if from := r.lease.From(); from > now {
		r.again(from.Sub(now))
	}
	if r.until.Swap(0) == 0 {
		return true
	}
	r.kick()
	if err := r.addrs.Silence(); err != nil {
		// It will be silent when the time is over.
		r.log.Error("cannot block traffic to the floating addresses", "err", err)
		return false
	}
	return true
}

func (r *reign) kick() {
	select {
	case r.move <- struct{}{}:
	default:
	}
}

// again looks once more after d. The caller holds mu.
func (r *reign) again(d time.Duration) {
	if r.wake != nil {
		r.wake.Stop()
	}
	r.wake = time.AfterFunc(d, func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.settle()
	})
}

// retry is the pause before addresses are tried again that could not be taken.
const retry = time.Second

// run takes and releases the addresses until ctx ends, and releases them then.
func (r *reign) run(ctx context.Context) {
	defer r.tasks.Wait()
	t := time.NewTicker(retry)
	defer t.Stop()
	for told := uint64(0); ctx.Err() == nil; {
		told = r.moveOnce(ctx, told)
		select {
		case <-ctx.Done():
		case <-r.move:
		case <-t.C: // the kernel may have lost one, or another host may have given one up
		}
	}
	r.died()
	r.release()
}

// moveOnce takes or releases the addresses as the lease says now. told is the term for
// which the manager knows that they are here.
func (r *reign) moveOnce(ctx context.Context, told uint64) uint64 {
	until := func() controllerlink.Instant { return controllerlink.Instant(r.until.Load()) }
	if until() == 0 {
		r.release()
		return 0
	}
	term := r.term()
	if err := r.addrs.Take(ctx, until); err != nil {
		r.failed(err)
		return told
	}
	if until() != 0 && told != term {
		r.taken(controllerlink.Taken{Term: term, At: controllerlink.Now()})
		return term
	}
	return told
}

func (r *reign) release() {
	if err := r.addrs.Release(); err != nil {
		r.log.Error("the floating addresses cannot be released", "err", err)
	}
}
