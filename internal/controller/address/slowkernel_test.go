package address

import (
	"testing"
	"time"

	"github.com/futago/futago/internal/host/controllerlink"
)

func TestGate_AcceptsLateAcknowledgements(t *testing.T) {
	const right = 10 * time.Second
	s := newSite(t)
	a := s.mustOpen("a", Options{})
	g := a.gate
	late := func(change func() error) error {
		g.kernel.Lock()
		defer g.kernel.Unlock()
		g.patience = -time.Second
		defer func() { g.patience = defaultPatience }()
		return change()
	}
	if err := late(func() error { return g.install(0) }); err != nil {
		t.Errorf("install: %v", err)
	}
	err := late(func() error { return g.tell(controllerlink.Now().After(right)) })
	if left := s.kernelLeft(a); err != nil || left <= 0 || left > right {
		t.Errorf("the gate is open for %s: %v", left, err)
	}
	err = late(g.empty)
	if left := s.kernelLeft(a); err != nil || left != 0 {
		t.Errorf("the closed gate is open for %s: %v", left, err)
	}
}
