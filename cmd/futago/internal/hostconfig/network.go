package hostconfig

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"net/netip"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/lazy"
)

// HostNetwork are the host's settings that futago setup can change.
type HostNetwork struct {
	HostName  string       `help:"Set the host name."`
	Address   netip.Addr   `help:"The existing address at which the other hosts reach this one. Default: the interface's first." placeholder:"IP" xor:"address"`
	Static    netip.Prefix `help:"Give the interface this static address, with systemd-networkd." placeholder:"CIDR" xor:"address"`
	Interface string       `help:"Network interface. Default: that of the default route, or else the first."`
	Gateway   netip.Addr   `help:"Default gateway, with --static." placeholder:"IP"`
	DNS       []netip.Addr `help:"Name servers, with --static." placeholder:"IP"`
	NTP       []string     `help:"Set the time servers of systemd-timesyncd." placeholder:"HOST"`
}

var (
	hostNamePattern = lazy.MustCompile(`^[A-Za-z0-9]([A-Za-z0-9.-]{0,62}[A-Za-z0-9])?$`)
	serverPattern   = lazy.MustCompile(`^[A-Za-z0-9.:-]{1,253}$`)
)

func (h *HostNetwork) CheckValues() error {
	if h.HostName != "" && !hostNamePattern.MatchString(h.HostName) {
		return futago.Errorf(futago.CodeInvalid, "%q is not a valid host name", h.HostName)
	}
	for _, server := range h.NTP {
		if !serverPattern.MatchString(server) {
			return futago.Errorf(futago.CodeInvalid, "%q is not a valid time server", server)
		}
	}
	switch {
	case !h.Static.IsValid() && (h.Gateway.IsValid() || len(h.DNS) > 0):
		return futago.Errorf(futago.CodeInvalid, "a gateway or name server needs a static address")
	case h.Static.IsValid() && !h.Static.Addr().IsGlobalUnicast():
		return futago.Errorf(futago.CodeInvalid, "%s is not a valid host address", h.Static)
	case h.Gateway.IsValid() && !h.Gateway.IsLinkLocalUnicast() && !h.Static.Contains(h.Gateway):
		return futago.Errorf(futago.CodeInvalid, "the gateway %s is outside %s", h.Gateway, h.Static.Masked())
	}
	return nil
}

func (h *HostNetwork) Link() (netlink.Link, error) {
	if h.Interface != "" {
		l, err := netlink.LinkByName(h.Interface)
		if err != nil {
			return nil, futago.Errorf(futago.CodeInvalid, "interface %q does not exist", h.Interface).WithAction("see ip link")
		}
		return l, nil
	}
	if r, ok := DefaultRoute(); ok {
		return netlink.LinkByIndex(r.LinkIndex)
	}
	links, err := netlink.LinkList()
	if i := slices.IndexFunc(links, func(l netlink.Link) bool { return l.Attrs().EncapType == "ether" }); i >= 0 {
		return links[i], nil
	}
	return nil, futago.Errorf(futago.CodeInvalid, "this host has no network interface").Wrap(err)
}

func DefaultRoute() (netlink.Route, bool) {
	routes, _ := netlink.RouteList(nil, netlink.FAMILY_ALL) // only a default is lost
	for _, r := range routes {
		if r.Gw != nil && (r.Dst == nil || r.Dst.IP.IsUnspecified()) {
			return r, true
		}
	}
	return netlink.Route{}, false
}

// HostAddress is an address of this host. A dynamic one is leased by DHCP or autoconfiguration.
type HostAddress struct {
	netip.Prefix
	dynamic bool
}

// AddressesOf lists the usable addresses of a link, or of all links if it is nil.
func AddressesOf(l netlink.Link) (list []HostAddress) {
	all, _ := netlink.AddrList(l, netlink.FAMILY_ALL) // callers report a missing address
	for _, a := range all {
		if p, err := netip.ParsePrefix(a.IPNet.String()); err == nil && p.Addr().IsGlobalUnicast() && a.Flags&unix.IFA_F_TENTATIVE == 0 {
			list = append(list, HostAddress{p, a.Flags&unix.IFA_F_PERMANENT == 0})
		}
	}
	return list
}

// Published returns the address at which the other hosts reach this one.
func (h *HostNetwork) Published() (netip.Addr, error) {
	if want := cmp.Or(h.Address, h.Static.Addr()); want.IsValid() {
		if !slices.ContainsFunc(AddressesOf(nil), func(a HostAddress) bool { return a.Addr() == want }) {
			return want, futago.Errorf(futago.CodeUnavailable, "this host does not have the address %s", want).WithAction("check the address and the interface's link")
		}
		return want, nil
	}
	l, err := h.Link()
	if err != nil {
		return netip.Addr{}, err
	}
	if list := AddressesOf(l); len(list) > 0 {
		return list[0].Addr(), nil
	}
	return netip.Addr{}, futago.Errorf(futago.CodeInvalid, "interface %s has no address", l.Attrs().Name).WithAction("give it a static address")
}

func (h *HostNetwork) Apply(ctx context.Context) error {
	err := h.CheckValues()
	if err == nil && h.Static.IsValid() {
		err = h.applyStatic(ctx)
	}
	if err == nil && h.HostName != "" {
		err = System(ctx, "hostnamectl", "set-hostname", h.HostName)
	}
	if err == nil && len(h.NTP) > 0 {
		if err = WriteSystemFile(timeServersFile, "[Time]\n"+h.timeServersLine()+"\n"); err == nil {
			err = System(ctx, "systemctl", "restart", "systemd-timesyncd")
		}
	}
	return err
}

const timeServersFile = "/etc/systemd/timesyncd.conf.d/futago.conf"

func (h *HostNetwork) timeServersLine() string { return "NTP=" + strings.Join(h.NTP, " ") }

func networkFile(link string) string { return "/etc/systemd/network/05-futago-" + link + ".network" }

// staticLines returns the lines of a .network file that the flags set.
func (h *HostNetwork) staticLines() []string {
	lines := []string{"Address=" + h.Static.String()}
	if h.Gateway.IsValid() {
		lines = append(lines, "Gateway="+h.Gateway.String())
	}
	for _, server := range h.DNS {
		lines = append(lines, "DNS="+server.String())
	}
	return lines
}

func (h *HostNetwork) applyStatic(ctx context.Context) error {
	l, err := h.Link()
	if err != nil {
		return err
	}
	if System(ctx, "systemctl", "is-active", "systemd-networkd") != nil {
		return futago.Errorf(futago.CodeInvalid, "a static address needs systemd-networkd").WithAction("set the address with this host's own network tools")
	}
	name := l.Attrs().Name
	// KeepConfiguration preserves floating addresses when networkd restarts.
	lines := []string{"[Match]", "Name=" + name, "[Network]", "KeepConfiguration=static"}
	lines = append(lines, h.staticLines()...)
	kept, err := h.inherited(ctx, l)
	lines = append(lines, kept...)
	if err != nil { // as with an older systemd
		fmt.Fprintf(os.Stderr, "Warning: the current settings of %s cannot be read (%v). Check its name servers, time servers and routes.\n", name, err)
	}
	if err := WriteSystemFile(networkFile(name), strings.Join(lines, "\n")+"\n"); err != nil {
		return err
	}
	if err := System(ctx, "networkctl", "reload"); err != nil {
		return err
	}
	return cli.Retry(ctx, time.Minute, func() error {
		if !slices.Contains(AddressesOf(l), HostAddress{Prefix: h.Static}) {
			return futago.Errorf(futago.CodeUnavailable, "interface %s did not get the address %s", name, h.Static).WithAction("check its link; see networkctl status %s", name)
		}
		return nil
	})
}

// DynamicAddressWarning is empty unless host stands for a leased address of this host.
func DynamicAddressWarning(ctx context.Context, host string) string {
	leased := slices.DeleteFunc(AddressesOf(nil), func(a HostAddress) bool { return !a.dynamic })
	if len(leased) == 0 {
		return ""
	}
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	resolved, _ := net.DefaultResolver.LookupNetIP(ctx, "ip", host) // an unknown name gets no warning
	for _, a := range leased {
		if slices.ContainsFunc(resolved, func(r netip.Addr) bool { return r.Unmap() == a.Addr() }) {
			return fmt.Sprintf("Warning: %s is a DHCP or other dynamic address. If it changes, the other\nhosts cannot reach this one. Use a static address or a DHCP reservation.\n", a.Addr())
		}
	}
	return ""
}

func WarnDynamicAddress(e *cli.Env, hostPort string) {
	if host, _, err := net.SplitHostPort(hostPort); err == nil {
		fmt.Fprint(e.Err, DynamicAddressWarning(e.Ctx, host))
	}
}

func (h *HostNetwork) HostDifference(n member.Node) string {
	name, _ := os.Hostname() // an unknown name differs
	address := HostOf(n.Members[n.Member].Cluster)
	wanted := cmp.Or(h.Address, h.Static.Addr())
	switch {
	case h.HostName != "" && !strings.EqualFold(h.HostName, name):
		return fmt.Sprintf("its host name is %q", name)
	case wanted.IsValid() && wanted.String() != address:
		return "its address is " + address
	case len(h.NTP) > 0 && !hasLines(timeServersFile, h.timeServersLine()):
		return "it has other time servers"
	case h.Static.IsValid() && !h.hasStatic():
		return "it has other network settings"
	}
	return ""
}

func (h *HostNetwork) hasStatic() bool {
	l, err := h.Link()
	return err == nil && hasLines(networkFile(l.Attrs().Name), h.staticLines()...)
}

// hasLines reports whether a file that setup has written contains all the lines.
func hasLines(path string, lines ...string) bool {
	text, _ := os.ReadFile(path) // a missing file has none
	have := strings.Split(string(text), "\n")
	return !slices.ContainsFunc(lines, func(line string) bool { return !slices.Contains(have, line) })
}

func HostOf(hostPort string) string {
	host, _, _ := net.SplitHostPort(hostPort) // "" matches no host
	return host
}
