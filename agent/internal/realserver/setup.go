package realserver

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"os/exec"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/failover/lb"
	"github.com/futago/futago/internal/futago"
)

const commandTime = 20 * time.Second

// setting is one property of the host: a sysctl, an address on a device, or a device that is up.
type setting struct {
	Sysctl  string     `json:"sysctl,omitempty"` // below net.ipv4.conf, such as all/arp_ignore
	Device  string     `json:"device,omitempty"`
	Address netip.Addr `json:"address,omitzero"`
}

// change is a setting that the agent made. Old is a sysctl's previous value.
type change struct {
	setting
	Old string `json:"old,omitempty"`
}

// accepted lists the values of each sysctl that work. The first is the one to set.
var accepted = map[string][]string{
	"all/arp_ignore":   {"1", "2"},
	"all/arp_announce": {"2"},
	"tunl0/rp_filter":  {"2"}, // the higher of this and all/rp_filter applies
}

var modules = map[string]string{"tunl0": "ipip", "ip6tnl0": "ip6_tunnel"}

// deviceOf returns the device that holds the service's address.
func deviceOf(r *lb.Role) string {
	switch {
	case r.Forwarding != futago.ForwardTun:
		return "lo"
	case r.Address.Is6():
		return "ip6tnl0"
	}
	return "tunl0"
}

// settingsOf returns what a role needs. The address is last, so that the host never answers ARP for it.
func settingsOf(r *lb.Role) (list []setting) {
	if r.Forwarding == futago.ForwardNAT || !r.Address.IsGlobalUnicast() {
		return nil
	}
	if r.Address.Is4() {
		list = append(list, setting{Sysctl: "all/arp_ignore"}, setting{Sysctl: "all/arp_announce"})
	}
	device := deviceOf(r)
	if device != "lo" {
		list = append(list, setting{Device: device})
	}
	if device == "tunl0" {
		list = append(list, setting{Sysctl: "tunl0/rp_filter"})
	}
	return append(list, setting{Device: device, Address: r.Address})
}

// reconcile makes the host match the plan, and inspects the result.
func (h *Host) reconcile(ctx context.Context) (report lb.Report) {
	wanted := map[setting]bool{}
	for _, r := range h.state.Plan.Roles {
		in := lb.Inspection{Target: r.Target, Request: r.Request}
		if r.Setup {
			for _, s := range settingsOf(&r) {
				wanted[s] = true
				if in.SetupError != "" {
					continue
				}
				if err := h.apply(ctx, s); err != nil {
					in.SetupError = err.Error()
					h.warn("cannot set up this host for "+r.Service, err)
				}
			}
		}
		in.Findings = inspect(ctx, &r)
		report.Inspections = append(report.Inspections, in)
	}
	if err := h.undo(ctx, wanted); err != nil {
		h.warn("cannot undo the setup of a real server", err)
	}
	return report
}

// apply makes a setting unless the host has it. It records the change first.
func (h *Host) apply(ctx context.Context, s setting) error {
	if s.holds() {
		return nil
	}
	if !slices.ContainsFunc(h.state.Changes, func(c change) bool { return c.setting == s }) {
		h.state.Changes = append(h.state.Changes, change{s, sysctl(s.Sysctl)})
		if err := h.save(); err != nil {
			h.state.Changes = h.state.Changes[:len(h.state.Changes)-1]
			return err
		}
	}
	switch {
	case s.Sysctl != "":
		return setSysctl(s.Sysctl, accepted[s.Sysctl][0])
	case s.Address.Is6(): // it must not become the source of the host's own connections
		return ip(ctx, "address", "add", s.prefix(), "dev", s.Device, "nodad", "preferred_lft", "0")
	case s.Address.Is4():
		return ip(ctx, "address", "add", s.prefix(), "dev", s.Device, "scope", "host")
	}
	if _, err := net.InterfaceByName(s.Device); err != nil {
		if _, err := run(ctx, "modprobe", modules[s.Device]); err != nil {
			return err
		}
	}
	return ip(ctx, "link", "set", s.Device, "up")
}

// undo reverts the changes that are no longer wanted: addresses first, so that the ARP
// settings outlast them. It stops at the first failure.
func (h *Host) undo(ctx context.Context, wanted map[setting]bool) error {
	for _, addresses := range []bool{true, false} {
		for _, c := range slices.Backward(slices.Clone(h.state.Changes)) {
			if wanted[c.setting] || c.Address.IsValid() != addresses {
				continue
			}
			if err := c.revert(ctx); err != nil {
				return err
			}
			h.state.Changes = slices.DeleteFunc(h.state.Changes, func(other change) bool { return other == c })
			if err := h.save(); err != nil {
				return err
			}
		}
	}
	return nil
}

func (c change) revert(ctx context.Context) error {
	switch {
	case !c.holds(): // an operator has changed it since
		return nil
	case c.Sysctl != "":
		return setSysctl(c.Sysctl, c.Old)
	case c.Address.IsValid():
		return ip(ctx, "address", "delete", c.prefix(), "dev", c.Device)
	}
	return ip(ctx, "link", "set", c.Device, "down")
}

func (s setting) prefix() string { return netip.PrefixFrom(s.Address, s.Address.BitLen()).String() }

// holds reports whether the host has the setting.
func (s setting) holds() bool {
	switch {
	case s.Sysctl != "":
		return slices.Contains(accepted[s.Sysctl], sysctl(s.Sysctl))
	case s.Address.IsValid():
		return slices.Contains(devicesWith(s.Address), s.Device)
	}
	device, err := net.InterfaceByName(s.Device)
	return err == nil && device.Flags&net.FlagUp != 0
}

// devicesWith returns the devices that have an address.
func devicesWith(a netip.Addr) (names []string) {
	devices, _ := net.Interfaces() // a failure shows as a missing address
	for _, d := range devices {
		addresses, _ := d.Addrs()
		if slices.ContainsFunc(addresses, func(have net.Addr) bool { n, ok := have.(*net.IPNet); return ok && n.IP.Equal(a.AsSlice()) }) {
			names = append(names, d.Name)
		}
	}
	return names
}

const sysctlDir = "/proc/sys/net/ipv4/conf/"

// sysctl returns "" for one that does not exist.
func sysctl(name string) string {
	value, _ := os.ReadFile(sysctlDir + name)
	return strings.TrimSpace(string(value))
}

func setSysctl(name, value string) error { return os.WriteFile(sysctlDir+name, []byte(value), 0) }

func ip(ctx context.Context, args ...string) error {
	_, err := run(ctx, "ip", args...)
	return err
}

func run(ctx context.Context, program string, args ...string) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, commandTime)
	defer cancel()
	out, err := exec.CommandContext(ctx, program, args...).Output()
	if exit, ok := errors.AsType[*exec.ExitError](err); ok && len(exit.Stderr) > 0 {
		err = errors.New(strings.TrimSpace(string(exit.Stderr)))
	}
	if err != nil {
		return nil, fmt.Errorf("%s %s: %w", program, strings.Join(args, " "), err)
	}
	return out, nil
}
