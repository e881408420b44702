package tcp

import (
	"cmp"
	"context"
	"errors"
	"net/netip"
	"os"
	"time"

	"golang.org/x/sys/unix"
)

// knock connects to an address without a zone, and hangs up. It leaves out what [net.Dialer]
// does for a connection that will be used, because a site runs this check all day.
func knock(ctx context.Context, to netip.AddrPort) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	family, address := socketAddress(to)
	fd, err := unix.Socket(family, unix.SOCK_STREAM|unix.SOCK_NONBLOCK|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return os.NewSyscallError("socket", err)
	}
	err = connect(fd, address)
	if inProgress(err) {
		err = connect(fd, address) // a peer on this host has answered already
	}
	if inProgress(err) {
		return await(ctx, fd, address)
	}
	_ = unix.Close(fd) // nothing was written
	return err
}

func socketAddress(to netip.AddrPort) (family int, _ unix.Sockaddr) {
	host, port := to.Addr().Unmap(), int(to.Port())
	if host.Is4() {
		return unix.AF_INET, &unix.SockaddrInet4{Addr: host.As4(), Port: port}
	}
	return unix.AF_INET6, &unix.SockaddrInet6{Addr: host.As16(), Port: port}
}

// connect starts the attempt of a socket, or returns the result that it has so far.
func connect(fd int, to unix.Sockaddr) error {
	err := unix.Connect(fd, to)
	if err == nil && connectedToItself(fd, to) {
		err = unix.ECONNREFUSED
	}
	return os.NewSyscallError("connect", err)
}

func inProgress(err error) bool {
	return errors.Is(err, unix.EINPROGRESS) || errors.Is(err, unix.EALREADY) || errors.Is(err, unix.EINTR)
}

// connectedToItself reports whether the kernel chose the target's own port for the socket. It
// can do so only if nothing listens there, and TCP then completes the connection all the same.
func connectedToItself(fd int, to unix.Sockaddr) bool {
	own, _ := unix.Getsockname(fd)
	if addrPort(own).Port() != addrPort(to).Port() {
		return false
	}
	peer, _ := unix.Getpeername(fd)
	return addrPort(own) == addrPort(peer)
}

func addrPort(address unix.Sockaddr) netip.AddrPort {
	switch a := address.(type) {
	case *unix.SockaddrInet4:
		return netip.AddrPortFrom(netip.AddrFrom4(a.Addr), uint16(a.Port))
	case *unix.SockaddrInet6:
		return netip.AddrPortFrom(netip.AddrFrom16(a.Addr), uint16(a.Port))
	}
	return netip.AddrPort{}
}

// await waits in the runtime's poller for the result of a socket's attempt, and closes the socket.
func await(ctx context.Context, fd int, to unix.Sockaddr) error {
	socket := os.NewFile(uintptr(fd), "tcp")
	defer socket.Close()
	raw, err := socket.SyscallConn()
	if err != nil {
		return err
	}
	defer context.AfterFunc(ctx, func() { _ = socket.SetWriteDeadline(time.Unix(1, 0)) })()
	var result error
	err = raw.Write(func(uintptr) bool {
		result = connect(fd, to)
		return !inProgress(result)
	})
	if err != nil {
		return cmp.Or(ctx.Err(), err)
	}
	return result
}
