package controller

import (
	"context"
	"errors"
	"sync"

	"github.com/futago/futago"
	"github.com/futago/futago/controller/address"
	"github.com/futago/futago/controller/control"
)

// hooked moves addresses by programs as well, for clouds, where an address belongs to
// whom their API says. The kernel's part, if there is one, is done as everywhere.
// A program may take long, so only Take and Release wait for one. They are never concurrent.
type hooked struct {
	addresses // nil when programs do everything
	hooks     address.Hooks
	// patience is the number of consecutive failed runs that fail Check.
	patience int

	mu       sync.Mutex         // guards what follows
	routed   bool               // take has succeeded
	aborted  bool               // take was killed, and may have had its effect
	running  context.CancelFunc // of take or check; nil while neither runs
	failure  error              // of the last run
	failures int                // in a row
	checks   sync.WaitGroup
}

// Take implements addresses.
func (h *hooked) Take(ctx context.Context, until func() control.Instant) error {
	var err error
	if h.addresses != nil {
		err = h.addresses.Take(ctx, until)
	}
	h.mu.Lock()
	if h.routed || until() == 0 {
		h.mu.Unlock()
		return err
	}
	ctx, h.running = context.WithCancel(ctx)
	h.mu.Unlock()

	failure := h.hooks.RunTake(ctx)
	h.mu.Lock()
	defer h.mu.Unlock()
	h.routed = failure == nil
	h.aborted = h.aborted || ctx.Err() != nil
	h.finish(ctx, failure)
	return errors.Join(err, failure)
}

// finish records the result of the running program, unless it was cancelled. The caller holds mu.
func (h *hooked) finish(ctx context.Context, failure error) {
	if ctx.Err() == nil {
		h.failure = failure
		h.failures++
	}
	if h.failure == nil {
		h.failures = 0
	}
	h.running()
	h.running = nil
}

// cancel kills the running program. A late take would draw the addresses away from the next leader.
func (h *hooked) cancel() {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.running != nil {
		h.running()
	}
}

// Hold implements addresses.
func (h *hooked) Hold(until control.Instant) {
	if h.addresses != nil {
		h.addresses.Hold(until)
	}
}

// Silence implements addresses.
func (h *hooked) Silence() error {
	h.cancel()
	if h.addresses != nil {
		return h.addresses.Silence()
	}
	return nil
}

// Release implements addresses.
func (h *hooked) Release() error {
	var err error
	if h.addresses != nil {
		err = h.addresses.Release()
	}
	h.mu.Lock()
	taken := h.routed || h.aborted
	h.routed = false
	h.aborted = false
	h.failure = nil
	h.failures = 0
	if h.running != nil {
		h.running()
	}
	h.mu.Unlock()
	h.checks.Wait()
	if !taken {
		return err
	}
	return errors.Join(err, h.hooks.RunRelease(context.Background()))
}

// Check implements addresses. It returns the programs' last results, and starts the next check.
func (h *hooked) Check() error {
	var err error
	if h.addresses != nil {
		err = h.addresses.Check()
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.routed && h.hooks.Check != "" && h.running == nil {
		ctx, cancel := context.WithCancel(context.Background())
		h.running = cancel
		h.checks.Go(func() {
			failure := h.hooks.RunCheck(ctx)
			h.mu.Lock()
			defer h.mu.Unlock()
			h.finish(ctx, failure)
		})
	}
	if h.failures < h.patience {
		return err
	}
	return errors.Join(err, h.failure)
}

// Status implements addresses. An address is held only once it is routed here.
func (h *hooked) Status() []futago.AddressStatus {
	if h.addresses == nil {
		return nil
	}
	all := h.addresses.Status()
	problem := h.problem()
	for i, a := range all {
		if a.Held && a.Problem == "" && problem != "" {
			all[i] = futago.AddressStatus{Address: a.Address, Interface: a.Interface, Problem: problem}
		}
	}
	return all
}

// problem says why the addresses are not known to be routed here.
func (h *hooked) problem() string {
	h.mu.Lock()
	defer h.mu.Unlock()
	switch {
	case h.failure != nil && (!h.routed || h.failures >= h.patience):
		return h.failure.Error()
	case !h.routed:
		return "the program in floating.take has not finished yet"
	}
	return ""
}
