package host

import (
	"context"
	"errors"
	"io"
	"os"
	"os/exec"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/futago/futago/internal/controller/notify"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/controllerlink"
)

// A run directory without room lets what runs go on, and the guard do its work.
func TestHost_FullDisk(t *testing.T) {
	needRoot(t)
	s := newSite(t)
	s.lease = 5 * time.Second
	if err := os.Mkdir(s.path("run"), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := unix.Mount("futago-test", s.path("run"), "tmpfs", 0, "size=128k"); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := unix.Unmount(s.path("run"), unix.MNT_DETACH); err != nil {
			t.Error(err)
		}
	})
	cmd := s.spawn()
	s.orders(run(1, files(10*time.Second, s.service("web"))))
	s.phase("files", 1, futago.GroupRunning)
	f, err := os.Create(s.path("run/full"))
	if err != nil {
		t.Fatal(err)
	}
	for err == nil {
		_, err = f.Write(make([]byte, 512))
	}
	if cerr := f.Close(); !errors.Is(err, unix.ENOSPC) || cerr != nil {
		t.Fatal(err, cerr)
	}
	pid := s.pid("web")
	for end := time.Now().Add(s.lease * 3 / 2); time.Now().Before(end); time.Sleep(10 * time.Millisecond) {
		if got := s.pid("web"); got != pid {
			t.Fatalf("it was process %d and is %d, though the leader answers", pid, got)
		}
	}
	if err := cmd.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	s.require("the guard stops it", func() bool { return s.pid("web") == 0 })
	s.until("the guard has gone", func() bool { return !locked(s.path("run"), guardName) })
	if s.fenced() != "" {
		t.Errorf("the host was reset: %s", s.fenced())
	}
}

// A guard that does not begin, for a sick disk, does not keep the host from the leader.
func TestHost_GuardHangs(t *testing.T) {
	s := newSite(t)
	s.lease = 5 * time.Second
	if err := os.Mkdir(s.path("run"), 0o755); err != nil {
		t.Fatal(err)
	}
	guard, err := take(s.path("run"), guardName)
	if err != nil {
		t.Fatal(err)
	}
	s.start(func(o *Options) {
		o.Guard = func() *exec.Cmd { return exec.CommandContext(t.Context(), "sleep", "600") }
	})
	s.orders(run(1, files(10*time.Second, s.service("web"))))
	s.phase("files", 1, futago.GroupRunning)
	pid := s.pid("web")
	if err := guard.Close(); err != nil { // it has ended
		t.Fatal(err)
	}
	for end := time.Now().Add(s.lease * 3 / 2); time.Now().Before(end); time.Sleep(10 * time.Millisecond) {
		if got := s.pid("web"); got != pid {
			t.Fatalf("it was process %d and is %d, though the leader answers", pid, got)
		}
	}
}

// When nobody can know any more what to stop, the guard resets the host in time.
func TestGuard_Journal(t *testing.T) {
	s := newSite(t)
	cmd := s.spawn()
	s.orders(run(1, files(2*time.Second, s.service("web"))))
	s.phase("files", 1, futago.GroupRunning)
	if err := cmd.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	_ = cmd.Wait()
	if err := os.WriteFile(s.path("run/"+groupsName), []byte("damaged"), 0o600); err != nil {
		t.Fatal(err)
	}
	s.require("the host is reset", func() bool { return s.fenced() != "" })
	if err := syscall.Kill(s.pid("web"), syscall.SIGKILL); err != nil {
		t.Error(err)
	}
	if err := os.RemoveAll(s.path("run/" + groupsName)); err != nil {
		t.Fatal(err)
	}
	s.until("the guard has gone", func() bool { return !locked(s.path("run"), guardName) })
}

// A reset that the kernel refuses is tried again.
func TestHost_ResetFails(t *testing.T) {
	h := newSite(t).still(-time.Minute)
	tries := 0
	h.o.Fence = func(string, time.Duration) error { tries++; return io.ErrClosedPipe }
	g := h.add("files")
	g.members = []*member{{def: futago.GroupResource{Name: "web"}, on: futago.ResourceOnHost{Phase: futago.GroupRunning}}}
	for range 3 {
		h.judge()
	}
	if tries != 3 {
		t.Errorf("%d tries", tries)
	}
	h.o.Fence = func(string, time.Duration) error { tries++; return nil }
	for range 3 {
		h.judge()
	}
	if tries != 4 {
		t.Errorf("%d tries", tries)
	}
}

// Timers do not count a suspended host's sleep, but its time is over when it wakes up.
func TestHost_Slept(t *testing.T) {
	s := newSite(t)
	s.lease = 10 * time.Minute
	var asleep atomic.Int64
	h, _ := s.start(func(o *Options) {
		o.Now, o.Slept = controllerlink.Now, func() time.Duration { return time.Duration(asleep.Load()) }
	})
	s.orders(run(1, files(time.Minute, s.service("web"))))
	s.phase("files", 1, futago.GroupRunning)
	s.silence()
	asleep.Store(int64(s.lease + time.Second))
	s.require("it is stopped", func() bool { return s.pid("web") == 0 && h.idle() })
}

// A service that is stopped while it waits for the guard has not failed.
func TestServe_StoppedBeforeItBegins(t *testing.T) {
	s := newSite(t)
	o := options(s.dir)
	lock, err := take(o.Dir, lockName)
	if err != nil {
		t.Fatal(err)
	}
	defer lock.Close()
	ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
	defer cancel()
	if err := Serve(ctx, o, notify.Notifier{}); err != nil {
		t.Error(err)
	}
}
