package host

import (
	"strings"
	"testing"

	"github.com/futago/futago"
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
