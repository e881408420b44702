package controller

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/futago/futago/internal/controller/address"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/controllerlink"
)

// routeMemory is how long after its release a route may still lead here, because the next leader's take has failed.
const routeMemory = 3 * time.Minute

// hooked moves addresses by programs as well, for clouds, where an address belongs to
// whom their API says. The kernel's part, if there is one, is done as everywhere.
// A program may take long, so only Take and Release wait for one. They are never concurrent.
//
// A program also fails when the API is down, which leaves the route as it is. So failed checks
// first repeat take, and the host counts as unhealthy only if the route is known to lead elsewhere.
type hooked struct {
	addresses // nil when programs do everything
	hooks     address.Hooks
	// patience is the number of consecutive failed runs that fail Check.
	patience int

	mu       sync.Mutex         // guards what follows
	routed   bool               // take has succeeded
	retaken  bool               // it has again since check last passed
	released time.Time          // when it was last routed
	aborted  bool               // take was killed, and may have had its effect
	running  context.CancelFunc // of take or check; nil while neither runs
	failure  error              // of the last run
	failures int                // in a row
	checks   sync.WaitGroup
}

// Take implements addresses.
func (h *hooked) Take(ctx context.Context, until func() controllerlink.Instant) error {
	var err error
	if h.addresses != nil {
		err = h.addresses.Take(ctx, until)
	}
	h.mu.Lock()
	if (h.routed && !h.needsRepair()) || until() == 0 {
		h.mu.Unlock()
		return err
	}
	ctx, h.running = context.WithCancel(ctx)
	h.mu.Unlock()

	failure := h.hooks.RunTake(ctx)
	h.mu.Lock()
	defer h.mu.Unlock()
	if !h.routed && time.Since(h.released) < routeMemory { // it stays until the API is back
		h.released = time.Now()
	}
	h.retaken = h.routed && failure == nil
	h.routed = h.routed || failure == nil
	h.aborted = h.aborted || ctx.Err() != nil
	h.finish(ctx, failure)
	return errors.Join(err, failure)
}

// needsRepair reports whether take must run again. The caller holds mu.
func (h *hooked) needsRepair() bool {
	return h.routed && !h.retaken && h.failure != nil && h.failures >= h.patience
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
func (h *hooked) Hold(until controllerlink.Instant) {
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
	if h.routed {
		h.released = time.Now()
	}
	h.routed = false
	h.retaken = false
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
	if h.routed && h.hooks.Check != "" && h.running == nil && !h.needsRepair() {
		ctx, cancel := context.WithCancel(context.Background())
		h.running = cancel
		h.checks.Go(func() {
			failure := h.hooks.RunCheck(ctx)
			h.mu.Lock()
			defer h.mu.Unlock()
			h.retaken = h.retaken && failure != nil
			h.finish(ctx, failure)
		})
	}
	mayLeadHere := h.needsRepair() || (!h.routed && time.Since(h.released) < routeMemory)
	if h.failures < h.patience || mayLeadHere {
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
