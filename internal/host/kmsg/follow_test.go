package kmsg

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"
	"golang.org/x/sys/unix"

	"github.com/futago/futago/internal/test/tier"
)

// hogVar makes this binary a process that takes memory until it is killed.
const hogVar = "KMSG_TEST_HOG"

func TestMain(m *testing.M) {
	if group := os.Getenv(hogVar); group != "" {
		hog(group)
	}
	goleak.VerifyTestMain(m)
}

func hog(group string) {
	if err := os.WriteFile(group+"/cgroup.procs", fmt.Append(nil, os.Getpid()), 0); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	var all [][]byte
	for range 1024 {
		b := make([]byte, 1<<20)
		for i := 0; i < len(b); i += 4096 {
			b[i] = 1
		}
		all = append(all, b)
	}
	os.Exit(len(all) % 7)
}

// receive returns the first event that is wanted.
func receive(t *testing.T, events <-chan Event, want func(Event) bool) Event {
	t.Helper()
	for timeout := time.After(time.Minute); ; {
		select {
		case e := <-events:
			if want(e) {
				return e
			}
		case <-timeout:
			tier.Missedf(t, "the event never comes")
		}
	}
}

// The real log tells of a process that the kernel has killed, and of none that a
// program only writes about.
func TestFollow(t *testing.T) {
	tier.Lab(t)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	f, err := open()
	if err != nil {
		tier.Lacks(t, "a readable kernel log: %v", err)
	}
	events, done := make(chan Event, 1000), make(chan error, 1)
	go func() { done <- follow(ctx, f, newLimiter(period), func(e Event) { events <- e }) }()
	victims, err := OpenVictims()
	if err != nil {
		t.Fatal(err)
	}
	defer victims.Close()
	group := memoryGroup(t)
	log, err := os.OpenFile("/dev/kmsg", os.O_WRONLY, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer log.Close()
	const forged = "Out of memory: Killed process 999999999 (forged) total-vm:1kB"
	if _, err := log.WriteString("<3>" + forged); err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), "/proc/self/exe")
	cmd.Env = append(os.Environ(), hogVar+"="+group)
	if out, err := cmd.CombinedOutput(); err == nil || len(out) > 0 {
		t.Fatalf("the process was not killed: %v: %s", err, out)
	}
	e := receive(t, events, func(e Event) bool {
		if strings.Contains(e.Line, "forged") {
			t.Errorf("a program speaks for the kernel: %+v", e)
		}
		return e.Class == OutOfMemory && e.PID == cmd.Process.Pid
	})
	if e.At == 0 || !strings.Contains(e.Line, "Killed process") {
		t.Errorf("%+v", e)
	}
	if victims.Has(999999999) || !victims.Has(cmd.Process.Pid) || victims.Has(cmd.Process.Pid) {
		t.Error("the process is no victim, or one for ever, or a forged one is")
	}
	cancel()
	if err := <-done; err != nil {
		t.Error(err)
	}
}

func memoryGroup(t *testing.T) string {
	t.Helper()
	tier.Lab(t)
	root, limit := "/sys/fs/cgroup/memory", "memory.limit_in_bytes"
	if _, err := os.Stat(root); err != nil {
		root, limit = "/sys/fs/cgroup", "memory.max"
		if err := os.WriteFile(root+"/cgroup.subtree_control", []byte("+memory"), 0); err != nil {
			tier.Lacks(t, "the memory controller: %v", err)
		}
	}
	dir := fmt.Sprintf("%s/futago-kmsg-%d", root, os.Getpid())
	if err := os.Mkdir(dir, 0o755); err != nil {
		tier.Lacks(t, "writable control groups: %v", err)
	}
	t.Cleanup(func() {
		for range 10000 {
			if os.Remove(dir) == nil {
				return
			}
			time.Sleep(time.Millisecond)
		}
		t.Errorf("%s stays", dir)
	})
	if err := os.WriteFile(dir+"/"+limit, []byte("50M"), 0); err != nil {
		t.Fatal(err)
	}
	return dir
}

// A pair of sockets keeps records apart as the device does.
func TestFollow_StormAndGap(t *testing.T) {
	fds, err := unix.Socketpair(unix.AF_UNIX, unix.SOCK_SEQPACKET|unix.SOCK_NONBLOCK|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		t.Fatal(err)
	}
	kernel, log := os.NewFile(uintptr(fds[0]), "kernel"), os.NewFile(uintptr(fds[1]), "log")
	defer kernel.Close()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	events, done := make(chan Event, 1000), make(chan error, 1)
	// Long enough for the whole storm on a busy machine.
	go func() { done <- follow(ctx, log, newLimiter(time.Second), func(e Event) { events <- e }) }()
	write := func(sequence int, line string) {
		if _, err := fmt.Fprintf(kernel, "3,%d,1,-;%s\n", sequence, line); err != nil {
			t.Fatal(err)
		}
	}
	for i := range 3 * burst {
		write(100+i, fmt.Sprintf("I/O error, dev sda, sector %d", i))
	}
	write(500, "watchdog: BUG: soft lockup - CPU#1 stuck for 22s! [futago:812]")
	for i := range burst {
		if e := <-events; e.Class != Disk || !strings.HasSuffix(e.Line, fmt.Sprint("sector ", i)) {
			t.Errorf("event %d: %+v", i, e)
		}
	}
	if e := <-events; e.Class != Overwritten || !strings.HasPrefix(e.Line, fmt.Sprint(400-3*burst, " kernel messages")) {
		t.Errorf("%+v", e)
	}
	if e := <-events; e.Class != Lockup {
		t.Errorf("%+v", e)
	}
	// The rest comes without another message.
	if e := <-events; e.Class != Disk || e.More != 2*burst-1 || !strings.HasSuffix(e.Line, fmt.Sprint("sector ", 3*burst-1)) {
		t.Errorf("%+v", e)
	}
	cancel()
	if err := <-done; err != nil {
		t.Error(err)
	}
}
