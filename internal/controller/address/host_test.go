package address

import (
	"testing"

	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"
)

// The kernel makes an IPv6 address its own some time after it has agreed to add it.
func TestAdd_IPv6_IsLocalAtOnce(t *testing.T) {
	s := newSite(t)
	s.kernel("a", func(nl *netlink.Handle, eth0 netlink.Link) error {
		h, err := survey(nl)
		if err != nil {
			return err
		}
		l, _ := h.link(eth0.Attrs().Index)
		early := 0
		for range 50 {
			if err := add(nl, l, floating6); err != nil {
				return err
			}
			routes, err := nl.RouteGet(floating6.Addr().AsSlice())
			if err != nil {
				return err
			}
			if routes[0].Type != unix.RTN_LOCAL {
				early++
			}
			if err := remove(nl, l, floating6); err != nil {
				return err
			}
		}
		if early > 10 { // a busy kernel may take longer than add waits
			t.Errorf("%d of 50 times packets for the address would be lost", early)
		}
		return nil
	})
}
