package dial

import (
	"net/netip"
	"syscall"
)

// maxSegment is TCP's default (RFC 9293). It makes IPv4 packets of 576 bytes, which every host must accept.
const maxSegment = 536

// limitSegments limits both directions, because the connection request announces the size.
// Where larger packets are lost, heartbeats would otherwise pass while entries and handshakes do not.
func limitSegments(_, address string, c syscall.RawConn) error {
	to, err := netip.ParseAddrPort(address)
	if err == nil && to.Addr().IsLoopback() {
		return nil
	}
	return c.Control(func(fd uintptr) {
		_ = syscall.SetsockoptInt(int(fd), syscall.IPPROTO_TCP, syscall.TCP_MAXSEG, maxSegment) // most paths work without it
	})
}
