package changes

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/futago/futago/integration/vm"
	"github.com/futago/futago/internal/host/atomicfile"
	"github.com/futago/futago/internal/test/tier"
)

func TestMain(m *testing.M) {
	vm.Main()
	os.Exit(m.Run())
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// wantNotified fails unless a source is quiet before a change, and ends a wait after it.
func wantNotified(t *testing.T, source Source, change func() error) {
	t.Helper()
	var s subscription
	defer s.close()
	must(t, source(&s))
	ready, err := unix.Poll(s.fds, 0)
	if ready > 0 {
		t.Fatal("notified before the change", err)
	}
	ended := make(chan struct{})
	go func() {
		s.wait(t.Context(), time.Hour)
		close(ended)
	}()
	must(t, change())
	select {
	case <-ended:
	case <-time.After(30 * time.Second):
		t.Fatal("not notified of the change")
	}
}

func TestFilesAndDirectories(t *testing.T) {
	dir := t.TempDir()
	file := filepath.Join(dir, "identity")
	write := func() error { return os.WriteFile(file, []byte("1"), 0o600) }
	wantNotified(t, Directory(dir), write)
	wantNotified(t, Directory(dir), func() error { return os.Mkdir(filepath.Join(dir, "guests"), 0o700) })
	wantNotified(t, File(file), write)
	wantNotified(t, File(file), func() error { return atomicfile.Write(file, []byte("2"), 0o600) })
	wantNotified(t, File(file), func() error { return os.Remove(file) })
}

func TestHost(t *testing.T) {
	tier.Lab(t)
	runtime.LockOSThread() // the thread ends with the test, and so do its namespaces
	must(t, unix.Unshare(unix.CLONE_NEWNET|unix.CLONE_NEWUTS))
	wantNotified(t, Host(), func() error { return unix.Sethostname([]byte("renamed")) })
	for _, address := range []string{"192.0.2.1/24", "2001:db8::1/64"} {
		wantNotified(t, Host(), exec.CommandContext(t.Context(), "ip", "address", "add", address, "dev", "lo").Run)
	}
}

// No namespace has a wall clock of its own, so this needs a virtual machine.
func TestClock(t *testing.T) {
	if !vm.Inside() {
		vm.Run(t, vm.Options{Run: "^TestClock$", Limit: 2 * time.Minute})
		return
	}
	for _, step := range []time.Duration{time.Hour, -2 * time.Hour} {
		wantNotified(t, Host(), func() error {
			to := unix.NsecToTimeval(time.Now().Add(step).UnixNano())
			return unix.Settimeofday(&to)
		})
	}
}

func TestAwaitLooksOnlyAfterAChange(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
	defer cancel()
	looks := 0
	never := func() bool {
		looks++
		return false
	}
	// The limit of a quiet wait may end one, and the end of ctx another.
	if Await(ctx, Directory(t.TempDir()), time.Millisecond, never) || looks > 3 {
		t.Errorf("%d looks at a directory that has not changed", looks)
	}
}

func TestAwaitPollsWithoutNotifications(t *testing.T) {
	looks := 0
	third := func() bool {
		looks++
		return looks == 3
	}
	if !Await(t.Context(), File(filepath.Join(t.TempDir(), "missing")), time.Millisecond, third) {
		t.Error("Await has ended early")
	}
}
