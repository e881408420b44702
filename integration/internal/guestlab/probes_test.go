package guestlab

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/integration/internal/vmimage"
	"github.com/futago/futago/internal/failover/guest/qemu"
	"github.com/futago/futago/internal/test/tier"
)

// buildObjects compiles the shipped examples and the sources in testdata.
func buildObjects(t *testing.T, release string) (dir string) {
	dir = t.TempDir()
	must(t, os.CopyFS(dir, os.DirFS("../../../internal/failover/guest/examples")))
	must(t, os.CopyFS(dir, os.DirFS("testdata")))
	must(t, write(dir+"/Kbuild", read(dir+"/Kbuild")+"\nobj-m += faults.o\n"))
	run(t, "make", "-j2", "-C", "/usr/src/linux-headers-"+release, "M="+dir)
	for object, args := range map[string][]string{"exec": {dir + "/exec.bpf.c"}, "sections": {dir + "/sections.bpf.c"}, "unsafe": {dir + "/sections.bpf.c", "-DUNSAFE"}} {
		run(t, "clang", append(args, "-O2", "-g", "-target", "bpf", "-c", "-o", dir+"/"+object+".bpf.o")...)
	}
	module, err := os.ReadFile(dir + "/futago_example.ko")
	must(t, err)
	must(t, os.WriteFile(dir+"/foreign.ko", bytes.ReplaceAll(module, []byte("vermagic="+release[:1]), []byte("vermagic=2")), 0o600))
	must(t, os.WriteFile(dir+"/permanent.ko", bytes.ReplaceAll(module, []byte("cleanup_module"), []byte("another_symbol")), 0o600))
	return dir
}

// probed is the guest web1 and the cluster that probes it.
type probed struct {
	site
	*machine
	t       *testing.T
	image   vmimage.Image
	objects string
	dir     string // of the managers' run directories
	place   string // the pattern of the guest's host and channel
}

// An agent hosts one guest, and an operator uses every type of probe on it.
func TestProbes(t *testing.T) {
	t.Parallel()
	p := &probed{t: t, image: buildImage(t), dir: shortDir(t), place: `agent kvm +serial\+console`}
	p.objects = buildObjects(t, strings.TrimPrefix(filepath.Base(p.image.Kernel), "vmlinuz-"))
	p.site = newSite(t, p.dir)
	p.futago("node", "set", "kvm", "--platform", "linux", "--address", p.Lab.Addr("kvm").String())
	p.futago("node", "set", "web1", "--platform", "linux")
	p.Enrol("kvm", nil, "kvm")
	p.Start("kvm")
	p.machine = boot(t, p.Lab.Host("kvm"), p.image, filepath.Join(p.Path("kvm"), qemu.Subdirectory), "web1", qemu.Serial,
		"-drive", "if=virtio,format=raw,rerror=report,file.driver=blkdebug,file.inject-error.0.event=read_aio,file.image.driver=null-co")
	p.set("rule", "{name: guest, priority: critical, event: {tag: guest-probe, severity: err}}")
	p.set("guest", `
name: web1
hypervisor: kvm
probes:
  - {name: httpd, process: {names: [httpd]}}
  - {name: crashes, process: {}}
  - {name: memory, memory: {}}
  - {name: disk, disk: {}}
  - {name: network, network: {retransmits: 1}}
  - {name: kernel, kernel: {}}`)
	type step struct {
		title string
		run   func()
	}
	steps := []step{
		{"an exit is one record although it takes two paths, and starts a job", p.exit},
		{"disk and network", p.diskAndNetwork},
		{"what the kernel rejects leaves nothing behind", p.rejections},
		{"custom probes, restored after futago-guest was killed", p.custom},
		{"a record waits for an agent that restarts", p.agentRestart},
		{"an exit arrives while user space is stopped", p.stoppedUserSpace},
		{"a kprobe loads without free memory or processes", p.exhaustion},
		{"a hung task, an oops and a panic", p.kernelFaults},
	}
	if *long { // each is another boot
		steps = append(steps, step{"probes are restored after a reboot", p.reboot},
			step{"probes follow a move to a manager's host, where only QMP reports a panic", p.move})
	}
	start := time.Now()
	for _, step := range steps {
		t.Logf("%3.0f s: %s", time.Since(start).Seconds(), step.title)
		step.run()
	}
}

func (p *probed) allLoaded(n int) {
	p.t.Helper()
	p.shows(fmt.Sprintf(`^GUEST.*\n(web1 +running +%s .* loaded.*\n){%d}$`, p.place, n), "probe", "list", "web1")
}

func (p *probed) recorded(pattern string) string {
	p.t.Helper()
	return p.shows(pattern, "probe", "events", "web1", "-n", "1000")
}

func (p *probed) tryLoad(args []string) (string, error) {
	return p.try(append([]string{"probe", "load", "web1", "--wait", patience.String()}, args...)...)
}

func (p *probed) load(args ...string) {
	p.t.Helper()
	out, err := p.tryLoad(args)
	switch {
	case err == nil && strings.Contains(out, "is stored"): // the guest has not answered yet
		tier.Missedf(p.t, "%v: %s", args, out)
	case err != nil || !strings.Contains(out, "is loaded"):
		p.t.Fatalf("%v: %v %s", args, err, out)
	}
}

func (p *probed) removed(module string) {
	p.t.Helper()
	await(p.t, "the module's removal", func() error { return absent(p.do("read /proc/modules"), module) })
}

// killed returns the pattern of the record that the web server's death will cause.
func (p *probed) killed(probe string) string {
	return probe + `: process httpd \(pid ` + p.do("pid httpd") + `\) was killed by signal 9 \(SIGKILL\)`
}

func (p *probed) exit() {
	started, pid := p.jobOnExit("httpd"), p.do("pid httpd")
	p.allLoaded(6)
	p.do("get /thread")
	p.do("get /exit")
	p.recorded(`httpd: process httpd \(pid ` + pid + `\) exited with code 3`)
	p.shows("no process httpd is running", "probe", "list")
	started("web1 " + pid)
}

func (p *probed) diskAndNetwork() {
	p.do("read /dev/vda")
	p.do("blackhole")
	p.recorded(`disk: I/O error, dev vda`)
	p.recorded(`network: TCP retransmissions: 1, the last to 192.0.2.2:9`)
	p.do("link-down hole")
	if out := p.recorded(`network: link hole is down`); strings.Count(out, "process httpd") != 1 {
		p.t.Errorf("want one exit:\n%s", out)
	}
	p.shows(`critical.*guest`, "alert", "list")
}

func (p *probed) rejections() {
	kprobes := p.do("read /sys/kernel/tracing/kprobe_events")
	for want, args := range map[string][]string{
		"has no symbol no_such_function": {"kprobe", "no_such_function"},
		"Invalid register name":          {"kprobe", "do_mkdirat", "x=%nothing"},
		"rejects the filter":             {"kprobe", "do_mkdirat", "--filter", "nothing == 1"},
		"has no tracepoint sched:none":   {"tracepoint", "sched:none"},
		"invalid mem access":             {"bpf", p.objects + "/unsafe.bpf.o"},
		"was built for Linux 2.":         {"module", p.objects + "/foreign.ko"},
		"could never be unloaded":        {"module", p.objects + "/permanent.ko"},
		"futago_example needs a symbol":  {"module", p.objects + "/futago_example.ko", "symbol=no_such_function"},
	} {
		if out, err := p.tryLoad(args); err == nil && strings.Contains(out, "is stored") {
			tier.Missedf(p.t, "%v: %s", args, out)
		} else if err == nil || !strings.Contains(err.Error(), want) {
			p.t.Errorf("%v: got %v, want %q", args, err, want)
		}
	}
	p.allLoaded(6)
	if now := p.do("read /sys/kernel/tracing/kprobe_events"); now != kprobes || strings.Contains(p.do("read /proc/modules"), "futago") {
		p.t.Errorf("something is still loaded: %s", now)
	}
}

func (p *probed) custom() {
	p.load("tracepoint", "sched:sched_process_exec", "--filter", `filename ~ "*httpd"`)
	p.load("kretprobe", "vfs_mkdir", "result=$retval:s32")
	p.load("bpf", p.objects+"/exec.bpf.o")
	p.load("bpf", p.objects+"/sections.bpf.o")
	p.load("module", p.objects+"/futago_example.ko", "symbol=vfs_mkdir")
	p.do("kill futago-guest")
	old := p.do("pid futago-guest")
	await(p.t, "the exit of futago-guest", func() error { return absent(p.do("read /proc/"+old+"/comm"), "futago") })
	p.do("start futago-guest")
	p.recorded(`(?s)connected over serial.*connected over serial`)
	p.allLoaded(11)
	p.do("start httpd")
	p.do("mkdir /tmp/one")
	p.recorded(`sched_process_exec: sched:sched_process_exec \(pid \d+\) filename="/httpd"`)
	p.recorded(`vfs_mkdir: vfs_mkdir \(pid \d+\) result=0`)
	p.recorded(` exec: httpd`)
	p.recorded(`futago_example: \w+ \(pid \d+\) called vfs_mkdir`)
	for _, section := range []string{"kprobe", "kretprobe", "tracepoint"} {
		p.recorded(`sections: ` + section)
	}
	p.futago("probe", "unload", "web1", "sections")
	p.futago("probe", "unload", "web1", "futago_example")
	p.removed("futago_example")
	p.allLoaded(9)
}

func (p *probed) agentRestart() {
	must(p.t, p.Process("kvm").Kill9())
	await(p.t, "the guest's view of its port", func() error {
		return absent(p.do("port "+qemu.Serial), "host_connected: 1")
	})
	record := p.killed("httpd")
	p.do("kill httpd")
	p.Start("kvm")
	p.recorded(record)
	p.do("start httpd")
	p.shows(`httpd +process +loaded +httpd\n`, "probe", "list")
	p.allLoaded(9)
}

func (p *probed) stoppedUserSpace() {
	named, crash := p.killed("httpd"), p.killed("crashes")
	p.do("stop-all")
	await(p.t, "the stop of futago-guest", func() error {
		if status := p.do("read /proc/" + p.do("pid futago-guest") + "/status"); !strings.Contains(status, "T (stopped)") {
			return errors.New(status)
		}
		return nil
	})
	p.do("kill httpd")
	p.recorded(named)
	p.recorded(crash)
	p.do("continue-all")
}

func (p *probed) exhaustion() {
	p.do("start httpd")
	p.do("start idler")
	p.do("exhaust")
	p.recorded(`memory: Out of memory: Killed process \d+ \(httpd\)`)
	p.load("kprobe", "do_mkdirat", "path=+0(+0($arg2)):string", "mode=$arg3:u16", "--filter", `path ~ "*two"`)
	p.do("mkdir /tmp/filtered")
	p.do("mkdir /tmp/two")
	must(p.t, absent(p.recorded(`do_mkdirat \(pid \d+\) path="/tmp/two" mode=448`), "filtered"))
	p.do("release")
	status := p.do("read /proc/" + p.do("pid futago-guest") + "/status")
	p.t.Logf("futago-guest has held %d kB", field(status, "VmHWM:"))
	if field(status, "VmLck:") < field(status, "VmRSS:") || field(status, "VmHWM:") > 20<<10 {
		p.t.Errorf("futago-guest is not locked in memory, or exceeds 20 MB:\n%s", status)
	}
}

func (p *probed) kernelFaults() {
	p.load("module", p.objects+"/faults.ko")
	p.do("write /proc/sys/kernel/hung_task_warnings -1") // on a loaded machine, other tasks could use up the default ten
	p.do("write /proc/sys/kernel/hung_task_timeout_secs 1")
	p.recorded(`kernel: INFO: task hanger:\d+ blocked`)
	p.do("write /proc/sys/kernel/hung_task_timeout_secs 0")
	p.load("module", p.objects+"/faults.ko", "oops=1") // after an oops, the kernel reports no hung tasks
	p.recorded(`kernel: Oops: 0000 \[#1\]`)
	p.recorded(`crashes: process oopser`)
	p.futago("probe", "unload", "web1", "faults")
	p.removed("faults")
	p.send("write /proc/sysrq-trigger c")
	p.recorded(`crit.*guest: Kernel panic - not syncing: sysrq triggered crash`)
	p.shows(`web1 +panicked`, "probe", "list")
}

func (p *probed) reboot() {
	p.reset()
	p.allLoaded(10)
	p.do("mkdir /tmp/reboot-two")
	p.recorded(`path="/tmp/reboot-two"`)
}

func (p *probed) move() {
	must(p.t, p.process.Kill9())
	p.recorded(`guest: the guest has stopped or left this host`)
	p.StartGroups("b")
	p.place = `manager b +ring`
	p.machine = boot(p.t, p.Lab.Host("b"), p.image, filepath.Join(p.dir, "b", qemu.Subdirectory), "web1", qemu.Ring, "-append", plainBootLine("web1"))
	p.allLoaded(10)
	p.do("mkdir /tmp/move-two")
	p.recorded(`path="/tmp/move-two"`)
	p.send("write /proc/sysrq-trigger c")
	p.recorded(`crit.*guest: Kernel panic, reported by the hypervisor`)
}

func absent(text, word string) error {
	if strings.Contains(text, word) {
		return fmt.Errorf("%q is in:\n%s", word, text)
	}
	return nil
}
