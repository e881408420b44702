package guestlab

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/integration/lab"
	"github.com/futago/futago/integration/rig"
	"github.com/futago/futago/internal/guest/qemu"
)

// buildObjects compiles the shipped examples, and the module of faults.
func buildObjects(t *testing.T, release string) (dir string) {
	dir = t.TempDir()
	must(t, os.CopyFS(dir, os.DirFS("../../../internal/guest/examples")))
	must(t, os.CopyFS(dir, os.DirFS("testdata")))
	must(t, write(dir+"/Kbuild", read(dir+"/Kbuild")+"\nobj-m += faults.o\n"))
	run(t, "make", "-j2", "-C", "/usr/src/linux-headers-"+release, "M="+dir)
	run(t, "clang", "-O2", "-g", "-target", "bpf", "-c", dir+"/exec.bpf.c", "-o", dir+"/exec.bpf.o")
	module, err := os.ReadFile(dir + "/futago_example.ko")
	must(t, err)
	must(t, os.WriteFile(dir+"/foreign.ko", bytes.ReplaceAll(module, []byte("vermagic="+release[:1]), []byte("vermagic=2")), 0o600))
	return dir
}

// An agent hosts one guest, and an operator uses every type of probe on it.
func TestProbes(t *testing.T) {
	image := buildImage(t)
	objects := buildObjects(t, strings.TrimPrefix(filepath.Base(image.Kernel), "vmlinuz-"))
	s := site{rig.New(t, rig.Options{Binary: rig.Binary(t), Heartbeat: 1500 * time.Millisecond, Settings: rig.Settings(nil), Lab: lab.Config{Hosts: []string{"a", "b", "w", "kvm"}}})}
	s.futago("node", "set", "kvm", "--platform", "linux")
	s.futago("node", "set", "web1", "--platform", "linux")
	s.Enrol("kvm", nil, "kvm")
	s.Start("kvm")
	m := boot(t, s.Lab.Host("kvm"), image, filepath.Join(s.Path("kvm"), qemu.Subdirectory), "web1", qemu.Serial,
		"-drive", "if=virtio,format=raw,rerror=report,file.driver=blkdebug,file.inject-error.0.event=read_aio,file.image.driver=null-co")
	s.set("rule", "{name: guest, priority: critical, event: {tag: guest-probe, severity: err}}")
	s.set("guest", `
name: web1
hypervisor: kvm
probes:
  - {name: httpd, process: {names: [httpd]}}
  - {name: crashes, process: {}}
  - {name: memory, memory: {}}
  - {name: disk, disk: {}}
  - {name: network, network: {retransmits: 1}}
  - {name: kernel, kernel: {}}`)
	allLoaded := func(n int) {
		t.Helper()
		s.shows(fmt.Sprintf(`^GUEST.*\n(web1 +running +agent kvm +serial\+console .* loaded.*\n){%d}$`, n), "probe", "list", "web1")
	}
	recorded := func(pattern string) string {
		t.Helper()
		return s.shows(pattern, "probe", "events", "web1", "-n", "1000")
	}
	load := func(args ...string) {
		t.Helper()
		if out := s.futago(append([]string{"probe", "load", "web1", "--wait", patience.String()}, args...)...); !strings.Contains(out, "is loaded") {
			t.Fatal(args, out)
		}
	}
	pid := m.do("pid httpd")
	allLoaded(6)

	t.Log("an exit is one record with its status, although it takes two paths; threads are none")
	m.do("get /thread")
	m.do("get /exit")
	recorded(`httpd: process httpd \(pid ` + pid + `\) exited with code 3`)
	s.shows("no process httpd is running", "probe", "list")

	t.Log("the other built-in groups")
	m.do("read /dev/vda")
	m.do("blackhole")
	recorded(`disk: I/O error, dev vda`)
	recorded(`network: TCP retransmissions: 1, the last to 192.0.2.2:9`)
	m.do("link-down hole")
	if out := recorded(`network: link hole is down`); strings.Count(out, "process httpd") != 1 {
		t.Errorf("want one exit:\n%s", out)
	}
	s.shows(`critical.*guest`, "alert", "list")

	t.Log("what the kernel rejects leaves nothing behind")
	kprobes := m.do("read /sys/kernel/tracing/kprobe_events")
	for want, args := range map[string][]string{
		"has no symbol no_such_function": {"kprobe", "no_such_function"},
		"rejects the filter":             {"kprobe", "do_mkdirat", "--filter", "nothing == 1"},
		"has no tracepoint sched:none":   {"tracepoint", "sched:none"},
		"was built for Linux 2.":         {"module", objects + "/foreign.ko"},
	} {
		if _, err := s.try(append([]string{"probe", "load", "web1", "--wait", patience.String()}, args...)...); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v: got %v, want %q", args, err, want)
		}
	}
	allLoaded(6)
	if now := m.do("read /sys/kernel/tracing/kprobe_events"); now != kprobes || strings.Contains(m.do("read /proc/modules"), "futago") {
		t.Errorf("something is still loaded: %s", now)
	}

	t.Log("a tracepoint, a BPF object and a module, restored after futago-guest was killed")
	load("tracepoint", "sched:sched_process_exec", "--filter", `filename ~ "*httpd"`)
	load("bpf", objects+"/exec.bpf.o")
	load("module", objects+"/futago_example.ko", "symbol=vfs_mkdir")
	m.do("kill futago-guest")
	old := m.do("pid futago-guest")
	await(t, "the exit of futago-guest", func() error { return absent(m.do("read /proc/"+old+"/comm"), "futago") })
	m.do("start futago-guest")
	recorded(`(?s)connected over serial.*connected over serial`)
	allLoaded(9)
	m.do("start httpd")
	m.do("mkdir /tmp/one")
	recorded(`sched_process_exec: sched:sched_process_exec \(pid \d+\) filename="/httpd"`)
	recorded(` exec: httpd`)
	recorded(`futago_example: \w+ \(pid \d+\) called vfs_mkdir`)
	s.futago("probe", "unload", "web1", "futago_example")
	await(t, "the module's removal", func() error { return absent(m.do("read /proc/modules"), "futago") })

	t.Log("an exit arrives while user space is stopped")
	pid = m.do("pid httpd")
	m.do("stop-all")
	m.do("kill httpd")
	recorded(`httpd: process httpd \(pid ` + pid + `\) was killed by signal 9 \(SIGKILL\)`)
	m.do("continue-all")
	recorded(`crashes: process httpd \(pid ` + pid + `\) was killed`)

	t.Log("a kprobe loads without free memory or processes")
	m.do("start httpd")
	m.do("exhaust")
	recorded(`memory: Out of memory: Killed process \d+ \(httpd\)`)
	load("kprobe", "do_mkdirat", "path=+0(+0($arg2)):string", "mode=$arg3:u16", "--filter", `path ~ "*two"`)
	m.do("mkdir /tmp/filtered")
	m.do("mkdir /tmp/two")
	must(t, absent(recorded(`do_mkdirat \(pid \d+\) path="/tmp/two" mode=448`), "filtered"))
	m.do("release")
	status := m.do("read /proc/" + m.do("pid futago-guest") + "/status")
	if t.Logf("futago-guest holds %d kB", field(status, "VmRSS:")); field(status, "VmLck:") < field(status, "VmRSS:") || field(status, "VmRSS:") > 20<<10 {
		t.Errorf("futago-guest is not locked in memory, or exceeds 20 MB:\n%s", status)
	}

	t.Log("an oops, a hung task and a panic")
	m.do("write /proc/sys/kernel/hung_task_timeout_secs 1")
	load("module", objects+"/faults.ko")
	recorded(`kernel: Oops: 0000 \[#1\]`)
	recorded(`kernel: INFO: task hanger:\d+ blocked`)
	m.send("write /proc/sysrq-trigger c")
	recorded(`crit.*guest: Kernel panic - not syncing: sysrq triggered crash`)
	s.shows(`web1 +panicked`, "probe", "list")
}

func absent(text, word string) error {
	if strings.Contains(text, word) {
		return fmt.Errorf("%q is in:\n%s", word, text)
	}
	return nil
}
