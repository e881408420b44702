package address

import (
	"net/netip"
	"time"

	"github.com/vishvananda/netlink"
)

// Taken returns an error if another host answers for an address. It changes nothing, and leaves
// other faults, such as a missing interface, to the controller.
func Taken(prefix netip.Prefix, device string) error {
	p := &place{prefix: prefix}
	host, err := survey(&netlink.Handle{})
	if err != nil || p.attach(host, device) != nil {
		return nil //nolint:nilerr // as said
	}
	defer p.wire.close()
	claimants, _ := p.wire.ask(time.Second)
	for _, mac := range claimants {
		if !host.owns(mac) {
			return p.foreign(mac)
		}
	}
	return nil
}
