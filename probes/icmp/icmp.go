// Package icmp looks whether a host answers an echo request, as ping does.
package icmp

import (
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"time"

	"golang.org/x/net/icmp"
	"golang.org/x/net/ipv4"
	"golang.org/x/net/ipv6"
	"golang.org/x/sys/unix"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/probes/network"
)

// Probe sends one echo request, over IPv4 or IPv6.
//
// It needs no rights where the kernel gives ICMP sockets to the process's group
// (net.ipv4.ping_group_range), else CAP_NET_RAW.
type Probe struct {
	Address netip.Addr
	// Size is that of the request's data in bytes, at least 16.
	Size int
}

// Look sends the request and waits for its reply.
func (p Probe) Look(ctx context.Context) error {
	if !p.Address.IsValid() {
		return futago.Errorf(futago.CodeInvalid, "an ICMP probe has no address")
	}
	start := time.Now()
	a, f := p.Address.Unmap(), v6
	if a.Is4() {
		f = v4
	}
	c, send, err := f.open(ctx, a)
	if errors.Is(err, unix.EPERM) {
		return futago.Errorf(futago.CodeForbidden, "no echo request can be sent to %s", a).Wrap(err).
			WithAction("give this process CAP_NET_RAW, or add its group to net.ipv4.ping_group_range")
	}
	if err != nil {
		return network.Unreachable(a, err)
	}
	defer c.Close()
	defer context.AfterFunc(ctx, func() { _ = c.SetReadDeadline(time.Unix(1, 0)) })()

	switch err := f.exchange(c, send, p.Size); {
	case err == nil:
		return nil
	case errors.Is(err, os.ErrDeadlineExceeded):
		return network.Silent(a, time.Since(start))
	default:
		return network.Unreachable(a, err)
	}
}

// family is what differs between ICMP for IPv4 and for IPv6.
type family struct {
	domain, protocol int
	raw              string // the network of a raw socket
	request, reply   icmp.Type
}

var (
	v4 = family{unix.AF_INET, unix.IPPROTO_ICMP, "ip4:icmp", ipv4.ICMPTypeEcho, ipv4.ICMPTypeEchoReply}
	v6 = family{unix.AF_INET6, unix.IPPROTO_ICMPV6, "ip6:ipv6-icmp", ipv6.ICMPTypeEchoRequest, ipv6.ICMPTypeEchoReply}
)

// exchange sends a request and returns nil when its reply is there. Only the
// token tells that: the kernel may put an identifier of its own into the request,
// and a raw socket hears the replies to others.
func (f family) exchange(c net.PacketConn, send func([]byte) (int, error), size int) error {
	token := make([]byte, max(size, 16))
	_, _ = rand.Read(token) // it never fails
	echo := &icmp.Echo{ID: int(token[0])<<8 | int(token[1]), Seq: 1, Data: token}
	request, err := (&icmp.Message{Type: f.request, Body: echo}).Marshal(nil)
	if err != nil {
		return err
	}
	if _, err := send(request); err != nil {
		return err
	}
	for buf := make([]byte, len(request)+1500); ; {
		n, _, err := c.ReadFrom(buf)
		if err != nil {
			return err
		}
		m, err := icmp.ParseMessage(f.protocol, buf[:n])
		if err != nil || m.Type != f.reply {
			continue
		}
		if e, ok := m.Body.(*icmp.Echo); ok && bytes.Equal(e.Data, token) {
			return nil
		}
	}
}

// open makes the kind of socket that this process may have, and what sends on it.
func (f family) open(ctx context.Context, a netip.Addr) (net.PacketConn, func([]byte) (int, error), error) {
	fd, err := unix.Socket(f.domain, unix.SOCK_DGRAM|unix.SOCK_NONBLOCK|unix.SOCK_CLOEXEC, f.protocol)
	if err == nil {
		file := os.NewFile(uintptr(fd), "icmp")
		defer file.Close() // the connection has a descriptor of its own
		c, err := net.FilePacketConn(file)
		to := &net.UDPAddr{IP: a.AsSlice(), Zone: a.Zone()}
		return c, func(b []byte) (int, error) { return c.WriteTo(b, to) }, err
	}
	// A raw socket hears every reply that comes to this host. A connected one is
	// spared those of other hosts, which could fill its buffer.
	var d net.Dialer
	c, err := d.DialContext(ctx, f.raw, a.String())
	if err != nil {
		return nil, nil, err
	}
	raw, ok := c.(*net.IPConn)
	if !ok {
		return nil, nil, errors.Join(fmt.Errorf("a raw socket is a %T", c), c.Close())
	}
	return raw, raw.Write, nil
}
