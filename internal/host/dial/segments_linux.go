package dial

import (
	"net/netip"
	"syscall"
)

// maxSegment makes packets of at most 1,280 bytes, which every tunnel carries.
const maxSegment = 1220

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
