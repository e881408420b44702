package host

import (
	"os/exec"
	"sync/atomic"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/controllerlink"
)

// A lease that expires while a start waits for a slow guard ends that start. Nothing runs yet,
// so there is no reason to reset the host.
func TestHost_LeaseExpiresBeforeGuardStarts(t *testing.T) {
	s := newSite(t)
	var waiting atomic.Bool
	h, _ := s.start(func(o *Options) {
		o.Guard = func() *exec.Cmd {
			waiting.Store(true)
			return exec.CommandContext(t.Context(), "sleep", "600")
		}
	})
	s.orders(run(1, files(5*time.Second, s.script("disk"))))
	s.until("the start waits for the guard", waiting.Load)
	s.silence()
	s.until("the start has ended", h.idle)
	if why := s.fenced(); why != "" {
		t.Errorf("the host was reset: %s", why)
	}
	if on := h.group("files").status(); on.Phase != futago.GroupStopped || len(s.log()) > 0 {
		t.Errorf("the group is %s, and ran %q", on.Phase, s.log())
	}
}

// The lease timer may see the leader's last answer before the start that it orders has begun.
func TestHost_StartWakesLeaseTimer(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	var waiting atomic.Bool
	var clock atomic.Int64
	o := options(s.dir)
	o.Now = func() controllerlink.Instant { return controllerlink.Instant(clock.Load()) }
	o.Guard = func() *exec.Cmd {
		waiting.Store(true)
		return exec.CommandContext(t.Context(), "sleep", "600")
	}
	h, err := New(o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		h.workers.Wait()
		if err := h.Close(); err != nil {
			t.Error(err)
		}
	})
	h.begin = func(*group) {} // the worker starts below
	order := run(1, files(5*time.Second, s.script("disk")))
	h.answered(0, futago.GroupOrders{Revision: "1", Lease: futago.Duration(s.lease), Groups: []futago.GroupOrder{order}})
	h.workers.Go(func() { h.keepTenure(t.Context()) })
	s.until("the timer has seen the answer", func() bool { return len(h.renewed) == 0 })

	g := h.group("files")
	h.workers.Go(func() { g.run(t.Context()) })
	s.until("the start waits for the guard", waiting.Load)
	clock.Add(int64(s.lease))
	s.until("the start has ended", h.idle)
	if h.guard.mu.TryLock() {
		t.Error("the start outlasted the lease, and ended only with the guard's timeout")
	}
}
