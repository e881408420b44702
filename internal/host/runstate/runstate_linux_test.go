package runstate

import (
	"os"
	"os/exec"
	"strconv"
	"syscall"
	"testing"

	"github.com/futago/futago/internal/test/tier"
)

func TestRunnable(t *testing.T) {
	for states, want := range map[string]bool{"SSRS": true, "SDSS": true, "SSSS": false, "TTDT": false, "DDDD": false, "": false} {
		if got := runnable(states); got != want {
			t.Errorf("%q: got %v", states, got)
		}
	}
	if !Runnable(os.Getpid()) {
		t.Error("the calling process is not runnable")
	}
}

func TestPrioritize(t *testing.T) {
	tier.Lab(t)
	nice := func(id int) int {
		p, err := syscall.Getpriority(syscall.PRIO_PROCESS, id)
		if err != nil {
			t.Fatal(err)
		}
		return 20 - p
	}
	if os.Geteuid() != 0 {
		t.Skip("only root can raise its priority")
	}
	startAt := func(value uintptr) {
		if _, _, errno := syscall.AllThreadsSyscall(syscall.SYS_SETPRIORITY, syscall.PRIO_PROCESS, 0, value); errno == syscall.ENOTSUP {
			tier.Lacks(t, "a build without cgo, which can reach all threads")
		} else if errno != 0 {
			t.Fatal(errno)
		}
	}
	startAt(5)
	Prioritize()
	if nice(0) != 5 {
		t.Errorf("an operator's nice value 5 became %d", nice(0))
	}
	const want = daemonNice
	startAt(0)
	Prioritize()
	threads, _ := os.ReadDir("/proc/self/task")
	if len(threads) < 2 {
		t.Fatalf("threads: %v", threads)
	}
	for _, thread := range threads {
		if id, _ := strconv.Atoi(thread.Name()); nice(id) != want {
			t.Errorf("thread %d has nice value %d, want %d", id, nice(id), want)
		}
	}
	child := exec.CommandContext(t.Context(), "sleep", "60")
	child.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	if err := child.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = child.Wait() })
	if got := nice(child.Process.Pid); got != want {
		t.Errorf("a child has nice value %d, want %d", got, want)
	}
	Deprioritize(child.Process.Pid)
	if got := nice(child.Process.Pid); got != 0 {
		t.Errorf("a deprioritized child has nice value %d", got)
	}
}
