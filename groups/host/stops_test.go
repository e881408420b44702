package host

import (
	"os"
	"testing"
	"time"

	"github.com/futago/futago"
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
