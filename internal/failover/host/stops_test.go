package host

import (
	"os"
	"strconv"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
)

func TestHost_ReportsAStopAfterAReboot(t *testing.T) {
	s := newSite(t)
	durable := func(o *Options) { o.MirrorDir = s.path("notes") }
	stored := func() (since map[string]time.Time) {
		if err := load(s.path("notes/stopped-groups"), &since); err != nil {
			t.Fatal(err)
		}
		return since
	}
	_, stop := s.start(durable)
	g, at := files(0, s.script("web")), time.Now()
	s.orders(futago.GroupOrder{Group: g, Grant: 1, Stopped: at})
	s.until("the stop is stored", func() bool { return len(stored()) == 1 })
	stop()
	s.silence()
	if err := os.RemoveAll(s.path("run")); err != nil {
		t.Fatal(err)
	}

	h, _ := s.start(durable)
	s.until("the report has the stop", func() bool {
		r, _ := h.report()
		return r.Stops[g.Name].Equal(at)
	})
	s.orders(run(2, g))
	s.until("a start ends the stop", func() bool { return len(stored()) == 0 })
}

func TestStops_OutlastARemoval(t *testing.T) {
	s := stops{changed: make(chan struct{}, 1)}
	for i := range maxRemovedStops + 1 {
		s.ordered([]futago.GroupOrder{{Group: futago.Group{Name: strconv.Itoa(i)}, Stopped: time.Unix(int64(i), 0)}})
		s.ordered(nil)
	}
	if len(s.current()) != maxRemovedStops || !s.current()["0"].IsZero() {
		t.Errorf("got %v, want all but the oldest stop", s.current())
	}
	s.ordered([]futago.GroupOrder{{Group: futago.Group{Name: "1"}}})
	if !s.current()["1"].IsZero() {
		t.Error("a new group inherits the stop of a removed one")
	}
}
