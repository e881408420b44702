package host

import (
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/failover/host/monitor"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource/yamljson"
)

func TestHost_RetriesAStart(t *testing.T) {
	s := newSite(t)
	s.start(nil)
	web := s.script("web")
	web.Exec.Start, web.StartRetries = web.Exec.Start+"; false", 1
	s.orders(run(1, files(0, web)))
	on := s.phase("files", 1, futago.GroupBroken)
	if starts := strings.Count(strings.Join(s.log(), " "), "+web"); starts != 2 || !strings.HasPrefix(on.Problem, "web: ") {
		t.Errorf("%d starts, and the problem %q", starts, on.Problem)
	}
}

func TestHost_PausesAFailedMonitor(t *testing.T) {
	s, c := newSite(t), &scenes{}
	s.start(func(o *Options) { o.Watch = c.open })
	paused := files(0, s.script("web"))
	watched := paused
	watched.Monitors = []futago.GroupMonitor{{Name: "m"}}
	for range 2 {
		s.orders(run(1, watched))
		c.say(t, "m", futago.CheckFailing)
		s.phase("files", 1, futago.GroupBroken)
		s.orders(run(1, paused))
		s.until("it runs without the monitor", func() bool { on := s.on("files"); return on.Phase == futago.GroupRunning && on.Monitors == nil })
	}
	if got := s.log(); len(got) != 1 {
		t.Errorf("the resource was restarted: %q", got)
	}
}

func TestHost_StaysBrokenWhileAnotherMonitorFails(t *testing.T) {
	s, c := newSite(t), &scenes{}
	s.lease *= 30
	s.start(func(o *Options) { o.Watch = c.open })
	g := files(0, s.script("web"))
	g.Monitors = []futago.GroupMonitor{{Name: "m"}, {Name: "n"}}
	s.orders(run(1, g))
	c.say(t, "m", futago.CheckFailing)
	s.phase("files", 1, futago.GroupBroken)
	c.say(t, "n", futago.CheckFailing)
	s.until("both are reported", func() bool { return len(s.on("files").Monitors) == 2 })
	c.say(t, "m", futago.CheckOK)
	s.until("the other monitor breaks it", func() bool { return s.on("files").Monitor == "n" })
}

func TestHost_ReportsAToleratedFailure(t *testing.T) {
	s := newSite(t)
	s.start(func(o *Options) { o.Watch = func(o monitor.Options) (Monitors, error) { return monitor.New(o) } })
	g := files(0, s.script("web"))
	g.Resources[0].Exec.Start = "touch " + s.path("once")
	var err error
	if g.Monitors, err = yamljson.Read[futago.GroupMonitor]([]byte("{name: m, interval: 200ms, timeout: 30s, retries: 1000, command: {command: rm " + s.path("once") + "}}")); err != nil {
		t.Fatal(err)
	}
	s.orders(run(1, g))
	s.until("the healthy monitor has a failed check", func() bool {
		m := s.on("files").Monitors
		return len(m) == 1 && m[0].State == futago.CheckOK && m[0].Detail != ""
	})
}

func TestHost_LeaseReturnsWhileBrokenGroupStops(t *testing.T) {
	s, c := newSite(t), &scenes{}
	s.start(func(o *Options) { o.Watch = c.open })
	slow := s.script("app")
	slow.Exec.Stop += "; until test -e " + s.path("proceed") + "; do sleep 0.02; done"
	g := files(time.Minute, slow)
	g.Monitors = []futago.GroupMonitor{{Name: "check"}}
	s.orders(run(1, g))
	s.phase("files", 1, futago.GroupRunning)
	c.say(t, "check", futago.CheckFailing)
	s.phase("files", 1, futago.GroupBroken)
	s.silence()
	s.until("the stop has begun", func() bool { return len(s.log()) == 2 })
	s.orders(run(1, g))
	s.until("the lease is back", func() bool { return s.report().Seen == "2" })
	note(s.dir, "proceed", "")
	s.phase("files", 1, futago.GroupRunning)
}
