package supervise_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/futago/futago/internal/controller/supervise"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/controllerlink"
	"github.com/futago/futago/internal/test/tier"
)

// log is the output of a process.
type log struct {
	mu sync.Mutex
	b  strings.Builder
}

func (l *log) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.b.Write(p)
}

func (l *log) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.b.String()
}

// until waits for a condition, however busy the machine is.
func until(t *testing.T, what string, ok func() bool) {
	t.Helper()
	for deadline := time.Now().Add(time.Minute); !ok(); time.Sleep(time.Millisecond) {
		if time.Now().After(deadline) {
			tier.Missedf(t, "never: %s", what)
		}
	}
}

func wait(t *testing.T, what string, c <-chan struct{}) {
	t.Helper()
	select {
	case <-c:
	case <-time.After(time.Minute):
		tier.Missedf(t, "never: %s", what)
	}
}

// exists reports whether there is a process, dead ones that nobody reaped left out.
func exists(pid int) bool {
	state := stateOf(pid)
	return state != 0 && state != 'Z' && state != 'X'
}

// stateOf is a process's state as the kernel names it, 0 when there is none.
func stateOf(pid int) byte {
	b, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	if err != nil {
		return 0
	}
	_, state, _ := strings.Cut(string(b[strings.LastIndexByte(string(b), ')'):]), " ")
	return state[0]
}

// start starts a process and kills it at the end of the test.
func start(t *testing.T, o supervise.Options) (*supervise.Process, *log) {
	t.Helper()
	out := &log{}
	if o.Output == nil {
		o.Output = out
	}
	p, err := supervise.Start(o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := p.Kill(); err != nil {
			t.Error(err)
		}
		wait(t, "the process ends", p.Done())
	})
	return p, out
}

func startReady(t *testing.T, o supervise.Options) (*supervise.Process, *log) {
	t.Helper()
	p, out := start(t, o)
	until(t, "the process is ready", func() bool {
		if strings.Contains(out.String(), "failed") {
			t.Fatal(out)
		}
		return strings.Contains(out.String(), "ready\n")
	})
	return p, out
}

func TestExit(t *testing.T) {
	for name, c := range map[string]struct {
		o    supervise.Options
		want string
	}{
		"status":  {role("exit"), "exited with status 3"},
		"line":    {role("exit", "opening the database", "no space on /var/lib/futago", ""), "exited with status 3: no space on /var/lib/futago"},
		"panic":   {role("panic"), "exited with status 2: panic: no tape in the drive"},
		"success": {role("delegated"), `exited with status 0: cgroup ""`},
	} {
		t.Run(name, func(t *testing.T) {
			before := controllerlink.Now()
			p, _ := start(t, c.o)
			wait(t, "gone", p.Gone())
			wait(t, "done", p.Done())
			e := p.Exit()
			if e.String() != c.want {
				t.Errorf("it %q, not %q", e, c.want)
			}
			if e.At < before || e.At > controllerlink.Now() {
				t.Errorf("it ended at %d", e.At)
			}
		})
	}
}

// Signals from outside end a process, also one that stands still, and are seen.
func TestExit_Signal(t *testing.T) {
	for _, sig := range []unix.Signal{unix.SIGKILL, unix.SIGSEGV} {
		t.Run(unix.SignalName(sig), func(t *testing.T) {
			p, _ := startReady(t, role("sleep"))
			if sig == unix.SIGKILL {
				if err := p.Freeze(); err != nil {
					t.Fatal(err)
				}
				until(t, "it stands still", func() bool { return stateOf(p.PID()) == 'T' })
			}
			if err := unix.Kill(p.PID(), sig); err != nil {
				t.Fatal(err)
			}
			wait(t, "gone", p.Gone())
			wait(t, "done", p.Done())
			// Go's runtime turns SIGSEGV into a status.
			if e := p.Exit(); sig == unix.SIGKILL && (e.Signal != sig || e.Status != -1 || e.String() != "killed by signal 9") ||
				sig == unix.SIGSEGV && (e.Signal != 0 || e.Status != 2) {
				t.Errorf("%+v: %s", e, e)
			}
		})
	}
}

func TestStart_Fails(t *testing.T) {
	_, err := supervise.Start(supervise.Options{Path: "/nowhere/futago", Output: io.Discard})
	if futago.CodeOf(err) != futago.CodeNotFound {
		t.Errorf("a missing program: %v", err)
	}
	o := role("sleep")
	o.User = "nobody-of-this-name"
	if _, err = supervise.Start(o); futago.CodeOf(err) != futago.CodeNotFound {
		t.Errorf("a missing user: %v", err)
	}
	o = role("sleep")
	o.OOMScoreAdjust = 1001
	if _, err = supervise.Start(o); err == nil {
		t.Error("an impossible OOM score is taken")
	}
}

func TestStart_Files(t *testing.T) {
	inR, inW, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	outR, outW, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer outR.Close()
	o := role("echo")
	o.Files = []*os.File{inR, outW}
	p, log := start(t, o)
	inR.Close()
	outW.Close()
	if _, err := inW.WriteString("hello"); err != nil {
		t.Error(err)
	}
	inW.Close()
	b, err := io.ReadAll(outR)
	if err != nil || string(b) != "got hello" {
		t.Errorf("%q, %v; log %s", b, err, log)
	}
	wait(t, "done", p.Done())
}

func TestStart_ControlLink(t *testing.T) {
	link, theirs, err := controllerlink.Pair()
	if err != nil {
		t.Fatal(err)
	}
	defer link.Close()
	o := role("link")
	o.Files = []*os.File{theirs}
	o.Env = append(o.Env, controllerlink.Variable+"=3")
	_, out := start(t, o)
	theirs.Close() // or the process's end would not be that of the link
	if m, err := link.Receive(); err != nil || m.Pulse == nil || m.Pulse.Term != 7 {
		t.Errorf("%+v, %v; it says %q", m, err, out)
	}
	if m, err := link.Receive(); err == nil {
		t.Errorf("after its end: %+v", m)
	}
}

// The kernel kills a child when the thread that forked ends. That of the caller
// may end at any time.
func TestStart_ThreadOfCallerEnds(t *testing.T) {
	type started struct {
		p   *supervise.Process
		tid int
	}
	c := make(chan started)
	var begin func()
	begin = func() {
		runtime.LockOSThread() // and not unlocked: the thread ends with the goroutine
		tid := unix.Gettid()
		if tid == os.Getpid() { // all but the main one
			go begin()
			<-t.Context().Done()
			return
		}
		p, _ := startReady(t, role("sleep"))
		c <- started{p, tid}
	}
	go begin()
	s := <-c
	until(t, "the thread ends", func() bool {
		_, err := os.Stat(fmt.Sprintf("/proc/self/task/%d", s.tid))
		return errors.Is(err, os.ErrNotExist)
	})
	select {
	case <-s.p.Gone():
		t.Errorf("the process was %s with the caller's thread", s.p.Exit())
	case <-time.After(20 * time.Millisecond):
	}
}

func TestStop(t *testing.T) {
	t.Run("polite", func(t *testing.T) {
		p, out := startReady(t, role("polite"))
		if err := p.Stop(t.Context()); err != nil {
			t.Error(err)
		}
		wait(t, "done", p.Done())
		if e := p.Exit(); e.Status != 0 || !strings.Contains(out.String(), "good-bye") {
			t.Errorf("it %s: %s", e, out)
		}
		if err := errors.Join(p.Stop(t.Context()), p.Kill()); err != nil {
			t.Errorf("stopping and killing it again: %v", err)
		}
	})
	t.Run("stubborn", func(t *testing.T) {
		p, _ := startReady(t, role("stubborn"))
		ctx, cancel := context.WithTimeout(t.Context(), 20*time.Millisecond)
		defer cancel()
		if err := p.Stop(ctx); err != nil {
			t.Error(err)
		}
		wait(t, "done", p.Done())
		if e := p.Exit(); e.Signal != unix.SIGKILL || e.OutOfMemory {
			t.Errorf("it %s", e)
		}
	})
}

// child returns the process that the role family started.
func child(t *testing.T, out *log) (pid int) {
	t.Helper()
	until(t, "the child starts", func() bool {
		_, line, _ := strings.Cut(out.String(), "child ")
		_, err := fmt.Sscanf(line, "%d\n", &pid)
		return err == nil && strings.Contains(line, "\n")
	})
	return pid
}

// What a process leaves behind would hold the ports and files of its successor.
func TestDone_GroupIsGone(t *testing.T) {
	p, out := start(t, role("family", "stay"))
	wait(t, "done", p.Done())
	pid := child(t, out)
	until(t, "the child is killed", func() bool { return !exists(pid) })
	if e := p.Exit(); e.Status != 0 {
		t.Errorf("it %s", e)
	}
}

// The end of a process is seen although one that left its group still has its output.
func TestDone_OutputStaysOpen(t *testing.T) {
	p, out := start(t, role("family", "leave"))
	wait(t, "done", p.Done())
	pid := child(t, out)
	if !exists(pid) {
		t.Error("the child did not leave the group: this test shows nothing")
	}
	if err := unix.Kill(pid, unix.SIGKILL); err != nil {
		t.Error(err)
	}
}
