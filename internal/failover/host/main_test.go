package host

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/futago/futago/integration/vm"
	"github.com/futago/futago/internal/controller/notify"
	"github.com/futago/futago/internal/controller/supervise"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/atomicfile"
	"github.com/futago/futago/internal/host/controllerlink"
	"github.com/futago/futago/internal/test/tier"
)

// roleVar makes the test binary the process that runs the groups of a directory, or its
// guard. Its leader is a file there.
const roleVar = "FUTAGO_GROUPS_ROLE"

func TestMain(m *testing.M) {
	vm.Main()
	role, dir, _ := strings.Cut(os.Getenv(roleVar), ":")
	if role == "" {
		os.Exit(m.Run())
	}
	_ = os.Unsetenv(roleVar)
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	// Nothing that a test has lost lives on.
	life := 2 * time.Minute
	if vm.Inside() {
		life = time.Hour // it ends with the machine
	}
	ctx, cancel := context.WithTimeout(ctx, life)
	defer cancel()
	o := options(dir)
	var err error
	switch role {
	case "guard":
		err = Guard(ctx, o)
	case "serve":
		o.Cgroup = supervise.DelegatedCgroup("group")
		var n notify.Notifier
		if n, err = notify.New(); err == nil {
			err = Serve(ctx, o, n)
		}
	default:
		if role == "alone" {
			o.Guard = nil
		}
		var h *Host
		if h, err = New(o); err == nil {
			err = errors.Join(h.Run(ctx), h.Close())
		}
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, role, err)
		os.Exit(1)
	}
	os.Exit(0)
}

// options are those of a host whose directory is dir. It is never reset: it notes that it
// would have been.
func options(dir string) Options {
	trace, err := os.OpenFile(filepath.Join(dir, "trace"), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		panic(err)
	}
	return Options{
		Host: futago.MemberA, Dir: filepath.Join(dir, "run"), Cgroup: os.Getenv("FUTAGO_TEST_CGROUP"), Leader: fileLeader(dir),
		Fence: func(why string, left time.Duration) error {
			note(dir, "fenced", fmt.Sprintf("%s; %t", why, left > 0))
			return nil
		},
		Power:  func(f futago.GroupFinal) error { note(dir, "power", string(f)); return nil },
		Guard:  func() *exec.Cmd { return child("guard", dir) },
		Logger: slog.New(slog.NewTextHandler(trace, nil)),
	}
}

func note(dir, name, text string) {
	f, err := os.OpenFile(filepath.Join(dir, name), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err == nil {
		_, err = fmt.Fprintln(f, text)
		err = errors.Join(err, f.Close())
	}
	if err != nil {
		panic(err)
	}
}

func child(role, dir string) *exec.Cmd {
	cmd := exec.Command("/proc/self/exe") //nolint:noctx // it outlives what starts it
	cmd.Env = append(os.Environ(), roleVar+"="+role+":"+dir)
	cmd.Stdout, cmd.Stderr = os.Stderr, os.Stderr
	return cmd
}

// fileLeader answers with the orders in a file of that directory, and keeps the last report in
// another one. Without the file it is not heard.
type fileLeader string

func (l fileLeader) Report(ctx context.Context, r futago.GroupReport) (o futago.GroupOrders, sent controllerlink.Instant, err error) {
	sent = controllerlink.Now()
	b, err := json.Marshal(r)
	if err != nil {
		return o, sent, err
	}
	if _, err := os.Stat(filepath.Join(string(l), "orders")); err == nil {
		if err := atomicfile.Write(filepath.Join(string(l), "report"), b, 0o600); err != nil {
			return o, sent, err
		}
	}
	pause, _ := times()
	for {
		b, err := os.ReadFile(filepath.Join(string(l), "orders"))
		if err != nil {
			select {
			case <-ctx.Done():
			case <-time.After(20 * time.Millisecond):
			}
			return o, sent, err
		}
		o = futago.GroupOrders{}
		if err := json.Unmarshal(b, &o); err != nil {
			return o, sent, err
		}
		if o.Revision != r.Seen || controllerlink.Now().Sub(sent) > o.Lease.D()/3 {
			return o, sent, nil
		}
		select {
		case <-ctx.Done():
			return o, sent, ctx.Err()
		case <-time.After(pause):
		}
	}
}

// times are the pause between two looks at a file, and how long something is waited for. In an
// emulated machine all takes longer.
func times() (pause, patience time.Duration) {
	if vm.Inside() {
		return 50 * time.Millisecond, 90 * time.Second
	}
	return 3 * time.Millisecond, 30 * time.Second
}

// site is a host with a leader that the test plays.
type site struct {
	t     *testing.T
	dir   string
	lease time.Duration
	order int
}

func newSite(t *testing.T) *site {
	t.Helper()
	s := &site{t: t, dir: t.TempDir(), lease: 2 * time.Second}
	t.Cleanup(func() {
		if t.Failed() {
			for _, name := range []string{"report", "fenced", "log", "run/tenure.json", "trace"} {
				b, _ := os.ReadFile(filepath.Join(s.dir, name))
				t.Logf("%s: %s", name, b)
			}
		}
	})
	return s
}

// start runs the host in this process until the end of the test or the returned call.
func (s *site) start(change func(*Options)) (h *Host, stop func()) {
	s.t.Helper()
	o := options(s.dir)
	o.Guard = nil
	if change != nil {
		change(&o)
	}
	h, err := New(o)
	if err != nil {
		s.t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	end := make(chan error, 1)
	go func() { end <- h.Run(ctx) }()
	stopped := false
	stop = func() {
		if !stopped {
			stopped = true
			cancel()
			if err := errors.Join(<-end, h.Close()); err != nil {
				s.t.Error(err)
			}
			// A process that another test has forked keeps the lock until it has started its program.
			s.require("the journal is unlocked", func() bool { return !locked(o.Dir, lockName) })
		}
	}
	s.t.Cleanup(func() {
		if !stopped {
			leave, cancel := context.WithTimeout(context.Background(), 20*time.Second)
			defer cancel()
			s.orders()
			if err := h.Leave(leave); err != nil {
				s.t.Errorf("something is left: %v", err)
			}
		}
		stop()
	})
	return h, stop
}

// spawn runs the host as a process of its own.
func (s *site) spawn() *exec.Cmd {
	s.t.Helper()
	cmd := child("host", s.dir)
	// In the test's process group, a frozen host would get SIGCONT when the shell of a background run exits.
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	if err := cmd.Start(); err != nil {
		s.t.Fatal(err)
	}
	s.t.Cleanup(func() {
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
	})
	return cmd
}

// orders gives the host its orders; none without groups.
func (s *site) orders(all ...futago.GroupOrder) { s.give(futago.GroupOrders{Groups: all}) }

func (s *site) give(o futago.GroupOrders) {
	s.t.Helper()
	s.order++
	o.Revision, o.Lease = fmt.Sprint(s.order), futago.Duration(s.lease)
	b, err := json.Marshal(o)
	if err == nil {
		err = atomicfile.Write(filepath.Join(s.dir, "orders"), b, 0o600)
	}
	if err != nil {
		s.t.Fatal(err)
	}
}

// silence has the leader not heard any more.
func (s *site) silence() {
	s.t.Helper()
	if err := os.Remove(filepath.Join(s.dir, "orders")); err != nil {
		s.t.Fatal(err)
	}
}

// on returns what the leader heard last of a group.
func (s *site) on(group string) futago.GroupOnHost {
	s.t.Helper()
	i := slices.IndexFunc(s.report().Groups, func(o futago.GroupOnHost) bool { return o.Group == group })
	if i < 0 {
		return futago.GroupOnHost{}
	}
	return s.report().Groups[i]
}

func (s *site) report() (r futago.GroupReport) {
	s.t.Helper()
	b, err := os.ReadFile(filepath.Join(s.dir, "report"))
	if errors.Is(err, os.ErrNotExist) {
		return r
	}
	if err == nil {
		err = json.Unmarshal(b, &r)
	}
	if err != nil {
		s.t.Fatal(err)
	}
	return r
}

// phase waits until the leader has heard a phase of a group under a grant.
func (s *site) phase(group string, grant uint64, p futago.GroupPhase) (on futago.GroupOnHost) {
	s.t.Helper()
	s.until(fmt.Sprintf("%s is %s under grant %d", group, p, grant), func() bool {
		on = s.on(group)
		return on.Phase == p && on.Grant == grant
	})
	return on
}

func (s *site) until(what string, ok func() bool) {
	s.t.Helper()
	pause, patience := times()
	for end := time.Now().Add(patience); !ok(); time.Sleep(pause) {
		if time.Now().After(end) {
			tier.Missedf(s.t, "never: %s", what)
		}
	}
}

// require is until for an invariant: the test is not rerun after a timeout.
func (s *site) require(what string, ok func() bool) {
	s.t.Helper()
	tier.Strict(s.t, func() { s.t.Helper(); s.until(what, ok) })
}

// path is a file of the test.
func (s *site) path(name string) string { return filepath.Join(s.dir, name) }

// log is what the scripts have noted, in its order.
func (s *site) log() []string {
	b, _ := os.ReadFile(s.path("log")) // none yet
	return strings.Fields(string(b))
}

// script is an exec resource that notes its start and its stop.
func (s *site) script(name string, after ...string) futago.GroupResource {
	return futago.GroupResource{Name: name, After: after, Exec: &futago.GroupExec{
		Start: fmt.Sprintf("echo +%s >>%s", name, s.path("log")), Stop: fmt.Sprintf("echo -%s >>%s", name, s.path("log")), Log: s.path("output"),
	}}
}

// service is an exec resource whose process runs, and is in a file of its name.
func (s *site) service(name string, after ...string) futago.GroupResource {
	return futago.GroupResource{Name: name, After: after, Exec: &futago.GroupExec{
		Start: fmt.Sprintf("echo $$ >%s; exec sleep 600", s.path(name)), Async: true, Log: s.path("output"),
	}}
}

// pid is the process of a service; 0 when none runs.
func (s *site) pid(name string) (pid int) {
	b, _ := os.ReadFile(s.path(name))
	_, _ = fmt.Sscan(string(b), &pid)
	if line, err := os.ReadFile(fmt.Sprintf("/proc/%d/cmdline", pid)); err != nil || len(line) == 0 {
		return 0 // one that nobody has waited for has no line either
	}
	return pid
}

func run(grant uint64, g futago.Group) futago.GroupOrder {
	return futago.GroupOrder{Group: g, Grant: grant, Run: true, Event: futago.GroupStart}
}

func files(within time.Duration, resources ...futago.GroupResource) futago.Group {
	return futago.Group{Name: "files", Revision: 1, StopWithin: futago.Duration(within), Resources: resources}
}
