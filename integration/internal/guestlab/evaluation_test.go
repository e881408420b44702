package guestlab

import (
	"fmt"
	"io"
	"net/http"
	"net/netip"
	"path/filepath"
	"regexp"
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
	say("A hypervisor sees that a virtual machine runs, but not that the web server inside it has died.")
	say("Futago loads probes into the kernel of that machine, the guest, and they report a fault as it happens.")
	say("\n1. Starting two Futago managers, a and b. The host of each runs a guest with a web server: web-a and web-b.")
	say("The guests are emulated, so they take a while to boot.")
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
	probes := healthy()
	say("Each guest now has two probes: httpd reports the exit of the web server, and memory reports a lack of memory.")
	say("\n$ futago probe list\n%s", probes)

	address := func(last byte) netip.Addr {
		a := s.Lab.Addr("a").As4()
		a[3] = last
		return netip.AddrFrom4(a)
	}
	probed, alive := address(240), address(241)
	say("2. Creating two failover groups to compare. Each has one address, which moves to the other host when its monitor fails.")
	say("The group \"probed\" (%s) uses the probes.", probed)
	say("The group \"alive\" (%s) only checks that the hypervisor still runs the guest.", alive)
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
	say("A client requests a page at both addresses, and web-a answers at both.")

	for i, fault := range []struct{ title, guest, command, survivor, reason string }{
		{"Killing the web server", "web-a", "kill httpd", "web-b", `guest web-a: process httpd \(pid \d+\) was killed by signal 9`},
		{"Leaking memory until the kernel kills the web server", "web-b", "get /leak", "web-a", `guest web-b: (Out of memory: Killed process|process httpd \(pid \d+\) was killed)`},
		{"Causing a kernel panic", "web-a", "write /proc/sysrq-trigger c", "web-b", `guest web-a: Kernel panic`},
	} {
		say("\n%d. %s in %s.", 3+i, fault.title, fault.guest)
		m := guests[fault.guest]
		m.do("pid httpd")
		s.shows(`monitor web +ok`, "group", "show", "probed")
		start := time.Now()
		m.send(fault.command)
		served(probed, fault.survivor)
		say("The group \"probed\" has moved its address: %s answers the client after %s.", fault.survivor, time.Since(start).Round(time.Millisecond))
		why := s.shows(fault.reason, "group", "why", "probed")
		say("Futago gives the reason: %s", regexp.MustCompile(fault.reason+".*").FindString(why))
		if fault.guest == "web-a" {
			if got, err := get(client, "http://"+alive.String()); err == nil {
				t.Errorf("%s answers in group alive", got)
			}
			s.shows(`alive +running +a\b`, "group", "list")
			say("The group \"alive\" has noticed nothing: its address still leads to web-a, and the client gets no answer there.")
		}
		if fault.command != "write /proc/sysrq-trigger c" {
			m.reply()
			m.do("start httpd")
			healthy()
			s.futago("group", "clear", "probed")
			say("The web server in %s has been started again, so that guest can take over next time.", fault.guest)
		}
	}
	say("\n6. Futago has stored each report as an event of its guest. Rules can raise alerts from these events.")
	say("\n$ futago probe events web-a\n%s", s.shows("Kernel panic", "probe", "events", "web-a"))
	say("$ futago probe events web-b\n%s", s.shows("Out of memory", "probe", "events", "web-b"))
	say("The probes caught all three faults. The demo now removes its guests and managers. To probe your own guests, see docs/guide/guests.md.")
}
