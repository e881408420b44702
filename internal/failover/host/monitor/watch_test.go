package monitor_test

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"go.uber.org/goleak"
	"golang.org/x/sys/unix"

	"github.com/futago/futago/integration/samba"
	"github.com/futago/futago/internal/failover/host/monitor"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/test/tier"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// patience is for a busy machine; beat is an interval that a test waits for.
const (
	patience = 30 * time.Second
	beat     = futago.Duration(100 * time.Millisecond)
	never    = futago.Duration(time.Hour)
)

// rig is a group's monitors that look.
type rig struct {
	*testing.T
	*monitor.Monitors
	changes chan futago.CheckStatus
}

func run(t *testing.T, o monitor.Options, monitors ...futago.GroupMonitor) *rig {
	t.Helper()
	r := &rig{T: t, changes: make(chan futago.CheckStatus, 1000)}
	o.Group = futago.Group{Name: "files", Monitors: monitors}
	o.Changed = func(s futago.CheckStatus) { r.changes <- s }
	m, err := monitor.New(o)
	if err != nil {
		t.Fatal(err)
	}
	r.Monitors = m
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan struct{})
	go func() { defer close(done); m.Run(ctx) }()
	t.Cleanup(func() { cancel(); <-done })
	return r
}

// next wants this state of a monitor next, with these words.
func (r *rig) next(name string, state futago.CheckState, says ...string) {
	r.Helper()
	select {
	case s := <-r.changes:
		if s.Name != name || s.State != state {
			r.Fatalf("got %+v, want %s %s", s, name, state)
		}
		for _, w := range says {
			if !strings.Contains(s.Detail, w) {
				r.Errorf("%q lacks %q", s.Detail, w)
			}
		}
		if s.Detail != "" {
			r.Log(s.Detail)
		}
	case <-time.After(patience):
		tier.Missedf(r, "nothing changes: %+v", r.Statuses())
	}
}

// child is a program that runs until it is killed.
func child(t *testing.T, path string) *exec.Cmd {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), path, "60")
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { end(cmd) })
	return cmd
}

func end(cmd *exec.Cmd) {
	_ = cmd.Process.Kill()
	_ = cmd.Wait() // it was killed
}

func write(t *testing.T, path, text string) {
	t.Helper()
	if err := os.WriteFile(path+".new", []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := os.Rename(path+".new", path); err != nil {
		t.Fatal(err)
	}
}

func TestProcess_Resource(t *testing.T) {
	first := child(t, "/bin/sleep")
	pids := make(chan int, 1)
	pids <- first.Process.Pid
	r := run(t, monitor.Options{PID: func(resource string) (int, bool) {
		pid := <-pids
		defer func() { pids <- pid }()
		return pid, pid != 0 && resource == "smb"
	}}, futago.GroupMonitor{Name: "smbd", Process: &futago.MonitorProcess{Resource: "smb"}, Interval: never})
	r.next("smbd", futago.CheckOK)
	end(first)
	r.next("smbd", futago.CheckFailing, "process "+strconv.Itoa(first.Process.Pid)+" (sleep) of resource smb has exited: ")

	<-pids
	pids <- 0
	r = run(t, monitor.Options{PID: func(string) (int, bool) { return 0, false }, Problem: func(string) string { return "it ended with status 1" }},
		futago.GroupMonitor{Name: "smbd", Process: &futago.MonitorProcess{Resource: "smb"}, Interval: never})
	r.next("smbd", futago.CheckFailing, "resource smb has no process: it ended with status 1")
}

func TestResource(t *testing.T) {
	var problem atomic.Value
	problem.Store("")
	r := run(t, monitor.Options{Problem: func(resource string) string { return resource + problem.Load().(string) }},
		futago.GroupMonitor{Name: "address", Resource: &futago.MonitorResource{}, Interval: beat})
	r.next("address", futago.CheckOK)
	problem.Store("52:54:00:00:00:01 has it, too")
	r.next("address", futago.CheckFailing, "52:54:00:00:00:01 has it, too")
	problem.Store("")
	r.next("address", futago.CheckOK)
}

// The file may be written anew while the old process still runs, or after its end; what it
// still says of a process that has ended is not believed.
func TestProcess_PIDFile(t *testing.T) {
	file := filepath.Join(t.TempDir(), "daemon.pid")
	r := run(t, monitor.Options{}, futago.GroupMonitor{Name: "daemon", Process: &futago.MonitorProcess{PIDFile: file}, Interval: beat})
	r.next("daemon", futago.CheckFailing, file+" names no process: no such file")

	one, two := child(t, "/bin/sleep"), child(t, "/bin/sleep")
	write(t, file, fmt.Sprintf("%d\n", one.Process.Pid))
	r.next("daemon", futago.CheckOK)
	write(t, file, fmt.Sprintf(" %d \nmore\n", two.Process.Pid))
	ended := time.Now()
	end(one) // followed or not, the file names one that runs
	for r.Statuses()[0].At.Before(ended) {
		time.Sleep(time.Millisecond)
	}
	if err := os.Remove(file); err != nil {
		t.Fatal(err)
	}
	time.Sleep(3 * beat.D()) // looks without a file
	if len(r.changes) > 0 {
		t.Fatalf("it fails while its process runs: %+v", <-r.changes)
	}
	end(two)
	r.next("daemon", futago.CheckFailing, "process "+strconv.Itoa(two.Process.Pid)+" (sleep) of "+file+" has exited: ")
	write(t, file, "9999999999999999999999")
	three := child(t, "/bin/sleep")
	write(t, file, strconv.Itoa(three.Process.Pid))
	r.next("daemon", futago.CheckOK)
}

// A monitor by name fails when the last one has ended, and hears of a new one at once.
func TestProcess_Name(t *testing.T) {
	tier.Lab(t)
	sleep, err := os.ReadFile("/bin/sleep")
	if err != nil {
		t.Fatal(err)
	}
	name := fmt.Sprintf("futago-named-%d", os.Getpid())
	path := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(path, sleep, 0o700); err != nil {
		t.Fatal(err)
	}
	one, two := child(t, path), child(t, path)
	r := run(t, monitor.Options{}, futago.GroupMonitor{Name: "daemon", Process: &futago.MonitorProcess{Name: name}, Interval: never})
	r.next("daemon", futago.CheckOK)
	end(one)
	time.Sleep(100 * time.Millisecond)
	if len(r.changes) > 0 {
		t.Fatalf("it fails while one runs: %+v", <-r.changes)
	}
	end(two)
	r.next("daemon", futago.CheckFailing, "process "+strconv.Itoa(two.Process.Pid), "of program "+name+" has exited")
	if os.Geteuid() != 0 {
		t.Skip("only root hears of new processes")
	}
	child(t, path)
	r.next("daemon", futago.CheckOK)
}

// Retries are for events too: a daemon may be started again in time.
func TestRetries(t *testing.T) {
	file := filepath.Join(t.TempDir(), "daemon.pid")
	one := child(t, "/bin/sleep")
	write(t, file, strconv.Itoa(one.Process.Pid))
	r := run(t, monitor.Options{}, futago.GroupMonitor{Name: "daemon", Process: &futago.MonitorProcess{PIDFile: file}, Interval: futago.Duration(2 * time.Second), Retries: 1})
	r.next("daemon", futago.CheckOK)
	end(one)
	two := child(t, "/bin/sleep")
	write(t, file, strconv.Itoa(two.Process.Pid))
	time.Sleep(2500 * time.Millisecond)
	if len(r.changes) > 0 {
		t.Fatalf("it fails at the first failure: %+v", <-r.changes)
	}
	end(two)
	r.next("daemon", futago.CheckFailing, "has exited")
}

func TestCommand(t *testing.T) {
	tier.Lab(t)
	left := filepath.Join(t.TempDir(), "left")
	for _, tc := range []struct {
		line, user string
		says       []string
	}{
		{line: "true"},
		{line: `test "$FUTAGO_GROUP $FUTAGO_MONITOR" = "files look"`},
		{line: "echo one; echo the disk is sick; exit 3", says: []string{"the command exited with status 3: the disk is sick; "}},
		{line: "pgrep -f futago-absent.jar", says: []string{"status 1: it produced no output"}},
		{line: "grep -c futago-absent /proc/$$/cmdline", says: []string{"status 1: 0"}},
		{line: "exit 4", says: []string{"status 4: it produced no output"}},
		{line: "kill -9 $$", says: []string{"was killed by SIGKILL"}},
		{line: "sleep 60 & echo $! >" + left + "; echo waiting; wait", says: []string{"did not exit within", "was killed: waiting"}},
		{line: "id -un; exit 1", user: "nobody", says: []string{"status 1: nobody"}},
		{line: "true", user: "futago-none", says: []string{"there is no user futago-none"}},
		{line: "head -c 1000000 /dev/zero; exit 1", says: []string{"status 1"}},
	} {
		t.Run(tc.line, func(t *testing.T) {
			if tc.user != "" && os.Geteuid() != 0 {
				t.Skip("only root can be another user")
			}
			timeout := futago.Duration(patience)
			if strings.Contains(tc.line, "wait") {
				timeout = futago.Duration(500 * time.Millisecond)
			}
			r := run(t, monitor.Options{}, futago.GroupMonitor{Name: "look", Command: &futago.MonitorCommand{Command: tc.line, User: tc.user}, Interval: never, Timeout: timeout})
			if tc.says == nil {
				r.next("look", futago.CheckOK)
				return
			}
			r.next("look", futago.CheckFailing, tc.says...)
		})
	}
	b, err := os.ReadFile(left)
	if err != nil {
		t.Fatal(err)
	}
	pid, err := strconv.Atoi(strings.TrimSpace(string(b)))
	if err != nil {
		t.Fatal(err)
	}
	for end := time.Now().Add(patience); unix.Kill(pid, 0) == nil; time.Sleep(10 * time.Millisecond) {
		if stat, _ := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid)); strings.Contains(string(stat), ") Z ") {
			break
		}
		if time.Now().After(end) {
			t.Fatal("a process of the command is left behind")
		}
	}
}

func TestServices(t *testing.T) {
	// ICMP needs privileges.
	tier.Lab(t)
	ln, err := net.Listen("tcp", "127.0.0.1:0") //nolint:noctx // closed below
	if err != nil {
		t.Fatal(err)
	}
	defer ln.Close()
	web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write([]byte("well")) }))
	defer web.Close()
	dir := filepath.Join(t.TempDir(), "data")
	if err := os.Mkdir(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	here := netip.MustParseAddr("127.0.0.1")
	for _, tc := range []struct {
		futago.GroupMonitor
		harm func()
		says string
	}{
		{futago.GroupMonitor{TCP: &futago.MonitorTCP{Address: ln.Addr().String()}}, func() { ln.Close() }, "refuses connections"},
		{futago.GroupMonitor{HTTP: &futago.MonitorHTTP{URL: web.URL, Contains: "well"}}, web.Close, "refuses connections"},
		{futago.GroupMonitor{Disk: &futago.MonitorDisk{Directory: dir, MinFree: 1}}, func() { os.RemoveAll(dir) }, "does not exist"},
		{futago.GroupMonitor{Disk: &futago.MonitorDisk{Directory: t.TempDir(), MinFree: 1 << 60}}, nil, "free, and needs"},
		{futago.GroupMonitor{Ping: &futago.MonitorPing{Addresses: []netip.Addr{here, netip.MustParseAddr("127.255.255.255")}}}, func() {}, ""},
		{futago.GroupMonitor{Interface: &futago.MonitorInterface{Name: "none0"}}, nil, "there is no interface none0"},
		{futago.GroupMonitor{NFS: &futago.MonitorNFS{Directory: "/a", Server: "127.0.0.1", Port: 1}}, nil, "does not listen at 127.0.0.1:1"},
	} {
		tc.Name, tc.Interval, tc.Timeout = "look", beat, futago.Duration(patience) // a busy disk takes longer than an interval
		r := run(t, monitor.Options{}, tc.GroupMonitor)
		if tc.harm != nil {
			r.next("look", futago.CheckOK)
			tc.harm()
		}
		if tc.says != "" {
			r.next("look", futago.CheckFailing, tc.says)
		}
	}
}

func TestSamba(t *testing.T) {
	tier.Lab(t)
	if err := samba.Missing(); err != nil {
		t.Skip(err)
	}
	s, err := samba.New(t.Context(), samba.Options{Dir: t.TempDir()})
	if err == nil {
		err = s.Start(t.Context())
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Kill() }) // it may be dead
	configure := func(lines string) {
		t.Helper()
		if err := s.Configure(lines); err != nil {
			t.Fatal(err)
		}
	}
	password := filepath.Join(t.TempDir(), "password")
	write(t, password, samba.Password+"\n")
	m := futago.MonitorSamba{Share: samba.Share, Server: s.Addr.String(), User: samba.User, PasswordFile: password}
	r := run(t, monitor.Options{}, futago.GroupMonitor{Name: "share", Samba: &m, Interval: beat, Timeout: futago.Duration(patience)})
	r.next("share", futago.CheckOK)
	write(t, password, "other")
	r.next("share", futago.CheckFailing, "does not let user")
	write(t, password, samba.Password)
	r.next("share", futago.CheckOK)
	configure("[" + samba.Share + "]\nprintable = yes\nprinting = bsd\nprint command = true")
	r.next("share", futago.CheckFailing, "is no disk: it is a printer")
	// Monitors that begin now, as after a restart, do not take it for what it should be.
	run(t, monitor.Options{}, futago.GroupMonitor{Name: "share", Samba: &m, Interval: beat, Timeout: futago.Duration(patience)}).
		next("share", futago.CheckFailing, "is no disk")
	m.Printer = true
	run(t, monitor.Options{}, futago.GroupMonitor{Name: "share", Samba: &m, Interval: beat, Timeout: futago.Duration(patience)}).next("share", futago.CheckOK)
	configure("")
	r.next("share", futago.CheckOK)
	if err := s.Kill(); err != nil {
		t.Fatal(err)
	}
	r.next("share", futago.CheckFailing, "takes no connections", "start the file server")
}

// An interface that loses its carrier is heard of at once, in namespaces of its own.
func TestInterface(t *testing.T) {
	tier.Lab(t)
	const inside = "FUTAGO_TEST_NAMESPACE"
	if os.Getenv(inside) == "" {
		self, err := os.Executable()
		if err != nil {
			t.Fatal(err)
		}
		cmd := exec.CommandContext(t.Context(), "unshare", "--net", self, "-test.run=^"+t.Name()+"$", "-test.v")
		cmd.Env = append(os.Environ(), inside+"=1")
		out, err := cmd.CombinedOutput()
		if strings.Contains(string(out), "Operation not permitted") {
			t.Skip(string(out))
		}
		if err != nil || !strings.Contains(string(out), "--- PASS") {
			t.Fatalf("%v\n%s", err, out)
		}
		return
	}
	ip := func(command string) {
		t.Helper()
		if out, err := exec.CommandContext(t.Context(), "ip", strings.Fields(command)...).CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
	}
	ip("link add wire0 type veth peer name wire1")
	ip("link set wire0 up")
	ip("link set wire1 up")
	monitorOf := func(name, link string) futago.GroupMonitor {
		return futago.GroupMonitor{Name: name, Interface: &futago.MonitorInterface{Name: link}, Interval: never}
	}
	r := run(t, monitor.Options{}, monitorOf("lan", "wire0"), monitorOf("again", "wire0"))
	ok := map[string]bool{(<-r.changes).Name: true, (<-r.changes).Name: true}
	if !ok["lan"] || !ok["again"] {
		t.Fatal(ok)
	}
	ip("link set wire1 down")
	for range 2 {
		select {
		case s := <-r.changes:
			if s.State != futago.CheckFailing || !strings.Contains(s.Detail, "interface wire0 has no carrier") {
				t.Errorf("%+v", s)
			}
		case <-time.After(patience):
			tier.Missedf(t, "nobody hears of it")
		}
	}
}

func TestNew(t *testing.T) {
	all := []futago.GroupMonitor{
		{Name: "a", TCP: &futago.MonitorTCP{Address: "127.0.0.1:1"}},
		{Name: "b", TCP: &futago.MonitorTCP{Address: "127.0.0.1:1"}, Always: true},
	}
	m, err := monitor.New(monitor.Options{Group: futago.Group{Monitors: all}, Always: true})
	if err != nil || len(m.Statuses()) != 1 || m.Statuses()[0].Name != "b" {
		t.Errorf("%v, %v", m, err)
	}
	for _, bad := range []futago.GroupMonitor{
		{},
		{TCP: &futago.MonitorTCP{Address: "host"}},
		{Samba: &futago.MonitorSamba{Server: "host"}},
		{NFS: &futago.MonitorNFS{Server: "host"}},
	} {
		if _, err := monitor.New(monitor.Options{Group: futago.Group{Monitors: []futago.GroupMonitor{bad}}}); futago.CodeOf(err) != futago.CodeInvalid {
			t.Errorf("%+v: %v", bad, err)
		}
	}
}
