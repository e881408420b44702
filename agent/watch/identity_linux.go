package watch

import (
	"fmt"

	"golang.org/x/sys/unix"
)

// fileIdentity is described at replaced. File systems reuse an inode number at once, so
// it adds the birth time or else the file handle, which contains the inode's generation.
func fileIdentity(path string) string {
	var x unix.Statx_t
	err := unix.Statx(unix.AT_FDCWD, path, 0, unix.STATX_INO|unix.STATX_BTIME|unix.STATX_CTIME, &x)
	if err == nil && x.Mask&unix.STATX_BTIME != 0 {
		return fmt.Sprintf("%d-%d.%d %d.%d", x.Ino, x.Btime.Sec, x.Btime.Nsec, x.Ctime.Sec, x.Ctime.Nsec)
	}
	var handle []byte
	if h, _, err := unix.NameToHandleAt(unix.AT_FDCWD, path, unix.AT_SYMLINK_FOLLOW); err == nil {
		handle = h.Bytes()
	}
	var s unix.Stat_t
	if unix.Stat(path, &s) != nil {
		return ""
	}
	return fmt.Sprintf("%d-%x %d.%d", s.Ino, handle, s.Ctim.Sec, s.Ctim.Nsec)
}
