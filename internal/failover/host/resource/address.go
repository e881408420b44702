package resource

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/futago/futago/internal/controller/address"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/controllerlink"
)

// floating is an address that goes with the group. The kernel answers for it only as long as
// [floating.Hold] has said, whatever becomes of this process.
type floating struct {
	env Env
	def futago.GroupAddress
	// until is the end of the right to it.
	until atomic.Int64

	mu     sync.Mutex // guards what follows
	holder *address.Holder
	taking bool
	tasks  sync.WaitGroup
}

func newAddress(e Env, def *futago.GroupResource) Resource {
	if def.Address == nil {
		return nil
	}
	return &floating{env: e, def: *def.Address}
}

// table names the address's gate in the kernel, in letters that nft reads, too.
func table(a netip.Addr) string { return "futago-group-" + strings.ReplaceAll(a.String(), ":", "_") }

// open makes the gate, shut, and removes what an earlier process has left. The caller holds mu.
func (f *floating) open(ctx context.Context) error {
	if f.holder != nil {
		return nil
	}
	h, err := address.Open(ctx, address.Options{
		Addresses: []netip.Prefix{f.def.Address}, Interface: f.def.Interface, Table: table(f.def.Address.Addr()), Logger: f.env.Logger,
	})
	if err != nil {
		return explain(err)
	}
	f.holder = h
	return nil
}

// explain says what to do about the address of a group. What package address says is for those
// of the managers.
func explain(err error) error {
	e, ok := errors.AsType[*futago.Error](err)
	if !ok {
		return err
	}
	own := *e
	switch e.Code {
	case futago.CodeNotFound:
		return own.WithAction("give this host an address in that network, or name the interface in the definition of the resource")
	case futago.CodeConflict:
		return own.WithAction("remove it from the network configuration of this host: the group adds it")
	default:
		return err
	}
}

// Find implements [Resource]. It takes the address anew, which costs some milliseconds in
// which connections wait.
func (f *floating) Find(ctx context.Context) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.take(ctx) == nil
}

// latePause is between two tries to take an address when the leader answers late.
const latePause = 20 * time.Millisecond

// Start implements [Resource]. It waits for a right that lasts, for want of which no other host
// would be better: the start is broken off when the right ends.
func (f *floating) Start(ctx context.Context) error {
	f.mu.Lock() // also while it waits: Hold takes the address itself where nobody does
	defer f.mu.Unlock()
	for {
		err := f.take(ctx)
		if !errors.Is(err, address.ErrLate) {
			return err
		}
		select {
		case <-ctx.Done():
			return err
		case <-time.After(latePause):
		}
	}
}

// take is for those who hold mu.
func (f *floating) take(ctx context.Context) error {
	if err := f.open(ctx); err != nil {
		return err
	}
	return f.holder.Take(ctx, f.end)
}

func (f *floating) end() controllerlink.Instant { return controllerlink.Instant(f.until.Load()) }

// Hold implements [Leased]. It takes the address again when it was lost: to a pause of this
// process, an interface that was down, or somebody who has deleted it.
func (f *floating) Hold(until controllerlink.Instant) {
	f.until.Store(int64(until))
	if !f.mu.TryLock() { // it is being taken or given up, which looks at until itself
		return
	}
	defer f.mu.Unlock()
	if f.holder == nil {
		return
	}
	f.holder.Hold(until)
	if f.taking || until <= controllerlink.Now() || f.holder.Status()[0].Held {
		return
	}
	f.taking = true
	h := f.holder
	f.tasks.Go(func() {
		err := h.Take(context.Background(), f.end) // takes no longer than its probe
		if err != nil {
			f.env.Logger.Warn("cannot reacquire the address", "err", err)
		}
		f.mu.Lock()
		defer f.mu.Unlock()
		f.taking = false
	})
}

// Stop implements [Resource].
func (f *floating) Stop(ctx context.Context) error {
	f.mu.Lock()
	h := f.holder
	if h == nil { // an earlier process may have left it
		// Without an interface there is no address, and one that somebody has configured is his.
		err := f.open(ctx)
		if code := futago.CodeOf(err); err != nil && code != futago.CodeNotFound && code != futago.CodeConflict && f.here() {
			f.mu.Unlock()
			return err
		}
		h = f.holder
	}
	f.holder = nil
	f.mu.Unlock()
	if h == nil {
		return nil
	}
	err := errors.Join(h.Silence(), h.Close())
	f.tasks.Wait()
	return err
}

// here reports whether this host may have the address.
func (f *floating) here() bool {
	all, err := net.InterfaceAddrs()
	return err != nil || slices.ContainsFunc(all, func(a net.Addr) bool {
		n, ok := a.(*net.IPNet)
		return ok && n.IP.Equal(f.def.Address.Addr().AsSlice())
	})
}

// Force implements [Resource].
func (f *floating) Force(ctx context.Context) error { return f.Stop(ctx) }

// State implements [Resource].
func (f *floating) State() State {
	if !f.mu.TryLock() {
		return State{}
	}
	defer f.mu.Unlock()
	if f.holder == nil {
		return State{}
	}
	return State{Problem: f.holder.Status()[0].Problem}
}
