package realserver

import (
	"bufio"
	"context"
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"net/netip"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/futago/futago/internal/failover/lb"
	"github.com/futago/futago/internal/futago"
)

// inspect checks what a role needs of the host. It changes nothing and sends no packet.
func inspect(ctx context.Context, r *lb.Role) (list []lb.Finding) {
	destination := r.Address
	switch {
	case r.Forwarding == futago.ForwardNAT:
		destination, list = r.Server.Addr(), append(list, returnRoute(ctx, r))
	case !r.Address.IsUnspecified():
		list = inspectAddress(r)
	}
	if r.Server.Port() != 0 && !listens(r.Protocol, netip.AddrPortFrom(destination, r.Server.Port())) {
		list = append(list, lb.Findf(lb.Warning, "no process listens on %s %s or the wildcard address; packets need one, or a redirect rule",
			r.Protocol, netip.AddrPortFrom(destination, r.Server.Port())))
	}
	if r.Process != "" && findProcess(r.Process) == 0 {
		list = append(list, lb.Findf(lb.Warning, "no process is named %q", r.Process))
	}
	return list
}

func inspectAddress(r *lb.Role) (list []lb.Finding) {
	failed := func(format string, args ...any) { list = append(list, lb.Findf(lb.Failed, format, args...)) }
	device, holders := deviceOf(r), devicesWith(r.Address)
	if len(holders) == 0 {
		failed("it lacks the address %s; set setup: true, or run ip address add %s dev %s", r.Address, setting{Address: r.Address}.prefix(), device)
	}
	if device != "lo" && !(setting{Device: device}).holds() {
		failed("%s is not up; run modprobe %s and ip link set %[1]s up", device, modules[device])
	} else if device == "tunl0" && effective(device, "rp_filter") == 1 {
		failed("strict reverse path filtering drops tunnelled packets; set net.ipv4.conf.tunl0.rp_filter = 2")
	}
	for _, uplink := range devicesWith(r.Server.Addr()) {
		switch {
		case slices.Contains(holders, uplink):
			failed("%s is on %s, where it competes with the director; move it to %s", r.Address, uplink, device)
		case r.Address.Is6():
		case !slices.Contains([]int{1, 2, 8}, effective(uplink, "arp_ignore")):
			failed("it would answer ARP requests for %s on %s; set net.ipv4.conf.all.arp_ignore = 1", r.Address, uplink)
		case effective(uplink, "arp_announce") != 2:
			failed("it would announce %s in ARP requests on %s; set net.ipv4.conf.all.arp_announce = 2", r.Address, uplink)
		}
	}
	if len(list) == 0 {
		list = append(list, lb.Findf(lb.OK, "it has %s on %s and does not announce it", r.Address, strings.Join(holders, " and ")))
	}
	return list
}

// effective returns the value of a sysctl that applies to a device.
func effective(device, name string) int {
	all, _ := strconv.Atoi(sysctl("all/" + name))
	own, _ := strconv.Atoi(sysctl(device + "/" + name))
	return max(all, own)
}

// returnRoute asks the kernel how a reply to a distant client would leave the host.
func returnRoute(ctx context.Context, r *lb.Role) lb.Finding {
	client := "198.51.100.1" // from the ranges for documentation
	if r.Server.Addr().Is6() {
		client = "2001:db8:ffff::1"
	}
	var routes []struct {
		Gateway netip.Addr `json:"gateway"`
	}
	out, err := run(ctx, "ip", "-json", "route", "get", client, "from", r.Server.Addr().String())
	if err == nil {
		err = json.Unmarshal(out, &routes)
	}
	const fix = "with NAT, replies must pass the director: make a floating address of the group its gateway"
	switch {
	case err != nil:
		return lb.Findf(lb.Warning, "it has no usable default route (%v); %s", err, fix)
	case len(routes) == 0 || !routes[0].Gateway.IsValid():
		return lb.Findf(lb.Warning, "its default route has no gateway; %s", fix)
	case !slices.Contains(r.Gateways, routes[0].Gateway):
		return lb.Findf(lb.Warning, "its replies leave through %s; %s", routes[0].Gateway, fix)
	}
	return lb.Findf(lb.OK, "its replies return through %s", routes[0].Gateway)
}

// listens reports whether a socket accepts packets to an address. An unspecified one matches any.
func listens(protocol futago.VirtualProtocol, at netip.AddrPort) bool {
	state, table := "0A", "/proc/net/tcp" // LISTEN
	if protocol == "udp" {
		state, table = "07", "/proc/net/udp" // not connected
	}
	for _, name := range []string{table, table + "6"} {
		if scanSockets(name, state, func(local netip.AddrPort) bool {
			a := local.Addr().Unmap()
			return local.Port() == at.Port() && (a == at.Addr() || at.Addr().IsUnspecified() || a.IsUnspecified() && (a.Is6() || at.Addr().Is4()))
		}) {
			return true
		}
	}
	return false
}

// scanSockets reports whether a socket in a state matches. A busy server's table is large, so
// it is not read into memory.
func scanSockets(table, state string, match func(local netip.AddrPort) bool) bool {
	f, err := os.Open(table)
	if err != nil {
		return false
	}
	defer f.Close()
	for lines := bufio.NewScanner(f); lines.Scan(); {
		var slot, local, remote, st string
		if n, _ := fmt.Sscan(lines.Text(), &slot, &local, &remote, &st); n == 4 && st == state && match(parseSocket(local)) {
			return true
		}
	}
	return false
}

// parseSocket reads ADDRESS:PORT in hexadecimal. The address consists of native-endian 32-bit words.
func parseSocket(text string) netip.AddrPort {
	address, port, _ := strings.Cut(text, ":")
	words, _ := hex.DecodeString(address) // anything else yields an invalid address
	for i := 0; i+4 <= len(words); i += 4 {
		binary.NativeEndian.PutUint32(words[i:], binary.BigEndian.Uint32(words[i:]))
	}
	a, _ := netip.AddrFromSlice(words)
	p, _ := strconv.ParseUint(port, 16, 16)
	return netip.AddrPortFrom(a, uint16(p))
}
