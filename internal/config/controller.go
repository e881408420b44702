package config

import (
	"net"
	"net/netip"

	"github.com/futago/futago/internal/futago"
)

// ControllerConfig is about the process that supervises this host's manager.
type ControllerConfig struct {
	// Listen is where the other manager's controller reaches this one (mutual TLS).
	Listen string `toml:"listen"`
	// Peers are where the other manager's controller listens, one for each network
	// between the hosts. Left empty: the host of its member link, and the port of
	// Listen.
	Peers []string `toml:"peers"`
	// User that the manager process runs as, when the controller runs as root;
	// "" for the controller's own.
	User string `toml:"user"`
	// SwitchesPerHour is how many switches failing checks may cause in an hour;
	// after that a person has to look. 0 for none.
	SwitchesPerHour int `toml:"switches_per_hour"`
	// Watchdog is the hardware watchdog to feed, like /dev/watchdog; "" for
	// none. It restarts a host whose controller hangs.
	Watchdog string `toml:"watchdog"`
}

// PeerHosts are the hosts in Peers: where the other manager is reached too, over
// other networks.
func (c ControllerConfig) PeerHosts() (hosts []string) {
	for _, a := range c.Peers {
		if h, _, err := net.SplitHostPort(a); err == nil {
			hosts = append(hosts, h)
		}
	}
	return hosts
}

func (c ControllerConfig) validate() error {
	if c.Listen == "" {
		return futago.Errorf(futago.CodeInvalid, "controller.listen is empty").WithAction(`write it like ":7704"; the controllers use it to report failures`)
	}
	for _, a := range c.Peers {
		if _, port, err := net.SplitHostPort(a); err != nil || port == "" {
			return futago.Errorf(futago.CodeInvalid, "controller.peers: %q is not host:port", a)
		}
	}
	if c.SwitchesPerHour < 0 || c.SwitchesPerHour > 60 {
		return futago.Errorf(futago.CodeInvalid, "controller.switches_per_hour = %d is out of range", c.SwitchesPerHour).WithAction("use 0 to 60")
	}
	return nil
}

// FloatingConfig holds the addresses that the leader's host has beside its own.
// It must be the same on both managers.
type FloatingConfig struct {
	// Addresses with the length of their network's prefix, IPv4 or IPv6, like
	// "192.0.2.10/24". Each goes to the interface with an address in that
	// network, or to Interface.
	Addresses []netip.Prefix `toml:"addresses"`
	// Interface that takes the addresses; "" to find it by the network.
	Interface string `toml:"interface"`
	// Take, Release and Check are programs for clouds where an address moves by
	// a call to their API. They run as the controller's user, with the address
	// as their argument, or with none when there are no addresses here. Exit
	// status 0 is success, for Check: this host has it.
	Take    string `toml:"take"`
	Release string `toml:"release"`
	Check   string `toml:"check"`
}

// Used reports whether there is anything to move.
func (c FloatingConfig) Used() bool { return len(c.Addresses) > 0 || c.Take != "" }

func (c FloatingConfig) validate() error {
	seen := map[netip.Addr]bool{}
	for _, p := range c.Addresses {
		a := p.Addr()
		switch {
		case !p.IsValid() || !a.IsGlobalUnicast() || a.Is4In6() || a.Zone() != "":
			return futago.Errorf(futago.CodeInvalid, "floating.addresses: %s is not a valid address of a host", p).WithAction(`write it like "192.0.2.10/24"`)
		case p == p.Masked() && !p.IsSingleIP():
			return futago.Errorf(futago.CodeInvalid, "floating.addresses: %s is a network, not an address in it", p).WithAction(`write it like "192.0.2.10/24"`)
		case seen[a]:
			return futago.Errorf(futago.CodeInvalid, "floating.addresses: %s is listed twice", a)
		}
		seen[a] = true
	}
	if (c.Take == "") != (c.Release == "") {
		return futago.Errorf(futago.CodeInvalid, "floating.take and floating.release must be set together")
	}
	return nil
}
