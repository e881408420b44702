package host

import (
	"os/exec"
	"sync/atomic"
	"testing"
	"time"

	"github.com/futago/futago"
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
