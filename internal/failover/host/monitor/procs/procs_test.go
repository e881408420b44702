package procs

import (
	"bufio"
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"go.uber.org/goleak"
	"golang.org/x/sys/unix"

	"github.com/futago/futago/internal/test/tier"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// patience is for a busy machine.
const patience = 30 * time.Second

func use(t *testing.T, h *Host) {
	t.Helper()
	tier.Lab(t)
	release, err := h.Use()
	t.Cleanup(func() {
		release()
		if h.done != nil {
			<-h.done
		}
	})
	if err != nil {
		tier.Lacks(t, "the kernel's process events: %v", err)
	}
}

// orphan starts a program that is not this process's child, and says its number.
func orphan(t *testing.T, line string) (pid int) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "/bin/sh", "-c", "("+line+") >/dev/null 2>&1 & echo $!")
	out, err := cmd.Output()
	if err == nil {
		pid, err = strconv.Atoi(strings.TrimSpace(string(out)))
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = unix.Kill(pid, unix.SIGKILL) })
	return pid
}

func wait(t *testing.T, c <-chan struct{}, what string) {
	t.Helper()
	select {
	case <-c:
	case <-time.After(patience):
		tier.Missedf(t, "nobody hears that %s", what)
	}
}

func TestFollow(t *testing.T) {
	var h Host
	use(t, &h)
	for _, tc := range []struct {
		line, says string
		kill       unix.Signal
	}{
		{"read x </proc/self/fd/9 9<>/dev/null; exec sleep 60", "killed by SIGKILL", unix.SIGKILL},
		{"exec sleep 60", "killed by SIGTERM", unix.SIGTERM},
		{"trap 'exit 3' USR1; while :; do sleep 0.01; done", "exit status 3", unix.SIGUSR1},
	} {
		pid := orphan(t, tc.line)
		ended := make(chan struct{})
		p, err := h.Follow(pid, func() { close(ended) })
		if err != nil {
			t.Fatal(err)
		}
		second, err := h.Follow(pid, func() {}) // each hears how it ended
		if err != nil {
			t.Fatal(err)
		}
		time.Sleep(50 * time.Millisecond) // the shell sets its trap
		if p.Ended() {
			t.Fatal("it has ended by itself")
		}
		if err := unix.Kill(pid, tc.kill); err != nil {
			t.Fatal(err)
		}
		wait(t, ended, "it has ended")
		for _, p := range []*Process{p, second} {
			if got := p.End().String(); got != tc.says {
				t.Errorf("%q: it says %q, want %q", tc.line, got, tc.says)
			}
			p.Close()
			p.Close()
		}
		if _, err := h.Follow(pid, func() {}); !errors.Is(err, os.ErrProcessDone) {
			t.Errorf("followed after its end: %v", err)
		}
	}
	if len(h.exits) != 0 {
		t.Errorf("%d ends are still waited for", len(h.exits))
	}
}

// crowd runs so many short-lived processes.
func crowd(t *testing.T, n int) {
	t.Helper()
	var all sync.WaitGroup
	for range 4 {
		all.Go(func() {
			cmd := exec.CommandContext(t.Context(), "/bin/sh", "-c", "i=0; while [ $i -lt "+strconv.Itoa(n/4)+" ]; do /bin/true; i=$((i+1)); done")
			if err := cmd.Run(); err != nil {
				t.Error(err)
			}
		})
	}
	all.Wait()
}

// Each end among thousands is heard of, with its status.
func TestFollow_AmongThousands(t *testing.T) {
	var h Host
	use(t, &h)
	var others sync.WaitGroup
	others.Go(func() { crowd(t, 3000) })
	defer others.Wait()
	for i := range 100 {
		cmd := exec.CommandContext(t.Context(), "/bin/sh", "-c", "read x; exit "+strconv.Itoa(i))
		in, err := cmd.StdinPipe()
		if err == nil {
			err = cmd.Start()
		}
		if err != nil {
			t.Fatal(err)
		}
		ended := make(chan struct{})
		p, err := h.Follow(cmd.Process.Pid, func() { close(ended) })
		if err != nil {
			t.Fatal(err)
		}
		_ = in.Close()
		_ = cmd.Wait() // its status is what this is about
		wait(t, ended, "it has ended")
		if got, want := p.End().String(), "exit status "+strconv.Itoa(i); got != want {
			t.Errorf("it says %q, want %q", got, want)
		}
		p.Close()
	}
}

// named makes a program of another name.
func named(t *testing.T, name string) (path string) {
	t.Helper()
	path = filepath.Join(t.TempDir(), name)
	from, err := os.Open("/bin/sleep")
	if err != nil {
		t.Fatal(err)
	}
	defer from.Close()
	to, err := os.OpenFile(path, os.O_CREATE|os.O_WRONLY, 0o755)
	if err == nil {
		_, err = io.Copy(to, from)
	}
	if err := errors.Join(err, to.Close()); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestAwait(t *testing.T) {
	var h Host
	use(t, &h)
	name := "futago-awaited-" + strconv.Itoa(os.Getpid()) // longer than a process's own name can be
	path := named(t, name)
	if pid := h.Find(name, time.Now()); pid != 0 {
		t.Fatalf("process %d has that name", pid)
	}
	started := make(chan struct{}, 1)
	forget := h.Await(name, func() {
		select {
		case started <- struct{}{}:
		default:
		}
	})
	crowd(t, 100)
	if len(started) > 0 {
		t.Error("another program was taken for it")
	}
	pid := orphan(t, "exec "+path+" 60")
	wait(t, started, "it has started")
	for _, n := range []string{name, name[:15]} {
		if got := h.Find(n, time.Now()); got != pid {
			t.Errorf("found process %d of %s, want %d", got, n, pid)
		}
	}
	forget()
	if len(h.awaited) > 0 {
		t.Error("somebody still waits")
	}
}

// When there are more events than the kernel keeps, those who wait for a program look.
func TestAwait_TooManyEvents(t *testing.T) {
	tier.Lab(t)
	f, err := connect(1)
	if err != nil {
		tier.Lacks(t, "the kernel's process events: %v", err)
	}
	var h Host
	started := make(chan struct{}, 10000)
	defer h.Await("nobody has this name", func() { started <- struct{}{} })()
	crowd(t, 400) // nobody reads meanwhile
	done := make(chan struct{})
	go h.read(f, done)
	wait(t, started, "events were lost")
	_ = f.Close()
	<-done
}

// namespaceVar makes this program look at processes from within a container's namespaces.
const namespaceVar = "FUTAGO_TEST_NAMESPACE"

// A number that has come again is another process.
func TestFollow_NumberComesAgain(t *testing.T) {
	tier.Lab(t)
	if os.Getenv(namespaceVar) == "" {
		self, err := os.Executable()
		if err != nil {
			t.Fatal(err)
		}
		cmd := exec.CommandContext(t.Context(), "unshare", "--pid", "--fork", "--mount-proc", self, "-test.run=^"+t.Name()+"$", "-test.v")
		cmd.Env = append(os.Environ(), namespaceVar+"=1")
		out, err := cmd.CombinedOutput()
		if strings.Contains(string(out), "Operation not permitted") {
			t.Skip(string(out))
		}
		if err != nil || !strings.Contains(string(out), "--- PASS") {
			t.Fatalf("%v\n%s", err, out)
		}
		return
	}
	var h Host
	release, err := h.Use()
	defer release()
	if err == nil {
		t.Error("the connector tells of other namespaces")
	}
	t.Log(err)
	start := func() (pid int, end func()) {
		cmd := exec.CommandContext(t.Context(), "/bin/sh", "-c", "echo; read x")
		in, ierr := cmd.StdinPipe()
		out, oerr := cmd.StdoutPipe()
		if err := errors.Join(ierr, oerr, cmd.Start()); err != nil {
			t.Fatal(err)
		}
		_, _ = bufio.NewReader(out).ReadString('\n')
		return cmd.Process.Pid, func() { _ = in.Close(); _ = cmd.Wait() }
	}
	pid, end := start()
	ended := make(chan struct{})
	p, err := h.Follow(pid, func() { close(ended) })
	if err != nil {
		t.Fatal(err)
	}
	end()
	wait(t, ended, "it has ended")
	if err := os.WriteFile("/proc/sys/kernel/ns_last_pid", []byte(strconv.Itoa(pid-1)), 0); err != nil {
		tier.Lacks(t, "ns_last_pid: %v", err)
	}
	again, end := start()
	defer end()
	if again != pid {
		tier.Missedf(t, "the number is %d, not %d again", again, pid)
	}
	if !p.Ended() || p.End().Known {
		t.Error("the old process lives on in the new one")
	}
	q, err := h.Follow(again, func() {})
	if err != nil || q.Ended() {
		t.Errorf("the new process is taken for the old one: %v", err)
	}
	p.Close()
	q.Close()
}

// BenchmarkFollow is what a process costs that is followed and ends.
func BenchmarkFollow(b *testing.B) {
	var h Host
	release, _ := h.Use()
	defer release()
	pid := os.Getpid()
	b.ReportAllocs()
	for b.Loop() {
		p, err := h.Follow(pid, func() {})
		if err != nil {
			b.Fatal(err)
		}
		p.Close()
	}
}
