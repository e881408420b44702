package tcp

import (
	"encoding/binary"
	"net/netip"
	"unsafe"

	"golang.org/x/sys/unix"
)

// The calls on a non-blocking socket bypass Go's scheduler. Each takes long enough for the
// runtime to wake another thread for the processor, which costs more than the call.

// sockaddr holds the kernel's form of an IPv4 or IPv6 address with a port.
type sockaddr struct {
	bytes [unix.SizeofSockaddrInet6]byte
	size  uint32
}

// The offsets of the fields in a sockaddr, after its family.
const portOffset, inet4Offset, inet6Offset = 2, 4, 8

func sockaddrOf(to netip.AddrPort) (s sockaddr) {
	host := to.Addr().Unmap()
	binary.BigEndian.PutUint16(s.bytes[portOffset:], to.Port())
	if host.Is4() {
		binary.NativeEndian.PutUint16(s.bytes[:], unix.AF_INET)
		*(*[4]byte)(s.bytes[inet4Offset:]) = host.As4()
		s.size = unix.SizeofSockaddrInet4
		return s
	}
	binary.NativeEndian.PutUint16(s.bytes[:], unix.AF_INET6)
	*(*[16]byte)(s.bytes[inet6Offset:]) = host.As16()
	s.size = unix.SizeofSockaddrInet6
	return s
}

func (s *sockaddr) port() uint16 { return binary.BigEndian.Uint16(s.bytes[portOffset:]) }

// openSocket returns a socket of the address's family.
func openSocket(to *sockaddr) (fd int, _ error) {
	return unix.Socket(int(binary.NativeEndian.Uint16(to.bytes[:])), unix.SOCK_STREAM|unix.SOCK_NONBLOCK|unix.SOCK_CLOEXEC, 0)
}

func connectSocket(fd int, to *sockaddr) unix.Errno {
	_, _, errno := unix.RawSyscall(unix.SYS_CONNECT, uintptr(fd), uintptr(unsafe.Pointer(&to.bytes)), uintptr(to.size)) //nolint:gosec // the kernel keeps no reference
	return errno
}

// socketName returns the address that getsockname or getpeername gives, or zeros after an error.
func socketName(call uintptr, fd int) (s sockaddr) {
	s.size = uint32(len(s.bytes))
	_, _, _ = unix.RawSyscall(call, uintptr(fd), uintptr(unsafe.Pointer(&s.bytes)), uintptr(unsafe.Pointer(&s.size))) //nolint:gosec // the kernel keeps no reference
	return s
}

func closeSocket(fd int) {
	_, _, _ = unix.RawSyscall(unix.SYS_CLOSE, uintptr(fd), 0, 0) // nothing was written
}
