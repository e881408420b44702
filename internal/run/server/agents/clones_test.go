package agents

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/futago/futago/internal/futago"
)

func TestPoll_CloneLeavesRunsAlone(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld()
		l := w.list()
		l.Begin()
		h := newHost(t, w, l, "hosta", "192.0.2.1")
		h.must()
		clone := *h
		clone.poll.Instance, clone.poll.Hold = "clone", 0
		held := h.later()
		synctest.Wait()
		clone.must()
		_, _ = held()
		result := futago.RunResult{Run: "r:A", Facility: "A", Request: "q", End: futago.RunIndeterminate}
		for range 30 {
			time.Sleep(patience / 2)
			_, _ = h.ask()
			clone.must()
			if err := l.EndRun(t.Context(), h.Agent, result); !errors.Is(err, errCloned) || len(w.restarts) != 1 {
				t.Fatalf("the clone ends the original's runs: %v, %v", err, w.restarts)
			}
		}
		result.End = futago.RunExited
		if err := l.EndRun(t.Context(), h.Agent, result); err != nil {
			t.Errorf("the original's result: %v", err)
		}
		time.Sleep(5 * time.Minute)
		clone.must()
		if len(w.restarts) != 2 {
			t.Errorf("the runs of an original that is gone stay open: %v", w.restarts)
		}
	})
}

func TestPoll_OriginalKeepsItsOrders(t *testing.T) {
	for _, cloneFirst := range []bool{false, true} { // as after a failover
		synctest.Test(t, func(t *testing.T) {
			w := newWorld()
			l := w.list()
			l.Begin()
			h := newHost(t, w, l, "hosta", "192.0.2.1")
			h.poll.StartedAt = time.Now().Add(-time.Hour)
			clone := *h
			clone.poll.Instance, clone.poll.StartedAt = "clone", time.Now()
			if !cloneFirst {
				h.must()
			}
			clone.must()
			for range 3 {
				if o, _ := h.must(); len(o.Facilities) != 1 {
					t.Errorf("the original serves %v", o.Facilities)
				}
				if _, err := clone.ask(); futago.CodeOf(err) != futago.CodeConflict {
					t.Errorf("the clone's poll: %v", err)
				}
			}
		})
	}
}
