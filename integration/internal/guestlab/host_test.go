package guestlab

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/config"
	"github.com/futago/futago/integration/rig"
	"github.com/futago/futago/internal/guest/qemu"
)

// Each manager's host probes itself, with whatever this kernel has, and an exit moves a group.
func TestHost(t *testing.T) {
	bin, dir := guestBinary(t), shortDir(t)
	if os.Geteuid() != 0 || !strings.Contains(read("/proc/filesystems"), "tracefs") {
		t.Skip("needs root and a kernel with tracefs")
	}
	s := site{rig.New(t, rig.Options{
		Binary: rig.Binary(t), Heartbeat: 1500 * time.Millisecond, Settings: rig.Settings(nil),
		Configure: func(host string, c *config.Config) { c.Groups.RunDir = filepath.Join(dir, host) },
	})}
	s.set("rule", "{name: exits, priority: critical, event: {tag: guest-probe, pattern: 'service: process'}}")
	services := map[string]*exec.Cmd{}
	for _, host := range []string{"a", "b"} {
		sockets, name := filepath.Join(dir, host, qemu.Subdirectory), fmt.Sprint("svc", host, os.Getpid())
		must(t, os.MkdirAll(sockets, 0o755))
		must(t, os.Symlink("/bin/sleep", filepath.Join(dir, name)))
		service := exec.CommandContext(t.Context(), filepath.Join(dir, name), "600")
		must(t, service.Start())
		t.Cleanup(func() { _ = service.Wait() })
		services[host] = service
		daemon(t, bin, "--dir", dir+"/state-"+host, "--listen", sockets+"/host-"+host+".serial")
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
