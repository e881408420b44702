package agents

import (
	"errors"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/futago/futago/internal/futago"
)

// newParker is an agent whose polls may be parked.
func newParker(t *testing.T, w *world, l *List) *host {
	h := newHost(t, w, l, "hosta", "192.0.2.1")
	h.poll.Park = futago.Duration(10 * time.Minute)
	return h
}

// TestPark: an agent is there as soon as this manager leads, with a poll that is minutes old.
func TestPark(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld()
		l := w.list()
		h := newParker(t, w, l)
		hold := h.poll.Hold
		h.poll.Hold = 0
		if o, took := h.must(); took != 0 || o.Instead != futago.PollParked {
			t.Errorf("after %s: %+v", took, o)
		}
		h.poll.Hold = hold
		answer := h.later()
		time.Sleep(5 * time.Minute)
		w.order("1", "A")
		began := time.Now()
		l.Begin()
		if o, err := answer(); err != nil || time.Since(began) != 0 || !slices.Equal(numbers(o), []string{"1"}) || !slices.Equal(o.Facilities, []futago.FacilityID{"A"}) {
			t.Errorf("after %s: %+v, %v", time.Since(began), o, err)
		}
		if s := l.Status(w.enrolled)[0]; !s.Connected || s.Problem != "" {
			t.Errorf("its clock is judged by an old poll: %+v", s)
		}
		if len(w.restarts) > 0 {
			t.Errorf("runs are ended by what an old poll does not know: %v", w.restarts)
		}
		// The agent goes on here, and nothing is said when this manager leads no more, nor when it does again.
		h.must()
		answer = h.later()
		l.End()
		time.Sleep(time.Minute)
		l.Begin()
		began = time.Now()
		if o, err := answer(); err != nil || time.Since(began) != 0 || o.Instead != "" || len(o.Facilities) != 1 {
			t.Errorf("after %s: %+v, %v", time.Since(began), o, err)
		}
		h.poll.Hold = 0
		h.must()
		time.Sleep(comeBack / 2)
		h.must()
		time.Sleep(comeBack/2 + time.Second)
		l.look(t.Context())
		wantReports(t, w)
	})
}

// TestPark_Ends has polls end without orders.
func TestPark_Ends(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld()
		l := w.list()
		h := newParker(t, w, l)
		if o, took := h.must(); o.Instead != futago.PollParked || took < 7*time.Minute || took > 10*time.Minute {
			t.Errorf("after %s: %+v", took, o)
		}
		// The same process comes by another address of this manager.
		answer := h.later()
		next := h.later()
		if o, err := answer(); err != nil || o.Instead != futago.PollReplaced {
			t.Errorf("%+v, %v", o, err)
		}
		h.poll.Instance = "second"
		last := h.later()
		if o, err := next(); futago.CodeOf(err) != futago.CodeConflict {
			t.Errorf("another process: %+v, %v", o, err)
		}
		l.Close()
		if _, err := last(); futago.CodeOf(err) != futago.CodeUnavailable || errors.Is(err, ErrNotLeading) {
			t.Errorf("shut down: %v", err)
		}
		if _, err := h.ask(); futago.CodeOf(err) != futago.CodeUnavailable {
			t.Errorf("after that: %v", err)
		}
	})
}

// TestPark_Old: the agent was started anew, and its new process has come to the new leader before the old one's
// parked poll is looked at. That must not take the new one's place.
func TestPark_Old(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld()
		l := w.list()
		h := newParker(t, w, l)
		old := h.later()
		l.mu.Lock()
		l.leads = true
		l.mu.Unlock()
		h.poll.Instance = "second"
		h.must()
		l.unpark([]string{h.ID})
		if _, err := old(); futago.CodeOf(err) != futago.CodeConflict {
			t.Errorf("the old one: %v", err)
		}
		h.must()
		h.must()
		wantReports(t, w)
	})
}

// TestPark_Leaves: an agent that left while its poll was parked is not there when this manager leads.
func TestPark_Leaves(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld()
		l := w.list()
		h := newParker(t, w, l)
		h.later()
		h.leave(false)
		l.Begin()
		synctest.Wait()
		if len(l.parked) > 0 || l.Connected() > 0 {
			t.Error("it is still there")
		}
		l.End()
		h.poll.Instance = "second"
		h.later()
		l.mu.Lock()
		l.leads = true
		l.mu.Unlock()
		k := l.take(h.ID)
		h.leave(false) // just when it is taken from the parked ones
		if err := l.arrive(k.visit, k.agent, k.poll, k.from, true); err == nil || l.Connected() > 0 {
			t.Errorf("it has come: %v", err)
		}
	})
}
