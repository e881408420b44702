package host

import (
	"context"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/futago/futago/internal/futago"
)

// Resources start after what they depend on and stop before it, and the leader hears of it.
func TestHost_Order(t *testing.T) {
	s := newSite(t)
	s.start(nil)
	g := files(0, s.script("web", "disk", "address"), s.script("disk"), s.script("address", "disk"), s.script("log", "web"))
	s.orders(run(1, g))
	on := s.phase("files", 1, futago.GroupRunning)
	if len(on.Resources) != 4 || on.Resources[0].Phase != futago.GroupRunning {
		t.Errorf("resources are %+v", on.Resources)
	}
	s.orders(futago.GroupOrder{Group: g, Grant: 1})
	s.phase("files", 1, futago.GroupStopped)
	want := []string{"+disk", "+address", "+web", "+log", "-log", "-web", "-address", "-disk"}
	if diff := cmp.Diff(want, s.log()); diff != "" {
		t.Errorf("order (-want +got):\n%s", diff)
	}
}

// Groups do not wait for each other, nor do resources that have nothing to do with each other.
func TestHost_Parallel(t *testing.T) {
	s := newSite(t)
	s.start(nil)
	meet := func(name, other string) futago.GroupResource { // each waits for the other one
		return futago.GroupResource{Name: name, Exec: &futago.GroupExec{
			Start: "touch " + s.path(name) + "; until [ -e " + s.path(other) + " ]; do sleep 0.01; done", Log: s.path("output"),
		}}
	}
	a, b := files(0, meet("a1", "a2"), meet("a2", "b1")), files(0, meet("b1", "a1"))
	b.Name = "other"
	s.orders(run(1, a), run(1, b))
	s.phase("files", 1, futago.GroupRunning)
	s.phase("other", 1, futago.GroupRunning)
}

// A changed definition restarts what has changed and what depends on it.
func TestHost_Change(t *testing.T) {
	s := newSite(t)
	s.start(nil)
	g := files(0, s.script("disk"), s.script("web", "disk"), s.script("log", "web"), s.script("old"))
	s.orders(run(1, g))
	s.phase("files", 1, futago.GroupRunning)
	before := len(s.log())
	g.Resources = slices.Clone(g.Resources)
	web := *g.Resources[1].Exec
	web.Start += " #"
	g.Resources[1].Exec = &web
	g.Resources[3] = s.script("new")
	g.Revision++
	s.orders(run(1, g))
	s.until("the new one has started", func() bool { return slices.Contains(s.log(), "+new") && len(s.log()) == before+6 })
	s.phase("files", 1, futago.GroupRunning)
	got := s.log()[before:]
	if slices.Contains(got, "-disk") || slices.Index(got, "-log") > slices.Index(got, "-web") || slices.Index(got, "+log") < slices.Index(got, "+web") || !slices.Contains(got, "-old") {
		t.Errorf("it did %q", got)
	}
}

// A start that fails stops what has begun. The leader hears why, and the host does no more by
// itself.
func TestHost_Broken(t *testing.T) {
	s := newSite(t)
	s.start(nil)
	bad := s.script("bad", "disk")
	bad.Exec.Start = "echo +bad >>" + s.path("log") + "; exit 7"
	g := files(0, s.script("disk"), bad, s.script("web", "bad"))
	s.orders(run(3, g))
	on := s.phase("files", 3, futago.GroupBroken)
	if !strings.Contains(on.Problem, "bad") || !strings.Contains(on.Problem, "status 7") || on.Monitor != "" {
		t.Errorf("it says %+v", on)
	}
	if diff := cmp.Diff([]string{"+disk", "+bad", "-bad", "-disk"}, s.log()); diff != "" {
		t.Errorf("order (-want +got):\n%s", diff)
	}
	// Another grant is another try.
	g.Resources = g.Resources[:1]
	s.orders(run(4, g))
	s.phase("files", 4, futago.GroupRunning)
}

// A start is broken off when the group is not wanted any more.
func TestHost_BreakOff(t *testing.T) {
	s := newSite(t)
	s.start(nil)
	slow := s.script("slow")
	slow.Exec.Start = "touch " + s.path("begun") + "; sleep 600"
	s.orders(run(1, files(0, slow)))
	s.until("it has begun", func() bool { _, err := os.Stat(s.path("begun")); return err == nil })
	s.orders()
	s.phase("files", 1, futago.GroupStopped)
}

// A stop that hangs is forced after its time, with all that was started, and only then the
// leader hears that the group is stopped.
func TestHost_ForcedStop(t *testing.T) {
	s := newSite(t)
	told := make(chan string, 10)
	s.start(func(o *Options) {
		o.Report = func(_ context.Context, _ futago.Severity, message string, _ *futago.Fact) { told <- message }
	})
	r := s.service("stubborn")
	r.Exec.Start = "trap '' TERM; (setsid sh -c 'trap \"\" TERM; echo $$ >" + s.path("child") + "; while :; do sleep 0.1; done' &) ; echo $$ >" + s.path("stubborn") + "; while :; do sleep 0.1; done"
	r.StopTimeout = futago.Duration(time.Second)
	s.orders(run(1, files(0, r)))
	s.phase("files", 1, futago.GroupRunning)
	s.until("both run", func() bool { return s.pid("stubborn") != 0 && s.pid("child") != 0 })
	s.orders()
	s.phase("files", 1, futago.GroupStopped)
	if s.pid("stubborn") != 0 || s.pid("child") != 0 {
		t.Error("something of it is left")
	}
	if got, want := <-told, "group files: resource stubborn does not stop on host a, which stops it by force: "; !strings.HasPrefix(got, want) {
		t.Errorf("people hear %q, want %q", got, want)
	}
}

// The final action is done once, after the last group has stopped and when the leader has
// noted it.
func TestHost_Final(t *testing.T) {
	s := newSite(t)
	s.start(nil)
	s.orders(run(1, files(0, s.script("disk"))))
	s.phase("files", 1, futago.GroupRunning)
	s.give(futago.GroupOrders{Final: futago.FinalReboot, Step: 5})
	s.until("the leader knows that it is about to be done", func() bool { return s.report().Done == 5 })
	if s.phase("files", 1, futago.GroupStopped); slices.Index(s.log(), "-disk") < 0 {
		t.Error("the group has not stopped before")
	}
	if _, err := os.Stat(s.path("power")); err == nil {
		t.Error("it is done before the leader has noted it")
	}
	s.orders()
	done := func() string { b, _ := os.ReadFile(s.path("power")); return string(b) }
	s.until("it is done", func() bool { return done() != "" })
	s.orders()
	s.until("the leader has answered again", func() bool { return s.report().Seen == "4" })
	if done() != "reboot\n" {
		t.Errorf("it did %q", done())
	}
}
