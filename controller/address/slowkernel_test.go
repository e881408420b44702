package address

import (
	"testing"
	"time"

	"github.com/futago/futago/controller/control"
)

func TestGate_RepeatsATimedOutChange(t *testing.T) {
	const right = 10 * time.Second
	s := newSite(t)
	a := s.mustOpen("a", Options{})
	g, tries := a.gate, 0
	g.kernel.Lock()
	g.mu.Lock()
	g.now = func() control.Instant {
		if tries++; tries > 1 {
			g.patience = defaultPatience
		}
		return control.Now()
	}
	g.mu.Unlock()
	g.patience = -time.Second
	err := g.tell(control.Now().After(right))
	g.mu.Lock()
	g.now = control.Now
	g.mu.Unlock()
	g.kernel.Unlock()
	if left := s.kernelLeft(a); err != nil || left <= 0 || left > right {
		t.Errorf("the gate is open for %s: %v", left, err)
	}
}
