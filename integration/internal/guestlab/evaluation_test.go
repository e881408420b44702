package guestlab

import (
	"fmt"
	"io"
	"net/http"
	"net/netip"
	"path/filepath"
	"testing"
	"time"

	"github.com/futago/futago/internal/failover/guest/qemu"
)

// Both groups are one floating address. Group alive has the check of a conventional cluster
// manager: the hypervisor still runs the guest.
const groupsYAML = `
name: probed
resources: [{name: address, address: {address: %s}}]
monitors:
  - {name: web, interval: 1m, moves: 10, guest_probe: {guests: [web-a, web-b], probes: [httpd, memory]}}
---
name: alive
resources: [{name: address, address: {address: %s}}]
monitors:
  - {name: guest, interval: 200ms, timeout: 1m, tcp: {address: "127.0.0.1:4444"}}
`

func get(c *http.Client, url string) (string, error) {
	res, err := c.Get(url) //nolint:noctx // the client has a timeout
	if err != nil {
		return "", err
	}
	defer res.Body.Close()
	b, err := io.ReadAll(res.Body)
	return string(b), err
}

// Two guests, one on each manager's host, serve HTTP as one cluster. make demo-guest runs this.
func TestEvaluation(t *testing.T) {
	say := func(format string, args ...any) { fmt.Fprintf(t.Output(), format+"\n", args...) }
	say("Starting two managers, and on each host a virtual machine with a web server.")
	image, dir := buildImage(t), shortDir(t)
	s := newSite(t, dir)
	guests := map[string]*machine{}
	for host, channel := range map[string]string{"a": qemu.Serial, "b": qemu.Ring} {
		name := "web-" + host
		guests[name] = boot(t, s.Lab.Host(host), image, filepath.Join(dir, host, qemu.Subdirectory), name, channel,
			"-nic", "user,model=virtio-net-pci,restrict=on,hostfwd=tcp::80-:80", "-qmp", "tcp:127.0.0.1:4444,server=on,wait=off")
		s.StartGroups(host)
		s.futago("node", "set", name, "--platform", "linux")
		s.set("guest", "{name: "+name+", probes: [{name: httpd, process: {names: [httpd]}}, {name: memory, memory: {}}]}")
	}
	healthy := func() string {
		return s.shows(`^GUEST.*\n(web-. +running .*\+console .* loaded *(httpd)?\n){4}$`, "probe", "list")
	}
	say("$ futago probe list\n%s", healthy())

	address := func(last byte) netip.Addr {
		a := s.Lab.Addr("a").As4()
		a[3] = last
		return netip.AddrFrom4(a)
	}
	probed, alive := address(240), address(241)
	s.set("group", fmt.Sprintf(groupsYAML, netip.PrefixFrom(probed, 24), netip.PrefixFrom(alive, 24)))
	client := &http.Client{Timeout: 500 * time.Millisecond, Transport: &http.Transport{DialContext: s.Lab.Host("d1").DialContext, DisableKeepAlives: true}}
	served := func(at netip.Addr, by string) {
		t.Helper()
		await(t, "an answer of "+by, func() error {
			got, err := get(client, "http://"+at.String())
			if err == nil && got != by {
				return fmt.Errorf("%s answers", got)
			}
			return err
		})
	}
	served(probed, "web-a")
	served(alive, "web-a")
	say("A client reaches web-a at %s (failover by probe) and at %s (failover by a guest-alive check).", probed, alive)

	for _, fault := range []struct{ title, guest, command, survivor, reason string }{
		{"Killing the web server", "web-a", "kill httpd", "web-b", `guest web-a: process httpd \(pid \d+\) was killed by signal 9`},
		{"Leaking memory until the OOM killer strikes", "web-b", "get /leak", "web-a", `guest web-b: (Out of memory: Killed process|process httpd \(pid \d+\) was killed)`},
		{"Causing a kernel panic", "web-a", "write /proc/sysrq-trigger c", "web-b", `guest web-a: Kernel panic`},
	} {
		say("\n%s in %s.", fault.title, fault.guest)
		m := guests[fault.guest]
		m.do("pid httpd")
		s.shows(`monitor web +ok`, "group", "show", "probed")
		start := time.Now()
		m.send(fault.command)
		served(probed, fault.survivor)
		say("%s serves the client after %s.", fault.survivor, time.Since(start).Round(time.Millisecond))
		s.shows(fault.reason, "group", "why", "probed")
		if fault.guest == "web-a" {
			if got, err := get(client, "http://"+alive.String()); err == nil {
				t.Errorf("%s answers in group alive", got)
			}
			s.shows(`alive +running +a\b`, "group", "list")
			say("The guest-alive check has seen nothing: its address still leads to web-a, and its client gets no answer.")
		}
		if fault.command != "write /proc/sysrq-trigger c" {
			m.reply()
			m.do("start httpd")
			healthy()
			s.futago("group", "clear", "probed")
		}
	}
	say("\n$ futago probe events web-a\n%s", s.shows("Kernel panic", "probe", "events", "web-a"))
	say("$ futago probe events web-b\n%s", s.shows("Out of memory", "probe", "events", "web-b"))
}
