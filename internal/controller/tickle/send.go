package tickle

import (
	"context"
	"encoding/binary"
	"errors"
	"net"
	"net/netip"

	"golang.org/x/sys/unix"

	"github.com/futago/futago/internal/controller/address"
)

// sender sends from the floating addresses of this host. The kernel finds the way. It
// refuses an address that another host has, and drops what comes while this one
// may not answer (see package address).
type sender map[netip.Addr]origin

// origin is a floating address, or why nothing can be sent from there.
type origin struct {
	conn net.PacketConn
	err  error
}

// open returns the socket for an address.
func (s sender) open(ctx context.Context, a netip.Addr) origin {
	o, ok := s[a]
	if ok {
		return o
	}
	network := "ip6:tcp"
	if a.Is4() {
		network = "ip4:tcp"
	}
	var lc net.ListenConfig
	o.conn, o.err = lc.ListenPacket(ctx, network, a.String())
	if ip, ok := o.conn.(*net.IPConn); ok && o.err == nil {
		// It gets a copy of all that comes for the address, which nobody reads.
		o.err = ip.SetReadBuffer(0)
	}
	s[a] = o
	return o
}

// send makes the client of a connection say where it stands.
//
// Numbers of TCP go round, so of two that are half the way apart one is always old and
// none that matters is hit by both. A client heeds any segment that is not due, but its
// firewall passes only those whose numbers are both old. So one of the four gets there.
func (s sender) send(ctx context.Context, c conn) error {
	o := s.open(ctx, c.server.Addr())
	if o.err != nil {
		return o.err
	}
	to := &net.IPAddr{IP: c.client.Addr().AsSlice()}
	for _, sequence := range []uint32{0, 1 << 31} {
		for _, acknowledged := range []uint32{0, 1 << 31} {
			if _, err := o.conn.WriteTo(segment(c, sequence, acknowledged), to); err != nil {
				return err
			}
		}
	}
	return nil
}

func (s sender) close() (err error) {
	for _, o := range s {
		if o.conn != nil {
			err = errors.Join(err, o.conn.Close())
		}
	}
	return err
}

// segment is one of TCP from the server to the client, without data.
func segment(c conn, sequence, acknowledged uint32) []byte {
	const size = 20
	b := make([]byte, size)
	binary.BigEndian.PutUint16(b[0:], c.server.Port())
	binary.BigEndian.PutUint16(b[2:], c.client.Port())
	binary.BigEndian.PutUint32(b[4:], sequence)
	binary.BigEndian.PutUint32(b[8:], acknowledged)
	b[12], b[13] = size/4<<4, ack
	binary.BigEndian.PutUint16(b[14:], 0xffff) // the window, which never hinders a living connection
	sum := address.Checksum(c.server.Addr().AsSlice(), c.client.Addr().AsSlice(), []byte{0, unix.IPPROTO_TCP, 0, size}, b)
	binary.BigEndian.PutUint16(b[16:], sum)
	return b
}
