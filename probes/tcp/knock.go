package tcp

import (
	"cmp"
	"context"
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
	address := sockaddrOf(to)
	fd, err := openSocket(&address)
	if err != nil {
		return os.NewSyscallError("socket", err)
	}
	pending, err := connect(fd, &address)
	if pending {
		pending, err = connect(fd, &address) // a peer on this host has answered already
	}
	if pending {
		return await(ctx, fd, address)
	}
	closeSocket(fd)
	return err
}

// connect starts the attempt of a socket, or returns the result that it has so far.
func connect(fd int, to *sockaddr) (pending bool, _ error) {
	errno := connectSocket(fd, to)
	switch {
	case errno == unix.EINPROGRESS, errno == unix.EALREADY, errno == unix.EINTR:
		return true, nil
	case errno != 0:
		return false, os.NewSyscallError("connect", errno)
	case connectedToItself(fd, to):
		return false, os.NewSyscallError("connect", unix.ECONNREFUSED)
	}
	return false, nil
}

// connectedToItself reports whether the kernel chose the target's own port for the socket. It
// can do so only if nothing listens there, and TCP then completes the connection all the same.
func connectedToItself(fd int, to *sockaddr) bool {
	own := socketName(unix.SYS_GETSOCKNAME, fd)
	return own.port() == to.port() && own == socketName(unix.SYS_GETPEERNAME, fd)
}

// await waits in the runtime's poller for the result of a socket's attempt, and closes the socket.
func await(ctx context.Context, fd int, to sockaddr) error {
	socket := os.NewFile(uintptr(fd), "tcp")
	defer socket.Close()
	raw, err := socket.SyscallConn()
	if err != nil {
		return err
	}
	defer context.AfterFunc(ctx, func() { _ = socket.SetWriteDeadline(time.Unix(1, 0)) })()
	var result error
	err = raw.Write(func(uintptr) bool {
		var pending bool
		pending, result = connect(fd, &to)
		return !pending
	})
	if err != nil {
		return cmp.Or(ctx.Err(), err)
	}
	return result
}
