package controllerlink

import (
	"unsafe"

	"golang.org/x/sys/unix"
)

// These system calls never block, so they bypass the scheduler. An ordinary call would wake the
// runtime's monitor thread, which then polls for as long as the process is busy.

// transfer sends or receives one packet.
func transfer(call, fd uintptr, b []byte) (int, error) {
	const flags = unix.MSG_DONTWAIT | unix.MSG_NOSIGNAL
	n, _, errno := unix.RawSyscall6(call, fd, uintptr(unsafe.Pointer(unsafe.SliceData(b))), uintptr(len(b)), flags, 0, 0) //nolint:gosec // the kernel keeps no reference
	if errno != 0 {
		return 0, errno
	}
	return int(n), nil
}

// monotonic reads a clock that every Linux has, so it cannot fail.
func monotonic() (t unix.Timespec) {
	_, _, _ = unix.RawSyscall(unix.SYS_CLOCK_GETTIME, unix.CLOCK_MONOTONIC, uintptr(unsafe.Pointer(&t)), 0) //nolint:gosec // the kernel keeps no reference
	return t
}
