package guestlab

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/futago/futago/internal/failover/guest/qemu"
	"github.com/futago/futago/internal/test/tier"
)

// probedHost runs futago-guest on this machine as the guest node, beside a service with a unique name.
func probedHost(t *testing.T, bin, sockets, node string) (service *exec.Cmd, name string) {
	if os.Geteuid() != 0 || !strings.Contains(read("/proc/filesystems"), "tracefs") {
		tier.Lacks(t, "root on a kernel with tracefs")
	}
	dir, name := t.TempDir(), fmt.Sprint("svc", node[len(node)-1:], os.Getpid())
	must(t, os.MkdirAll(sockets, 0o755))
	must(t, os.Symlink("/bin/sleep", filepath.Join(dir, name)))
	service = exec.CommandContext(t.Context(), filepath.Join(dir, name), "600")
	must(t, service.Start())
	t.Cleanup(func() { _ = service.Wait() })
	daemon(t, bin, "--dir", dir+"/state", "--listen", filepath.Join(sockets, node+".serial"))
	return service, name
}

// Each manager's host probes itself, with whatever this kernel has, and an exit moves a group.
func TestHost(t *testing.T) {
	t.Parallel()
	bin, dir := guestBinary(t), shortDir(t)
	s := newSite(t, dir)
	s.set("rule", "{name: exits, priority: critical, event: {tag: guest-probe, pattern: 'service: process'}}")
	services := map[string]*exec.Cmd{}
	for _, host := range []string{"a", "b"} {
		service, name := probedHost(t, bin, filepath.Join(dir, host, qemu.Subdirectory), "host-"+host)
		services[host] = service
		s.StartGroups(host)
		s.futago("node", "set", "host-"+host, "--platform", "linux")
		s.futago("probe", "load", "host-"+host, "process", name, "--name", "service")
		s.shows(`running +manager `+host+` .* service +process +loaded +`+name, "probe", "list", "host-"+host)
	}
	if _, err := s.try("probe", "load", "host-a", "tracepoint", "sched:none"); err == nil || !strings.Contains(err.Error(), "has no tracepoint sched:none") {
		t.Errorf("an unknown tracepoint: %v", err)
	}
	must(t, absent(s.futago("guest", "show", "host-a"), "none"))

	s.set("group", `
name: shop
resources: [{name: nothing, exec: {start: "true"}}]
monitors: [{name: web, interval: 1h, guest_probe: {guests: [host-a, host-b], probes: [service]}}]`)
	s.shows(`monitor web +ok`, "group", "show", "shop")
	s.shows(`shop +running +a\b`, "group", "list")
	must(t, services["a"].Process.Kill())
	s.shows(`shop +running +b\b`, "group", "list")
	s.shows(`guest host-a: .*process svca`, "group", "why", "shop")
	t.Log(s.shows(`service: process svca\d+ \(pid \d+\)`, "probe", "events", "host-a"))
	s.shows(`critical.*exits on host-a`, "alert", "list")
}

// The status says why an agent may not host a guest. Once it may, a record starts a job.
func TestAgentHost(t *testing.T) {
	t.Parallel()
	bin, s := guestBinary(t), newSite(t, shortDir(t))
	s.futago("node", "set", "kvm", "--platform", "linux", "--address", "192.0.2.99") // that of another host
	// A token for this node alone would keep it despite the address.
	s.Enrol("kvm", nil)
	service, name := probedHost(t, bin, filepath.Join(s.Path("kvm"), qemu.Subdirectory), "kvm")
	s.Start("kvm")
	s.futago("probe", "load", "kvm", "process", name, "--name", "service", "--wait", "0s")
	s.shows(`absent .* agent kvm may not host the guest, because it serves no node; see futago agents`, "probe", "list")
	s.futago("node", "set", "kvm", "--address", s.Lab.Addr("kvm").String())
	s.shows(`absent .* agent kvm may not host the guest, because the guest has no hypervisor`, "probe", "list")
	s.futago("probe", "load", "kvm", "process", name, "--name", "service", "--hypervisor", "kvm")
	s.shows(`running +agent kvm .* loaded +`+name, "probe", "list")

	started := s.jobOnExit("service")
	must(t, service.Process.Kill())
	started(fmt.Sprint("kvm ", service.Process.Pid))
}

// jobOnExit defines a trigger for the exits of a probe. Its job writes the guest's node and the
// process ID, and started waits for that.
func (s site) jobOnExit(probe string) (started func(want string)) {
	file := s.Scratch("job")
	s.set("jobs", `{id: repair, jobs: [{id: note, on: kvm, run: {command: "echo {{trigger.node}} {{trigger.pid}} >>`+file+`"}}]}`)
	s.set("trigger", `{name: exit, start: {unit: repair}, event: {kinds: [customtrap], pattern: '^`+probe+`: process \S+ \(pid (?P<pid>\d+)\)'}}`)
	return func(want string) {
		s.TB.Helper()
		await(s.TB, "the job", func() error {
			if got := read(file); got != want {
				return fmt.Errorf("it wrote %q, want %q", got, want)
			}
			return nil
		})
		s.futago("trigger", "disable", "exit")
	}
}
