package fileserver_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/futago/futago/integration/lab"
	"github.com/futago/futago/internal/failover/host/fileserver"
)

// healthy starts monitors of nothing, which never give up.
func healthy(t *testing.T, h *lab.Host, id string) process {
	t.Helper()
	p := start(t, h, fileserver.Samba, id, "-s", "data", "-i", "1", "-c", "10000")
	p.says(": 72 ")
	return p
}

// control runs a command about a monitor and returns the numbers that it says.
func control(t *testing.T, h *lab.Host, well bool, args ...string) (says, log string) {
	t.Helper()
	p := start(t, h, fileserver.Samba, args...)
	return strings.Join(p.ends(well), " "), p.Process.Log()
}

func TestControl(t *testing.T) {
	t.Parallel()
	l := lab.New(t, lab.Config{Hosts: []string{"a"}})
	h := l.Host("a")
	m := healthy(t, h, "One")
	other := healthy(t, h, "one") // IDs are case-sensitive

	if _, log := control(t, h, true, "One", "-disp"); log != fmt.Sprintln(m.PID()) {
		t.Errorf("-disp prints %q, the monitor is %d", log, m.PID())
	}
	if says, _ := control(t, h, false, "One", "-s", "data"); says != "14" {
		t.Errorf("a second monitor says %s", says)
	}
	if says, _ := control(t, h, false, "One", "-del"); says != "14" || !m.Running() {
		t.Errorf("-del of a running monitor says %s", says)
	}

	for range 2 { // again is no error
		control(t, h, true, "One", "-pause")
	}
	m.says(": 7 ")
	before := strings.Count(m.Process.Log(), "\n")
	for range 2 {
		control(t, h, true, "One", "-continue")
	}
	m.says(": 8 ")
	if n := strings.Count(m.Process.Log(), "\n"); n < before+2 {
		t.Errorf("%d lines, and %d after the pause", before, n)
	}

	control(t, h, true, "One", "-stop", "30")
	if got := m.ends(true); got[len(got)-1] != "3" || !slices.Contains(got, "7") || !slices.Contains(got, "8") {
		t.Errorf("the monitor says %v", got)
	}
	if says, _ := control(t, h, false, "One", "-stop"); says != "15" {
		t.Errorf("-stop of none says %s", says)
	}
	if !other.Running() {
		t.Error("the other one has ended, too")
	}
}

// A monitor that hangs is not said to be ended, and one that was killed blocks nobody.
func TestControl_FrozenAndKilled(t *testing.T) {
	t.Parallel()
	l := lab.New(t, lab.Config{Hosts: []string{"a"}})
	h := l.Host("a")
	m := healthy(t, h, "x")
	if err := m.Freeze(); err != nil {
		t.Fatal(err)
	}
	if says, _ := control(t, h, false, "x", "-stop", "1"); says != "15" {
		t.Errorf("-stop of a frozen one says %s", says)
	}
	if err := m.Kill9(); err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(h.Scratch(), "monitors-a", "x")
	if _, err := os.Stat(file); err != nil {
		t.Fatal("nothing is left of it:", err)
	}
	for _, action := range []string{"-disp", "-pause", "-continue", "-stop"} {
		if says, _ := control(t, h, false, "x", action); says != "15" {
			t.Errorf("%s of a dead one says %s", action, says)
		}
	}
	control(t, h, true, "x", "-del")
	if _, err := os.Stat(file); err == nil {
		t.Error("-del leaves it")
	}

	// The next one needs no -del.
	m = healthy(t, h, "x")
	if err := m.Kill9(); err != nil {
		t.Fatal(err)
	}
	again := healthy(t, h, "x")
	control(t, h, true, "x", "-stop")
	again.ends(true)
}

// churnVar is the directory in which this program registers and ends that, many times.
const churnVar = "FUTAGO_TEST_CHURN"

// Also while others come and go, there is one monitor for an ID.
func TestRegister_Churn(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	var all []*exec.Cmd
	for range 4 {
		cmd := exec.CommandContext(t.Context(), "/proc/self/exe")
		cmd.Env = append(os.Environ(), churnVar+"="+dir)
		cmd.Stderr = os.Stderr
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		all = append(all, cmd)
	}
	for _, cmd := range all {
		if err := cmd.Wait(); err != nil {
			t.Error("two were registered at once:", err)
		}
	}
}

// Of many that start at once, one is the monitor.
func TestRegister_Race(t *testing.T) {
	t.Parallel()
	l := lab.New(t, lab.Config{Hosts: []string{"a"}})
	h := l.Host("a")
	var all []process
	for range 8 {
		all = append(all, start(t, h, fileserver.NFS, "x", "-d", "/data", "-c", "10000"))
	}
	running := func() (n int) {
		for _, p := range all {
			if p.Running() {
				n++
			}
		}
		return n
	}
	for _, p := range all {
		for p.Running() && !strings.Contains(p.Process.Log(), ": 1 ") {
			_ = unix.Nanosleep(&unix.Timespec{Nsec: 1e6}, nil)
		}
	}
	if n := running(); n != 1 {
		t.Errorf("%d monitors run", n)
	}
	for _, p := range all {
		if !p.Running() && !strings.Contains(p.Process.Log(), ": 14 ") {
			t.Error(p.Process.Log())
		}
	}
}
