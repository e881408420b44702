package loader

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"

	"golang.org/x/sys/unix"

	"github.com/futago/futago/internal/failover/guest"
	"github.com/futago/futago/internal/futago"
)

const defaultRetransmits = 100

func (p *probe) loadNetwork(def *guest.Network) error {
	e, err := p.l.event("tcp:tcp_retransmit_skb")
	if err != nil {
		return err
	}
	every := cmp.Or(def.Retransmits, defaultRetransmits)
	address, port := e.field("daddr_v6"), e.field("dport")
	err = p.follow(e, sampling{period: uint64(every), pages: 2}, func(s sample) {
		ip, _ := netip.AddrFromSlice(address.bytes(s.raw))
		p.report(futago.SeverityWarning, fmt.Sprintf("TCP retransmissions: %d, the last to %s", every, netip.AddrPortFrom(ip.Unmap(), uint16(port.number(s.raw)))))
	})
	if err != nil {
		return err
	}
	return p.followLinks()
}

// followLinks compares the interfaces after each netlink notification.
func (p *probe) followLinks() error {
	fd, err := unix.Socket(unix.AF_NETLINK, unix.SOCK_RAW|unix.SOCK_CLOEXEC|unix.SOCK_NONBLOCK, unix.NETLINK_ROUTE)
	if err != nil {
		return err
	}
	f := os.NewFile(uintptr(fd), "netlink")
	p.onUnload(f.Close)
	if err := unix.Bind(fd, &unix.SockaddrNetlink{Family: unix.AF_NETLINK, Groups: unix.RTMGRP_LINK}); err != nil {
		return err
	}
	before, err := linksUp()
	if err != nil {
		return err
	}
	p.readers.Go(func() {
		for buf := make([]byte, 64); ; {
			if _, err := f.Read(buf); err != nil && !errors.Is(err, unix.ENOBUFS) {
				return
			}
			now, err := linksUp()
			if err != nil {
				continue
			}
			for name, up := range now {
				if up && !before[name] {
					p.report(futago.SeverityNotice, "link "+name+" is up")
				}
			}
			for name, up := range before {
				if up && !now[name] {
					p.report(futago.SeverityError, "link "+name+" is down")
				}
			}
			before = now
		}
	})
	return nil
}

func linksUp() (map[string]bool, error) {
	all, err := net.Interfaces()
	up := map[string]bool{}
	for _, i := range all {
		up[i.Name] = i.Flags&net.FlagRunning != 0
	}
	return up, err
}
