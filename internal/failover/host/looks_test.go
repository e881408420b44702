package host

import (
	"context"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/futago/futago/internal/failover/host/monitor"
	"github.com/futago/futago/internal/futago"
)

// scenes are monitors that find what the test says.
type scenes struct {
	mu   sync.Mutex
	last *scene
}

type scene struct {
	o    monitor.Options
	says chan futago.CheckStatus
	over chan struct{} // closed when they do not look any more
}

func (c *scenes) open(o monitor.Options) (Monitors, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.last = &scene{o, make(chan futago.CheckStatus), make(chan struct{})}
	return c.last, nil
}

func (s *scene) Run(ctx context.Context) {
	defer close(s.over)
	for {
		select {
		case <-ctx.Done():
			return
		case x := <-s.says:
			s.o.Changed(x)
		}
	}
}

// say has the monitors of the moment find something.
func (c *scenes) say(t *testing.T, name string, state futago.CheckState) {
	t.Helper()
	for end := time.After(30 * time.Second); ; {
		c.mu.Lock()
		var says chan futago.CheckStatus // nil before the first monitors look
		if c.last != nil {
			says = c.last.says
		}
		c.mu.Unlock()
		select {
		case says <- futago.CheckStatus{Name: name, State: state, Detail: "as the test says"}:
			return
		case <-time.After(10 * time.Millisecond): // these do not look any more
		case <-end:
			t.Fatal("no monitor looks")
		}
	}
}

// A monitor that fails has its target started anew, with what depends on it, as often as it
// may. Then the leader hears of it, and the group stays as it is.
func TestHost_Monitor(t *testing.T) {
	s := newSite(t)
	c, told := &scenes{}, make(chan string, 10)
	s.start(func(o *Options) {
		o.Watch = c.open
		o.Report = func(_ context.Context, _ futago.Severity, message string, _ *futago.Fact) { told <- message }
	})
	g := files(0, s.script("disk"), s.script("web", "disk"), s.script("log", "web"))
	g.Monitors = []futago.GroupMonitor{{Name: "look", Target: "web", Restarts: 1}}
	s.orders(run(1, g))
	s.phase("files", 1, futago.GroupRunning)
	before := len(s.log())
	c.say(t, "look", futago.CheckFailing)
	s.until("the target has started anew", func() bool { return len(s.log()) == before+4 })
	if diff := cmp.Diff([]string{"-log", "-web", "+web", "+log"}, s.log()[before:]); diff != "" {
		t.Errorf("order (-want +got):\n%s", diff)
	}
	s.until("it runs again", func() bool { on := s.on("files"); return on.Phase == futago.GroupRunning && on.Restarts == 1 })
	if got, want := <-told, "group files: monitor look has failed on host a, which restarts web: as the test says"; got != want {
		t.Errorf("people hear %q, want %q", got, want)
	}
	c.say(t, "look", futago.CheckFailing)
	if on := s.phase("files", 1, futago.GroupBroken); on.Monitor != "look" || on.Problem != "as the test says" {
		t.Errorf("it says %+v", on)
	}
	if got := s.log()[before+4:]; len(got) > 0 {
		t.Errorf("then it did %q", got)
	}
	c.say(t, "look", futago.CheckOK)
	s.phase("files", 1, futago.GroupRunning)
}

// What a monitor with Always finds is heard while the group does not run here.
func TestHost_Unfit(t *testing.T) {
	s := newSite(t)
	c := &scenes{}
	s.start(func(o *Options) { o.Watch = c.open })
	g := files(0, s.script("disk"))
	g.Monitors = []futago.GroupMonitor{{Name: "link", Always: true}}
	s.orders(futago.GroupOrder{Group: g, Grant: 4})
	s.until("it looks", func() bool { c.mu.Lock(); defer c.mu.Unlock(); return c.last != nil && c.last.o.Always })
	c.say(t, "link", futago.CheckFailing)
	s.until("the leader hears of it", func() bool { return s.on("files").Unfit == "link: as the test says" })
	c.say(t, "link", futago.CheckOK)
	s.until("the leader hears that it is well", func() bool { return s.on("files").Unfit == "" })
}

// A host that leaves stops its groups, says so, and goes when none is to run there.
func TestHost_Leave(t *testing.T) {
	s := newSite(t)
	h, _ := s.start(nil)
	g := files(0, s.script("disk"))
	s.orders(run(1, g))
	s.phase("files", 1, futago.GroupRunning)
	end := make(chan error, 1)
	go func() { end <- h.Leave(t.Context()) }()
	s.until("the leader hears of it", func() bool { return s.report().Leaving && s.on("files").Phase == futago.GroupStopped })
	select {
	case err := <-end:
		t.Errorf("it goes before the leader has taken the group away: %v", err)
	default:
	}
	s.orders()
	if err := <-end; err != nil || !slices.Contains(s.log(), "-disk") {
		t.Errorf("it did %q: %v", s.log(), err)
	}
}

// How often a target was started anew counts for the next process, too.
func TestHost_RestartsOfEarlierProcess(t *testing.T) {
	s := newSite(t)
	s.lease = 20 * time.Second // a group that stops meanwhile begins anew
	c := &scenes{}
	watched := func(o *Options) { o.Watch = c.open }
	_, stop := s.start(watched)
	g := files(0, s.script("disk"))
	g.Monitors = []futago.GroupMonitor{{Name: "look", Restarts: 1}}
	s.orders(run(1, g))
	s.phase("files", 1, futago.GroupRunning)
	c.say(t, "look", futago.CheckFailing)
	s.until("it runs again", func() bool {
		on := s.on("files")
		return on.Phase == futago.GroupRunning && on.Restarts == 1 && len(s.log()) == 3
	})
	stop()
	s.start(watched)
	c.say(t, "look", futago.CheckFailing)
	s.phase("files", 1, futago.GroupBroken)
}

// Monitors of a group that does not exist any more look no longer.
func TestHost_DeletedGroup(t *testing.T) {
	s := newSite(t)
	c := &scenes{}
	s.start(func(o *Options) { o.Watch = c.open })
	g := files(0, s.script("disk"))
	g.Monitors = []futago.GroupMonitor{{Name: "link", Always: true}}
	s.orders(futago.GroupOrder{Group: g, Grant: 4})
	c.say(t, "link", futago.CheckFailing)
	s.until("the leader hears of it", func() bool { return s.on("files").Unfit != "" })
	s.orders()
	select {
	case <-c.last.over:
	case <-time.After(10 * time.Second):
		t.Error("they look on")
	}
}
