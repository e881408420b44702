package guestlab

import (
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/futago/futago/internal/failover/guest/qemu"
)

// newPairSite has the pair vms of the nodes p1 and p2, which form the scope KVM.
func newPairSite(t *testing.T, dir string) site {
	s := newSite(t, dir, "p1", "p2")
	s.futago("scope", "set", "KVM")
	for _, node := range []string{"p1", "p2"} {
		s.futago("node", "set", node, "--platform", "linux", "--address", s.Lab.Addr(node).String(), "--scope", "KVM")
		s.Enrol(node, nil)
		s.Start(node)
		s.StartGroups(node)
	}
	s.set("pair", "{name: vms, nodes: [p1, p2]}")
	return s
}

func TestProbeMovesAGroupOfAPair(t *testing.T) {
	t.Parallel()
	bin, dir := guestBinary(t), shortDir(t)
	s := newPairSite(t, dir)
	services := map[string]*exec.Cmd{}
	for _, node := range []string{"p1", "p2"} {
		service, name := probedHost(t, bin, filepath.Join(dir, node, qemu.Subdirectory), "on-"+node)
		services[node] = service
		s.futago("node", "set", "on-"+node, "--platform", "linux")
		s.futago("probe", "load", "on-"+node, "process", name, "--name", "service", "--hypervisor", "KVM")
	}
	s.set("group", `
name: shop
pair: vms
resources: [{name: nothing, exec: {start: "true"}}]
monitors: [{name: web, interval: 1h, guest_probe: {guests: [on-p1, on-p2], probes: [service]}}]`)
	s.shows(`monitor web +ok`, "group", "show", "shop")
	s.shows(`shop .*running +p1\b`, "group", "list")
	must(t, services["p1"].Process.Kill())
	s.shows(`shop .*running +p2\b`, "group", "list")
	s.shows(`guest on-p1: .*process svc1`, "group", "why", "shop")
	s.shows(`service: process svc1\d+ \(pid \d+\)`, "probe", "events", "on-p1")
}

// The nodes share one libvirtd, so only one of them may run the group.
func TestVMOnANode(t *testing.T) {
	dir := shortDir(t)
	uri, image := startLibvirt(t, dir), buildImage(t)
	s := newPairSite(t, dir)
	devices, err := qemu.Dir(filepath.Join(dir, "p1", qemu.Subdirectory)).LibvirtXML("g")
	must(t, errors.Join(err, write(dir+"/g.xml", fmt.Sprintf(domainXML, image.Kernel, image.Initrd, bootLine("g"), devices))))
	run(t, "virsh", "-c", uri, "define", dir+"/g.xml")
	t.Cleanup(func() { _ = exec.Command("virsh", "-c", uri, "destroy", "g").Run() }) //nolint:noctx // the test's context has ended
	s.futago("node", "set", "g", "--platform", "linux")
	s.set("guest", "{name: g, hypervisor: KVM, probes: [{name: httpd, process: {names: [httpd]}}]}")
	s.set("group", fmt.Sprintf(`
name: shop
pair: vms
hosts: [p1]
stop_within: 2m
unfenced: true
resources: [{name: vm, vm: {domain: g, uri: %q}}]
monitors: [{name: web, target: vm, guest_probe: {guests: [g], probes: [httpd]}}]`, uri))
	s.shows(`g +running .*p1 .* httpd +process +loaded`, "probe", "list", "g")
	s.shows(`monitor web +ok`, "group", "show", "shop")
	s.futago("group", "stop", "shop")
	s.shows(`shop .*stopped`, "group", "list")
	state := run(t, "env", "LC_ALL=C", "virsh", "-c", uri, "domstate", "--reason", "g")
	if !strings.Contains(state, "shut off (shutdown)") {
		t.Errorf("the domain is %s after the stop", state)
	}
}
