package supervise_test

import (
	"bufio"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/futago/futago/internal/controller/supervise"
	"github.com/futago/futago/internal/test/tier"
)

const ordinary = "nobody" // every Linux has this user

func needRoot(t *testing.T) {
	t.Helper()
	tier.Lab(t)
	if os.Geteuid() != 0 || os.Getenv("FUTAGO_LAB_USERNS") != "" {
		t.Skip("only root can start a process as another user")
	}
}

// statusOf starts a process that tells who it is.
func statusOf(t *testing.T, o supervise.Options) map[string]string {
	t.Helper()
	p, out := start(t, o)
	wait(t, "done", p.Done())
	m := map[string]string{}
	for line := range strings.Lines(out.String()) {
		name, value, _ := strings.Cut(line, ":")
		m[name] = strings.Join(strings.Fields(value), " ")
	}
	return m
}

func TestStart_User(t *testing.T) {
	needRoot(t)
	bind := fmt.Sprintf("%016x", 1<<unix.CAP_NET_BIND_SERVICE)
	o := role("status")
	o.User, o.Capabilities, o.NoNewPrivileges, o.OOMScoreAdjust = ordinary, []uintptr{unix.CAP_NET_BIND_SERVICE}, true, 500
	got := statusOf(t, o)
	for name, want := range map[string]string{
		"Uid": "65534 65534 65534 65534", "Gid": "65534 65534 65534 65534", "Groups": "65534",
		"CapEff": bind, "CapPrm": bind, "NoNewPrivs": "1", "OOMScore": "500", "Home": "/nonexistent",
	} {
		if got[name] != want {
			t.Errorf("%s is %q, not %q", name, got[name], want)
		}
	}
	if d, err := unix.PrctlRetInt(unix.PR_GET_DUMPABLE, 0, 0, 0, 0); d != 1 {
		t.Errorf("it took core dumps away from this process: %d, %v", d, err)
	}
	o = role("status")
	o.User = ordinary
	if got = statusOf(t, o); got["CapEff"] != "0000000000000000" || got["NoNewPrivs"] != "0" {
		t.Errorf("without options: capabilities %s, no_new_privs %s", got["CapEff"], got["NoNewPrivs"])
	}
}

// controllerProcess starts a controller that starts a process.
func controllerProcess(t *testing.T, o orders) (cmd *exec.Cmd, out *bufio.Reader) {
	t.Helper()
	arg, err := json.Marshal(o)
	if err != nil {
		t.Fatal(err)
	}
	cmd = exec.CommandContext(t.Context(), self, string(arg))
	cmd.Env = append(os.Environ(), roleVar+"=controller")
	cmd.Stderr = os.Stderr
	cmd.SysProcAttr = &unix.SysProcAttr{Pdeathsig: unix.SIGKILL}
	r, w, err := os.Pipe() // Wait must not close it
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { r.Close() })
	cmd.Stdout = w
	err = cmd.Start()
	w.Close()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = cmd.Process.Kill() // some tests have waited for it
		_ = cmd.Wait()
	})
	return cmd, bufio.NewReader(r)
}

// line returns what follows a word in the output.
func line(t *testing.T, out *bufio.Reader, word string) string {
	t.Helper()
	return lines(t, out, word)[word]
}

// lines returns what follows each word in the output. The words may come in any order,
// because the controller and its child write to the same pipe.
func lines(t *testing.T, out *bufio.Reader, words ...string) map[string]string {
	t.Helper()
	found := map[string]string{}
	for {
		s, err := out.ReadString('\n')
		for _, word := range words {
			rest, ok := strings.CutPrefix(s, word)
			if ok {
				found[word] = strings.TrimSpace(rest)
			}
		}
		if len(found) == len(words) {
			return found
		}
		if err != nil {
			t.Fatalf("of the lines %q, found only %q: %v", words, found, err)
		}
	}
}

// grantedCopy returns a copy of this binary whose file gives the right to bind low ports.
func grantedCopy(t *testing.T) string {
	t.Helper()
	tier.Lab(t)
	dir := t.TempDir()
	if err := os.Chmod(filepath.Dir(dir), 0o755); err != nil { // for the ordinary user
		t.Fatal(err)
	}
	in, err := os.Open(self)
	if err != nil {
		t.Fatal(err)
	}
	defer in.Close()
	path := filepath.Join(dir, "manager")
	f, err := os.OpenFile(path, os.O_CREATE|os.O_WRONLY, 0o755)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := io.Copy(f, in); err != nil {
		t.Fatal(err)
	}
	if err := f.Close(); err != nil {
		t.Fatal(err)
	}
	// struct vfs_cap_data, version 2, with the effective bit.
	var v [20]byte
	binary.LittleEndian.PutUint32(v[0:], 0x02000001)
	binary.LittleEndian.PutUint32(v[4:], 1<<unix.CAP_NET_BIND_SERVICE)
	if err := unix.Setxattr(path, "security.capability", v[:], 0); err != nil {
		tier.Lacks(t, "file capabilities: %v", err)
	}
	return path
}

// No process may outlive a controller that was killed, whatever changed its rights.
func TestControllerKilled(t *testing.T) {
	for name, o := range map[string]orders{
		"same user":     {Role: "sleep"},
		"other user":    {Role: "sleep", User: ordinary},
		"capabilities":  {Role: "sleep", User: ordinary, Capabilities: []uintptr{unix.CAP_NET_BIND_SERVICE}, NoNewPrivs: true},
		"granted again": {Role: "manager", User: ordinary},
	} {
		t.Run(name, func(t *testing.T) {
			if o.User != "" {
				needRoot(t)
			}
			if o.Role == "manager" {
				o.Path = grantedCopy(t)
			}
			cmd, out := controllerProcess(t, o)
			var pid int
			if _, err := fmt.Sscan(lines(t, out, "started ", "ready")["started "], &pid); err != nil {
				t.Fatal(err)
			}
			t.Cleanup(func() {
				if exists(pid) {
					_ = unix.Kill(pid, unix.SIGKILL)
				}
			})
			if !exists(pid) {
				t.Fatal("the process does not run")
			}
			if err := cmd.Process.Kill(); err != nil {
				t.Fatal(err)
			}
			_ = cmd.Wait()
			until(t, "the process dies", func() bool { return !exists(pid) })
		})
	}
}

// Without CAP_KILL, a process of another user would outlive its controller.
func TestStart_CannotKill(t *testing.T) {
	needRoot(t)
	result := make(chan string)
	go func() {
		defer close(result)
		runtime.LockOSThread() // and not unlocked: the thread with fewer rights ends
		if err := unix.Prctl(unix.PR_CAPBSET_DROP, unix.CAP_KILL, 0, 0, 0); err != nil {
			t.Error(err)
			return
		}
		_, out := controllerProcess(t, orders{Role: "sleep", User: ordinary})
		s, err := out.ReadString('\n')
		if err != nil {
			t.Error(err)
		}
		result <- s
	}()
	if s := <-result; !strings.Contains(s, "lacks CAP_KILL;") {
		t.Errorf("it says %q", s)
	}
}

// memoryGroup makes a control group with little memory.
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
	dir := fmt.Sprintf("%s/futago-test-%d", root, os.Getpid())
	if err := os.Mkdir(dir, 0o755); err != nil {
		tier.Lacks(t, "writable control groups: %v", err)
	}
	t.Cleanup(func() {
		until(t, "the control group is empty", func() bool { return os.Remove(dir) == nil })
	})
	if err := os.WriteFile(dir+"/"+limit, []byte("100M"), 0); err != nil {
		t.Fatal(err)
	}
	return dir
}

func TestExit_OutOfMemory(t *testing.T) {
	dir := memoryGroup(t)
	// The kernel prefers the one with the higher score.
	_, out := controllerProcess(t, orders{Role: "hog", MemoryGroup: dir, OOMScore: 1000})
	if got := line(t, out, "exit: "); got != "killed by the kernel: out of memory" {
		t.Errorf("it was %s", got)
	}
	// A later death of another cause is not blamed on that.
	cmd, out := controllerProcess(t, orders{Role: "sleep", MemoryGroup: dir})
	var pid int
	if _, err := fmt.Sscan(line(t, out, "started "), &pid); err != nil {
		t.Fatal(err)
	}
	if err := unix.Kill(pid, unix.SIGKILL); err != nil {
		t.Fatal(err)
	}
	if got := line(t, out, "exit: "); got != "killed by signal 9" {
		t.Errorf("it was %s", got)
	}
	if err := cmd.Wait(); err != nil {
		t.Error(err)
	}
}

// unified returns a new control group (version 2).
func unified(t *testing.T) string {
	t.Helper()
	tier.Lab(t)
	i := slices.IndexFunc([]string{"/sys/fs/cgroup/unified", "/sys/fs/cgroup"}, func(dir string) bool {
		_, err := os.Stat(dir + "/cgroup.controllers")
		return err == nil
	})
	if i < 0 {
		tier.Lacks(t, "control groups of version 2")
	}
	dir := fmt.Sprintf("%s/futago-test-%d", []string{"/sys/fs/cgroup/unified", "/sys/fs/cgroup"}[i], os.Getpid())
	if err := os.Mkdir(dir, 0o755); err != nil {
		tier.Lacks(t, "writable control groups: %v", err)
	}
	t.Cleanup(func() {
		until(t, "the control group is empty", func() bool { return os.Remove(dir) == nil })
	})
	return dir
}

// A control group finds also what has left the process group, at the end of the
// process and, when its controller was killed, at the start of the next one.
func TestCgroup(t *testing.T) {
	dir := unified(t)
	o := role("family", "leave")
	o.Cgroup = dir + "/manager"
	t.Cleanup(func() {
		until(t, "the control groups are empty", func() bool {
			left, err := filepath.Glob(o.Cgroup + "-*")
			for _, path := range left {
				err = errors.Join(err, os.Remove(path))
			}
			return err == nil
		})
	})
	p, out := start(t, o)
	pid := child(t, out)
	wait(t, "done", p.Done())
	until(t, "the child is killed", func() bool { return !exists(pid) })

	stray := exec.CommandContext(t.Context(), self)
	stray.Env = append(os.Environ(), roleVar+"=sleep")
	if err := stray.Start(); err != nil {
		t.Fatal(err)
	}
	old := dir + "/manager-old"
	if err := os.Mkdir(old, 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(old+"/cgroup.procs", fmt.Append(nil, stray.Process.Pid), 0); err != nil {
		t.Error(err)
	}
	q := role("sleep")
	q.Cgroup = o.Cgroup
	p, _ = startReady(t, q)
	_ = stray.Wait() // ends only when it is killed
	if err := p.Kill(); err != nil {
		t.Error(err)
	}
	wait(t, "done", p.Done())
}

func TestDelegatedCgroup(t *testing.T) {
	tier.Lab(t)
	dir := unified(t)
	ask := func() string {
		d, err := os.Open(dir)
		if err != nil {
			t.Fatal(err)
		}
		defer d.Close()
		cmd := exec.CommandContext(t.Context(), self)
		cmd.Env = append(os.Environ(), roleVar+"=delegated")
		cmd.SysProcAttr = &unix.SysProcAttr{UseCgroupFD: true, CgroupFD: int(d.Fd())}
		out, err := cmd.Output()
		if err != nil {
			t.Fatal(err)
		}
		return strings.TrimSpace(string(out))
	}
	if got := ask(); got != `cgroup ""` {
		t.Errorf("not delegated: %s", got)
	}
	if err := unix.Setxattr(dir, "trusted.delegate", []byte("1"), 0); err != nil {
		tier.Lacks(t, "extended attributes on control groups: %v", err)
	}
	if got, want := ask(), fmt.Sprintf("cgroup %q", dir+"/manager"); got != want {
		t.Errorf("delegated: %s, not %s", got, want)
	}
}
