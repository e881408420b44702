package agents

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/futago/futago/internal/futago"
)

func TestLook(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld()
		l := w.list()
		a, b, never := newHost(t, w, l, "hosta", "192.0.2.1"), newHost(t, w, l, "hostb", "192.0.2.2"), newHost(t, w, l, "hostc", "192.0.2.3")
		a.poll.Hold, b.poll.Hold, never.poll.Hold = 0, 0, 0
		time.Sleep(time.Second)
		l.Begin()
		a.must()
		b.must()
		// Its next poll may come 30 s later. After two of them and 10 s it is missed.
		time.Sleep(65 * time.Second)
		b.must()
		time.Sleep(5 * time.Second)
		l.look(t.Context())
		wantReports(t, w)
		time.Sleep(time.Second)
		l.look(t.Context())
		wantReports(t, w, "agents stopped polling: hosta", "have not connected since this manager became leader (00:00:01): hostc")
		st := l.Status(w.enrolled)
		if st[0].Connected || len(st[0].Serves) != 0 || !st[1].Connected || st[2].Connected || !st[2].Since.IsZero() {
			t.Errorf("%+v", st)
		}
		want(t, st[0].Problem, "stopped polling")
		want(t, st[2].Problem, "has not connected since this manager became leader (2000-01-01 00:00:01 UTC)")
		l.look(t.Context())
		wantReports(t, w) // each of them once
		a.must()
		never.must()
		l.look(t.Context())
		wantReports(t, w, "agents reconnected: hosta")
		// One that was removed is not missed.
		w.mu.Lock()
		w.enrolled = slices.DeleteFunc(w.enrolled, func(x futago.Agent) bool { return x.ID == a.ID })
		w.mu.Unlock()
		time.Sleep(71 * time.Second)
		l.look(t.Context())
		wantReports(t, w, "agents stopped polling: hostb, hostc")
		if l.Connected() != 0 || l.all[a.ID] != nil {
			t.Error("a removed agent is still known")
		}
	})
}

// TestLook_Many: a cable that is cut is one event.
func TestLook_Many(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld()
		l := w.list()
		l.Begin()
		for i := range 100 {
			newHost(t, w, l, fmt.Sprintf("host%02d", i), "192.0.2.1").must()
		}
		time.Sleep(2 * time.Minute)
		l.look(t.Context())
		wantReports(t, w, "host00, host01, host02, host03, host04 and 95 more")
	})
}

// TestFindDoubles moves an address to and fro, which is in order, and then lets two hosts
// have it at once.
func TestFindDoubles(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld()
		l := w.list()
		l.Begin()
		a, b := newHost(t, w, l, "hosta", "192.0.2.1", "192.0.2.9"), newHost(t, w, l, "hostb", "192.0.2.2")
		step := func(h *host) futago.AgentOrders {
			h.t.Helper()
			h.poll.Hold = 0
			o, _ := h.must()
			time.Sleep(time.Second)
			return o
		}
		step(a)
		step(b)
		b.move("192.0.2.2", "192.0.2.9")
		if o := step(b); !slices.Equal(o.Facilities, []futago.FacilityID{"B", "X"}) {
			t.Errorf("b serves %v", o.Facilities)
		}
		a.move("192.0.2.1")
		if o := step(a); !slices.Equal(o.Facilities, []futago.FacilityID{"A"}) {
			t.Errorf("a serves %v", o.Facilities)
		}
		wantReports(t, w)
		a.move("192.0.2.1", "192.0.2.9")
		for range 3 {
			step(a)
			step(b)
		}
		got := w.told()
		if len(got) != 1 || !strings.Contains(got[0], "both serve node X") || !strings.Contains(got[0], "hosta") || !strings.Contains(got[0], "hostb") {
			t.Errorf("reports %q", got)
		}
		want(t, l.Status(w.enrolled)[0].Problem, "agent hostb serves X, too")
		a.move("192.0.2.1")
		step(a)
		if p := l.Status(w.enrolled)[0].Problem; p != "" {
			t.Errorf("a problem is left: %s", p)
		}
	})
}

func TestStatus_Clock(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld()
		l := w.list()
		l.Begin()
		h := newHost(t, w, l, "hosta", "192.0.2.1")
		h.poll.Now = time.Now().Add(-3 * time.Minute)
		if _, err := h.begin()(); err != nil {
			t.Fatal(err)
		}
		st := l.Status(w.enrolled)[0]
		if st.ClockOffset.D() != -3*time.Minute || st.Version != "1.2.3" || st.Address != h.from || !slices.Equal(st.Serves, []futago.FacilityID{"A"}) {
			t.Errorf("%+v", st)
		}
		want(t, st.Problem, "its clock is wrong by -3m0s")
	})
}

// TestLeave: an agent that leaves while it waits is missed in time, with the reason, and nothing is handed to it that it
// cannot have.
func TestLeave(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld()
		l := w.list()
		l.Begin()
		a, b := newHost(t, w, l, "hosta", "192.0.2.1"), newHost(t, w, l, "hostb", "192.0.2.2")
		a.poll.Hold, b.poll.Hold = futago.Duration(10*time.Minute), futago.Duration(10*time.Minute)
		a.must()
		b.must()
		l.all[a.ID].mixed, l.all[b.ID].mixed = true, true
		a.later()
		b.later()
		time.Sleep(2 * time.Minute)
		l.look(t.Context())
		wantReports(t, w)
		a.leave(true) // its host was silent for a minute
		b.leave(false)
		w.order("1", "A")
		w.order("2", "B")
		l.News("A", "B")
		synctest.Wait()
		time.Sleep(11 * time.Second)
		l.look(t.Context())
		wantReports(t, w, "agents stopped polling: hosta;")
		time.Sleep(30 * time.Second)
		l.look(t.Context())
		wantReports(t, w, "agents stopped polling: hostb;")
		st := l.Status(w.enrolled)
		want(t, st[0].Problem, "stopped polling: its host does not answer")
		want(t, st[1].Problem, "stopped polling: its connection was closed")
		if o, took := a.must(); took != 0 || !slices.Equal(numbers(o), []string{"1"}) {
			t.Errorf("after %s: %+v", took, o)
		}
	})
}

// TestLeave_Told: what an agent was told when it left is told again at once.
func TestLeave_Told(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld()
		l := w.list()
		l.Begin()
		h := newHost(t, w, l, "hosta", "192.0.2.1")
		h.must()
		w.order("1", "A")
		h.must() // the answer goes nowhere
		h.leave(false)
		if o, took := h.must(); took != 0 || !slices.Equal(numbers(o), []string{"1"}) {
			t.Errorf("after %s: %+v", took, o)
		}
		old := h.leave
		answer := h.later()
		old(true) // late word of an earlier poll
		w.order("2", "A")
		l.News("A")
		if o, err := answer(); err != nil || !slices.Equal(numbers(o), []string{"1", "2"}) {
			t.Errorf("%+v, %v", o, err)
		}
	})
}

// TestTellWays: agents whose polls are held for long hear soon where the managers are now.
func TestTellWays(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld()
		w.ways = []string{"a:7700"}
		l := w.list()
		l.Begin()
		h := newHost(t, w, l, "hosta", "192.0.2.1")
		if o, _ := h.must(); !slices.Equal(o.Managers, w.ways) || o.Spread.D() != returnCost {
			t.Errorf("%+v", o)
		}
		answer := h.later()
		l.look(t.Context())
		synctest.Wait()
		if l.all[h.ID].here == nil {
			t.Fatal("answered without news")
		}
		w.mu.Lock()
		w.ways = []string{"a:7700", "b:7700"}
		w.mu.Unlock()
		l.look(t.Context())
		if o, err := answer(); err != nil || len(o.Managers) != 2 {
			t.Errorf("%+v, %v", o, err)
		}
		w.mu.Lock()
		w.ways = []string{"a:7700", "c:7700"}
		w.mu.Unlock()
		if o, _ := h.must(); !slices.Equal(o.Managers, w.ways) {
			t.Errorf("a poll before the next sweep is told %q", o.Managers)
		}
	})
}
