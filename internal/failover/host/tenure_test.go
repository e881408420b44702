package host

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/controllerlink"
	"github.com/futago/futago/internal/test/tier"
)

// At the end of the tenure a group is stopped in order, then by force, and at last the host
// is reset, before the group's time is over.
func TestStageAt(t *testing.T) {
	const until = controllerlink.Instant(100 * time.Second)
	for _, c := range []struct {
		after, within time.Duration
		want          stage
		next          time.Duration
	}{
		{-time.Nanosecond, 10 * time.Second, serving, 0},
		{0, 10 * time.Second, stopping, 6 * time.Second},
		{5999 * time.Millisecond, 10 * time.Second, stopping, 6 * time.Second},
		{6 * time.Second, 10 * time.Second, forcing, 9 * time.Second},
		{9 * time.Second, 10 * time.Second, fencing, 0},
		{1799 * time.Millisecond, 2 * time.Second, forcing, 1800 * time.Millisecond},
		{598 * time.Second, 10 * time.Minute, forcing, 599 * time.Second},
		{599 * time.Second, 10 * time.Minute, fencing, 0},
		{time.Hour, 10 * time.Second, fencing, 0},
	} {
		got, next := stageAt(until, until.After(c.after), c.within)
		if got != c.want || got != fencing && next != until.After(c.next) {
			t.Errorf("%s after the tenure, of %s: stage %d until %s, want %d until %s", c.after, c.within, got, next.Sub(until), c.want, c.next)
		}
	}
}

// fenced is why the host would have been reset.
func (s *site) fenced() string {
	b, _ := os.ReadFile(s.path("fenced"))
	return string(b)
}

// A host that does not hear the leader stops its groups in order, and runs them again when it
// hears him again.
func TestHost_Silence(t *testing.T) {
	s := newSite(t)
	s.start(func(o *Options) {
		o.Report = func(_ context.Context, _ futago.Severity, message string, _ *futago.Fact) {
			note(s.dir, "reports", message)
		}
	})
	g := files(10*time.Second, s.script("disk"), s.service("web", "disk"))
	s.orders(run(1, g))
	s.phase("files", 1, futago.GroupRunning)
	began := time.Now()
	s.silence()
	s.require("it is stopped", func() bool { return slices.Contains(s.log(), "-disk") })
	if d := time.Since(began); d < s.lease/4 || s.pid("web") != 0 {
		t.Errorf("it stopped after %s, and its process is %d", d, s.pid("web"))
	}
	s.orders(run(1, g))
	s.until("it runs again", func() bool { return s.pid("web") != 0 })
	s.until("the restart is reported", func() bool {
		reports, _ := os.ReadFile(s.path("reports"))
		return strings.Contains(string(reports), "group files: it restarts on a. Cause: ")
	})
	if s.fenced() != "" {
		t.Errorf("the host was reset: %s", s.fenced())
	}
}

// A stop in order that hangs after the end of the tenure is forced in time.
func TestHost_SilenceForces(t *testing.T) {
	s := newSite(t)
	s.start(nil)
	r := s.service("web")
	r.Exec.Stop = "sleep 600"
	s.orders(run(1, files(5*time.Second, r)))
	s.phase("files", 1, futago.GroupRunning)
	s.silence()
	s.require("it is killed", func() bool { return s.pid("web") == 0 })
	time.Sleep(100 * time.Millisecond) // a reset would be too early by now
	if s.fenced() != "" {
		t.Errorf("the host was reset: %s", s.fenced())
	}
}

// unkillable is a process that no signal ends, as one that waits for a sick disk: its
// group cannot be stopped.
func (s *site) unkillable() futago.GroupResource {
	return futago.GroupResource{Name: "disk", Mount: &futago.GroupMount{Device: "futago-test", Type: "tmpfs", Path: s.path("mnt")}}
}

// hinder keeps that mount busy. The host must run in this process, the only one that it never kills.
func (s *site) hinder() {
	s.t.Helper()
	dir, err := os.Open(s.path("mnt"))
	if err != nil {
		s.t.Fatal(err)
	}
	s.t.Cleanup(func() {
		if err := dir.Close(); err != nil {
			s.t.Error(err)
		}
	})
}

func needRoot(t *testing.T) {
	t.Helper()
	tier.Lab(t)
	if os.Geteuid() != 0 {
		t.Skip("only root may mount")
	}
}

// A host that cannot stop a group after the end of its tenure is reset before the time is
// over, and never says that the group is stopped.
func TestHost_Fence(t *testing.T) {
	needRoot(t)
	s := newSite(t)
	h, _ := s.start(nil)
	s.orders(run(1, files(3*time.Second, s.unkillable())))
	s.phase("files", 1, futago.GroupRunning)
	s.hinder()
	s.silence()
	s.require("the host is reset", func() bool { return s.fenced() != "" })
	if h.mu.Lock(); h.now() > h.tenure.Until().After(3*time.Second) {
		t.Error("that is too late")
	}
	h.mu.Unlock()
	if !strings.Contains(s.fenced(), "unreachable") || !strings.Contains(s.fenced(), "true") {
		t.Errorf("the reason is %q", s.fenced())
	}
	s.orders(futago.GroupOrder{Group: files(0), Grant: 1})
	s.until("the leader is heard", func() bool { return s.report().Seen == "2" })
	if p := s.on("files").Phase; p != futago.GroupStopping {
		t.Errorf("it is %s", p)
	}
}

// A group that the leader takes away and that cannot be stopped has the host reset, too.
func TestHost_FenceOrdered(t *testing.T) {
	needRoot(t)
	s := newSite(t)
	s.start(nil)
	s.orders(run(1, files(2*time.Second, s.unkillable())))
	s.phase("files", 1, futago.GroupRunning)
	s.hinder()
	s.orders()
	s.require("the host is reset", func() bool { return s.fenced() != "" })
	if on := s.on("files"); on.Phase != futago.GroupStopping || !strings.Contains(on.Problem, "unmounted") {
		t.Errorf("it is %+v", on)
	}
}

// The time to stop is that of the grant, whatever the definition says later.
func TestHost_Within(t *testing.T) {
	s := newSite(t)
	h, _ := s.start(nil)
	o := run(1, files(10*time.Second, s.script("disk")))
	o.Within = futago.Duration(4 * time.Second)
	s.orders(o)
	s.phase("files", 1, futago.GroupRunning)
	if got := h.group("files").limit(); got != 4*time.Second {
		t.Errorf("it is %s", got)
	}
	o.Within, o.Group.StopWithin = 0, futago.Duration(time.Minute)
	s.orders(o)
	s.until("the order is there", func() bool { return s.report().Seen == "2" })
	if got := h.group("files").limit(); got != 4*time.Second {
		t.Errorf("it is %s", got)
	}
}

// A process that was killed and is started anew goes on with what runs.
func TestHost_Killed(t *testing.T) {
	s := newSite(t)
	cmd := s.spawn()
	g := files(10*time.Second, s.script("disk"), s.service("web", "disk"))
	s.orders(run(1, g))
	s.phase("files", 1, futago.GroupRunning)
	pid, first := s.pid("web"), s.report().Instance
	if err := cmd.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	_ = cmd.Wait()
	s.start(nil)
	s.until("another process reports it", func() bool { return s.report().Instance != first && s.on("files").Phase == futago.GroupRunning })
	if got := s.pid("web"); got != pid || pid == 0 {
		t.Errorf("the service was process %d and is %d", pid, got)
	}
	if got := fmt.Sprint(s.log()); got != "[+disk]" {
		t.Errorf("the scripts did %s", got)
	}
	s.orders()
	s.phase("files", 1, futago.GroupStopped)
	if s.pid("web") != 0 || !slices.Contains(s.log(), "-disk") {
		t.Error("the new process does not stop what the old one has started")
	}
}

// When the process is dead or frozen and the tenure ends, the guard stops the groups in order.
func TestGuard(t *testing.T) {
	for name, signal := range map[string]syscall.Signal{"killed": syscall.SIGKILL, "frozen": syscall.SIGSTOP} {
		t.Run(name, func(t *testing.T) {
			s := newSite(t)
			cmd := s.spawn()
			s.orders(run(1, files(10*time.Second, s.script("disk"), s.service("web", "disk"))))
			s.phase("files", 1, futago.GroupRunning)
			if err := cmd.Process.Signal(signal); err != nil {
				t.Fatal(err)
			}
			s.require("the groups are stopped", func() bool { return s.pid("web") == 0 && slices.Contains(s.log(), "-disk") })
			s.until("the guard has gone", func() bool { return !locked(s.path("run"), guardName) })
			if s.fenced() != "" {
				t.Errorf("the host was reset: %s", s.fenced())
			}
		})
	}
}

// After another start of the host nothing runs, whatever the journal says.
func TestHost_Reboot(t *testing.T) {
	s := newSite(t)
	cmd := s.spawn()
	s.orders(run(1, files(0, s.script("disk"))))
	s.phase("files", 1, futago.GroupRunning)
	if err := cmd.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	_ = cmd.Wait()
	j := journal{dir: s.path("run")}
	var c contents
	if err := load(s.path("run/"+groupsName), &c); err != nil || len(c.Groups) != 1 {
		t.Fatalf("the journal has %d groups: %v", len(c.Groups), err)
	}
	c.Boot.Started = "1-earlier"
	if err := j.write(groupsName, func() any { return c }); err != nil {
		t.Fatal(err)
	}
	s.silence()
	h, _ := s.start(nil)
	if !h.idle() {
		t.Error("it takes something up")
	}
}
