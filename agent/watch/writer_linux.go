package watch

import (
	"errors"
	"slices"

	"golang.org/x/sys/unix"
)

// localFileSystems refuse a read lease only because of a writer. Network file systems also refuse
// it whenever their server has granted nothing similar.
var localFileSystems = []uint32{
	unix.EXT4_SUPER_MAGIC, unix.XFS_SUPER_MAGIC, unix.BTRFS_SUPER_MAGIC, unix.F2FS_SUPER_MAGIC,
	unix.TMPFS_MAGIC, unix.OVERLAYFS_SUPER_MAGIC,
}

// hasWriter reports whether a process is known to have a file open for writing. The kernel tells
// that to the file's owner and to root, by refusing a read lease.
func hasWriter(path string) bool {
	var fs unix.Statfs_t
	if unix.Statfs(path, &fs) != nil || !slices.Contains(localFileSystems, uint32(fs.Type)) { //nolint:gosec // the magic numbers have 32 bits
		return false
	}
	fd, err := unix.Open(path, unix.O_RDONLY|unix.O_NONBLOCK|unix.O_CLOEXEC|unix.O_NOCTTY, 0)
	if err != nil {
		return errors.Is(err, unix.EWOULDBLOCK) // a file server holds a write lease for its client
	}
	defer func() { _ = unix.Close(fd) }()
	_, err = unix.FcntlInt(uintptr(fd), unix.F_SETLEASE, unix.F_RDLCK)
	if err == nil { // a child that is being forked has a copy of the descriptor
		_, _ = unix.FcntlInt(uintptr(fd), unix.F_SETLEASE, unix.F_UNLCK)
	}
	return errors.Is(err, unix.EAGAIN)
}
