package supervise_test

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"strings"
	"syscall"
	"testing"
	"time"

	"go.uber.org/goleak"
	"golang.org/x/sys/unix"

	"github.com/futago/futago/integration/lab"
	"github.com/futago/futago/internal/controller/supervise"
	"github.com/futago/futago/internal/host/controllerlink"
)

// The processes of these tests are this binary, with a role.
const roleVar = "SUPERVISE_TEST_ROLE"

func TestMain(m *testing.M) {
	if role := os.Getenv(roleVar); role != "" {
		os.Exit(play(role, os.Args[1:]))
	}
	lab.Main(m, goleak.Find)
}

// self is this binary, also for a user who cannot reach its directory.
const self = "/proc/self/exe"

// role returns the options for a process that plays a role.
func role(name string, args ...string) supervise.Options {
	return supervise.Options{Path: self, Args: args, Env: []string{roleVar + "=" + name}}
}

func forever() int {
	time.Sleep(3 * time.Minute) // longer than any test waits
	return 9
}

func fail(err error) int {
	fmt.Fprintln(os.Stdout, "failed:", err)
	return 1
}

// play is what a process of a test does. It returns the exit status.
func play(name string, args []string) int {
	switch name {
	case "sleep":
		fmt.Fprintln(os.Stdout, "ready")
		return forever()
	case "large":
		if err := supervise.Attach(); err != nil {
			return fail(err)
		}
		b := make([]byte, 256<<20)
		for i := 0; i < len(b); i += 4096 {
			b[i] = 1
		}
		fmt.Fprintln(os.Stdout, "ready")
		return forever() + int(b[0])
	case "exit":
		for _, line := range args {
			fmt.Fprintln(os.Stderr, line)
		}
		return 3
	case "panic":
		panic("no tape in the drive")
	case "polite":
		c := make(chan os.Signal, 1)
		signal.Notify(c, unix.SIGTERM)
		fmt.Fprintln(os.Stdout, "ready")
		<-c
		fmt.Fprintln(os.Stdout, "good-bye")
		return 0
	case "stubborn":
		signal.Ignore(unix.SIGTERM)
		fmt.Fprintln(os.Stdout, "ready")
		return forever()
	case "status":
		return status()
	case "echo":
		b, err := io.ReadAll(os.NewFile(3, "in"))
		if err != nil {
			return fail(err)
		}
		fmt.Fprintf(os.NewFile(4, "out"), "got %s", b)
		return 0
	case "link":
		link, err := controllerlink.Inherited()
		if err != nil || link == nil {
			return fail(fmt.Errorf("link %v, %w", link, err))
		}
		if err := link.Send(controllerlink.Message{Pulse: &controllerlink.Pulse{Term: 7}}); err != nil {
			return fail(err)
		}
		return 0
	case "family":
		return family(args[0] == "leave")
	case "write":
		return write(args[0])
	case "hog":
		return hog()
	case "delegated":
		fmt.Fprintf(os.Stdout, "cgroup %q\n", supervise.DelegatedCgroup("manager"))
		return 0
	case "manager":
		if err := supervise.Attach(); err != nil {
			return fail(err)
		}
		fmt.Fprintln(os.Stdout, "ready")
		return forever()
	case "tidy":
		if err := supervise.Attach(); err != nil {
			return fail(err)
		}
		os.NewFile(3, "").Close()
		null, err := os.Open(os.DevNull)
		if err != nil {
			return fail(err)
		}
		if _, err := os.Stat(fmt.Sprintf("/proc/self/fd/%d", null.Fd())); err != nil {
			return fail(err) // it shows another table
		}
		fmt.Fprintln(os.Stdout, "ready")
		return forever()
	case "controller":
		return controller(args[0])
	}
	return fail(fmt.Errorf("no role %s", name))
}

// status prints who the process is and what it may do.
func status() int {
	b, err := os.ReadFile("/proc/self/status")
	if err != nil {
		return fail(err)
	}
	score, err := os.ReadFile("/proc/self/oom_score_adj")
	if err != nil {
		return fail(err)
	}
	fmt.Fprintf(os.Stdout, "%sOOMScore:\t%sHome:\t%s\n", b, score, os.Getenv("HOME"))
	return 0
}

// family starts a child, which may leave the group, and ends.
func family(leave bool) int {
	cmd := exec.CommandContext(context.Background(), self)
	cmd.Env = append(os.Environ(), roleVar+"=sleep")
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: leave}
	if err := cmd.Start(); err != nil {
		return fail(err)
	}
	fmt.Fprintln(os.Stdout, "child", cmd.Process.Pid)
	return 0
}

// write writes to a file, while other threads run.
func write(path string) int {
	if err := supervise.Attach(); err != nil {
		return fail(err)
	}
	f, err := os.Create(path)
	if err != nil {
		return fail(err)
	}
	go func() {
		for i := 0; ; i++ {
			_ = i
		}
	}()
	fmt.Fprintln(os.Stdout, "ready")
	for {
		if _, err := f.WriteString("x"); err != nil {
			return fail(err)
		}
	}
}

// hog takes memory until it is killed, at some time below 4 GiB.
func hog() int {
	var all [][]byte
	for range 4096 {
		b := make([]byte, 1<<20)
		for i := 0; i < len(b); i += 4096 {
			b[i] = 1
		}
		all = append(all, b)
	}
	return len(all) % 7
}

// orders are what a process that plays a controller does.
type orders struct {
	Role         string
	Path         string
	User         string
	Capabilities []uintptr
	NoNewPrivs   bool
	OOMScore     int
	// MemoryGroup is a control group that the controller enters first.
	MemoryGroup string
}

// controller starts a process, says which, and reports its end.
func controller(arg string) int {
	var o orders
	if err := json.Unmarshal([]byte(arg), &o); err != nil {
		return fail(err)
	}
	if o.MemoryGroup != "" {
		if err := os.WriteFile(o.MemoryGroup+"/cgroup.procs", fmt.Append(nil, os.Getpid()), 0); err != nil {
			return fail(err)
		}
	}
	opt := role(o.Role)
	if o.Path != "" {
		opt.Path = o.Path
	}
	opt.User, opt.Capabilities, opt.NoNewPrivileges, opt.OOMScoreAdjust = o.User, o.Capabilities, o.NoNewPrivs, o.OOMScore
	opt.Output = os.Stdout
	p, err := supervise.Start(opt)
	if err != nil {
		return fail(err)
	}
	fmt.Fprintln(os.Stdout, "started", p.PID())
	<-p.Done()
	fmt.Fprintln(os.Stdout, "exit:", strings.TrimSpace(p.Exit().String()))
	return 0
}
