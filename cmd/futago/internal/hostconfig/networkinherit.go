package hostconfig

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net"
	"net/netip"
	"os/exec"

	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"
)

// linkSettings are what DHCP or a seed has given an interface, as networkctl reports it.
type linkSettings struct {
	DNS, NTP []struct {
		Address []byte
		Server  string
	}
	SearchDomains []struct{ Domain string }
}

// inherited returns the lines of a .network file that keep an interface's settings, except those
// that the options replace. They continue the section [Network].
func (h *HostNetwork) inherited(ctx context.Context, l netlink.Link) ([]string, error) {
	var have linkSettings
	out, err := exec.CommandContext(ctx, "networkctl", "--json=short", "status", l.Attrs().Name).Output() //nolint:gosec // the kernel's name
	routes, errRoutes := netlink.RouteList(l, netlink.FAMILY_ALL)
	err = cmp.Or(err, errRoutes, json.Unmarshal(out, &have))
	return append(h.keep(have, AddressesOf(l), routes), "[Link]", fmt.Sprint("MTUBytes=", l.Attrs().MTU)), err
}

func (h *HostNetwork) keep(have linkSettings, addresses []HostAddress, routes []netlink.Route) (lines []string) {
	otherFamily := func(a netip.Addr) bool { return a.IsValid() && a.Unmap().Is4() != h.Static.Addr().Is4() }
	for _, a := range addresses {
		if !a.dynamic && otherFamily(a.Addr()) {
			lines = append(lines, "Address="+a.String())
		}
	}
	for _, s := range have.DNS {
		if len(h.DNS) == 0 {
			lines = append(lines, "DNS="+net.IP(s.Address).String())
		}
	}
	for _, s := range have.NTP {
		if len(h.NTP) == 0 {
			lines = append(lines, "NTP="+cmp.Or(s.Server, net.IP(s.Address).String()))
		}
	}
	for _, d := range have.SearchDomains {
		lines = append(lines, "Domains="+d.Domain)
	}
	for _, r := range routes {
		gateway, _ := netip.AddrFromSlice(r.Gw)
		isDefault := r.Dst == nil || r.Dst.IP.IsUnspecified()
		if h.Static.Contains(gateway.Unmap()) && (!isDefault || !h.Gateway.IsValid()) || otherFamily(gateway) && r.Protocol == unix.RTPROT_STATIC {
			lines = append(lines, "[Route]", "Gateway="+r.Gw.String(), fmt.Sprint("Metric=", r.Priority))
			if !isDefault {
				lines = append(lines, "Destination="+r.Dst.String())
			}
		}
	}
	return lines
}
