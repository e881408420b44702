package kmsg

import (
	"errors"

	"golang.org/x/sys/unix"
)

// Victims are the processes that the kernel has killed for want of memory since they were
// opened. It is not safe for concurrent use.
type Victims struct {
	fd   int
	pids map[int]bool
}

// OpenVictims needs CAP_SYSLOG.
func OpenVictims() (*Victims, error) {
	fd, err := unix.Open("/dev/kmsg", unix.O_RDONLY|unix.O_NONBLOCK|unix.O_CLOEXEC, 0)
	if err != nil {
		return nil, err
	}
	if _, err := unix.Seek(fd, 0, unix.SEEK_END); err != nil {
		return nil, errors.Join(err, unix.Close(fd))
	}
	return &Victims{fd: fd, pids: map[int]bool{}}, nil
}

// Has reads what the kernel has said since it was asked last, and reports whether the process
// is a victim. It says so once, for the number may come again.
func (v *Victims) Has(pid int) bool {
	for buf := make([]byte, maxRecord); ; {
		n, err := unix.Read(v.fd, buf)
		if errors.Is(err, unix.EPIPE) { // overwritten; the next read has the oldest that is left
			continue
		}
		if err != nil || n <= 0 {
			break
		}
		if r, ok := parse(string(buf[:n])); ok && r.kernel {
			if e, ok := classify(r.line); ok && e.Class == OutOfMemory {
				v.pids[e.PID] = true
			}
		}
	}
	is := v.pids[pid]
	delete(v.pids, pid)
	return is
}

// Close closes the kernel's log.
func (v *Victims) Close() error { return unix.Close(v.fd) }
