package controller

import (
	"context"
	"errors"
	"log/slog"
	"sync"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/futago/futago/internal/controller/peer"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/controllerlink"
	"github.com/futago/futago/internal/test/tier"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// kernel stands in for the addresses: it answers until a moment, as the real one does.
type kernel struct {
	mu      sync.Mutex
	opening time.Duration // how long a Take listens before it asks for the deadline
	until   controllerlink.Instant
	here    bool
	err     error
	calls   []string
}

func (k *kernel) note(s string) {
	if n := len(k.calls); n == 0 || k.calls[n-1] != s {
		k.calls = append(k.calls, s)
	}
}

func (k *kernel) Take(_ context.Context, until func() controllerlink.Instant) error {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.err != nil {
		return k.err
	}
	if k.here && k.until > controllerlink.Now() {
		return nil
	}
	k.mu.Unlock()
	time.Sleep(k.opening)
	k.mu.Lock()
	k.until, k.here = until(), true
	k.note("take")
	return nil
}

func (k *kernel) Hold(until controllerlink.Instant) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.here && k.until != 0 {
		k.until = max(k.until, until)
	}
}

func (k *kernel) Silence() error {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.until = 0
	k.note("silence")
	return nil
}

func (k *kernel) Release() error {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.here {
		k.note("release")
	}
	k.until, k.here = 0, false
	return nil
}

func (k *kernel) Check() error                   { return nil }
func (k *kernel) Status() []futago.AddressStatus { return nil }

func (k *kernel) answers() bool {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.until > controllerlink.Now()
}

// stand is a reign on a kernel of its own, and what it told its manager.
type stand struct {
	*reign
	*kernel
	taken  chan controllerlink.Taken
	failed chan error
}

func newStand(t *testing.T, way func(uint64) (peer.Way, error)) *stand {
	t.Helper()
	s := &stand{kernel: &kernel{}, taken: make(chan controllerlink.Taken, 10), failed: make(chan error, 10)}
	s.reign = newReign(100*time.Millisecond, s.kernel)
	s.log = slog.New(slog.DiscardHandler)
	s.claim = func(_ context.Context, term uint64) (peer.Way, error) { return way(term) }
	s.reign.taken = func(m controllerlink.Taken) { s.taken <- m }
	s.reign.failed = func(err error) { s.failed <- err }
	ctx, stop := context.WithCancel(t.Context())
	done := make(chan struct{})
	go func() { s.run(ctx); close(done) }()
	t.Cleanup(func() {
		stop()
		<-done
		if s.answers() {
			t.Error("the address is answered for after the end")
		}
	})
	return s
}

// leads is the pulse of a manager that has just been elected in term, and was proven so
// a moment ago.
func leads(term uint64) controllerlink.Pulse {
	now := controllerlink.Now()
	return controllerlink.Pulse{Term: term, Leader: "a", Acting: true, Elected: now, Heard: now, ByPeer: now, ByThird: now}
}

func given(uint64) (peer.Way, error) { return peer.Way{Given: true}, nil }
func silent(uint64) (peer.Way, error) {
	return peer.Way{}, errors.New("no answer")
}

func eventually(t *testing.T, what string, ok func() bool) {
	t.Helper()
	for deadline := time.Now().Add(20 * time.Second); !ok(); time.Sleep(time.Millisecond) {
		if time.Now().After(deadline) {
			tier.Missedf(t, "not in time: %s", what)
		}
	}
}

// leadUntil sends pulses as a manager does. A single one would expire during a stall of the machine.
func (s *stand) leadUntil(t *testing.T, term uint64, what string, ok func() bool) {
	t.Helper()
	eventually(t, what, func() bool {
		s.pulse(t.Context(), leads(term))
		return ok()
	})
}

func TestReign_TakesWhenTheOtherHostGivesWay(t *testing.T) {
	s := newStand(t, given)
	s.leadUntil(t, 3, "it has taken", func() bool { return len(s.taken) > 0 })
	if m := <-s.taken; m.Term != 3 {
		t.Errorf("taken for term %d", m.Term)
	}
	// The manager dies: nobody is answered when died returns.
	s.died()
	if s.answers() {
		t.Error("it answers without a manager")
	}
}

func TestReign_WaitsWithoutAnAnswer(t *testing.T) {
	s := newStand(t, silent)
	p := leads(3)
	for {
		s.pulse(t.Context(), p)
		select {
		case m := <-s.taken:
			if least := p.Heard.After(100 * time.Millisecond); m.At < least {
				t.Errorf("taken %s too early", least.Sub(m.At))
			}
			return
		case <-time.After(5 * time.Millisecond):
			p.ByPeer = controllerlink.Now() // proofs come in all the time
		}
	}
}

// A claim that comes while the address is being taken wins, whatever the taking does next.
func TestReign_GivesWayWhileItTakes(t *testing.T) {
	s := newStand(t, given)
	s.opening = 50 * time.Millisecond
	s.leadUntil(t, 3, "it takes", func() bool { return s.reign.until.Load() != 0 })
	if !s.giveWay(4) {
		t.Fatal("it does not give way to a later term")
	}
	for range 200 {
		if s.answers() {
			t.Fatal("it answers after it has given way")
		}
		// The manager does not know yet that it leads no more.
		s.pulse(t.Context(), leads(3))
		time.Sleep(time.Millisecond)
	}
	if s.giveWay(3) != true {
		t.Error("an older claim is refused although nobody leads here")
	}
	s.leadUntil(t, 5, "it has taken", func() bool { return len(s.taken) > 0 })
	if m := <-s.taken; m.Term != 5 {
		t.Errorf("taken for term %d", m.Term)
	}
	if s.giveWay(4) {
		t.Error("it gives way to an older term")
	}
}

func TestReign_ForeignHolder(t *testing.T) {
	s := newStand(t, given)
	s.err = errors.New("02:77:00:00:00:99 has it")
	s.leadUntil(t, 3, "it has failed", func() bool { return len(s.failed) > 0 })
	if err := <-s.failed; !errors.Is(err, s.err) {
		t.Error(err)
	}
}
