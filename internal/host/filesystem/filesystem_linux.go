package filesystem

import (
	"errors"
	"os"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"
)

// faults are the errors of a file system itself: a failed device, damaged metadata, and a FUSE server that has exited.
var faults = []error{unix.EIO, unix.EUCLEAN, unix.ENOTCONN}

// Failure returns why the file system of a path no longer works: [ErrStopped] or an I/O error.
// It returns nil for a path that is only missing or forbidden.
//
// The flags of a mount do not show a failure. XFS stays rw after it has shut down, and so does ext4 from Linux 6.12.
func Failure(path string) error {
	var file unix.Statx_t
	errStat := unix.Statx(unix.AT_FDCWD, path, 0, unix.STATX_MNT_ID, &file)
	// ext4 answers stat from memory, but refuses to read an attribute once it has shut down.
	_, errAttribute := unix.Getxattr(path, "user.futago", nil)
	errList := list(path) // with errors=continue, ext4 does not shut down
	for _, fault := range faults {
		if errors.Is(errStat, fault) || errors.Is(errAttribute, fault) || errors.Is(errList, fault) {
			return fault
		}
	}
	var system unix.Statfs_t
	isExt4 := unix.Statfs(path, &system) == nil && system.Type == unix.EXT4_SUPER_MAGIC
	if isExt4 && errStat == nil && slices.Contains(superOptions(file.Mnt_id), "emergency_ro") { // from Linux 6.15
		return ErrStopped
	}
	return nil
}

// list reads the first entries of a directory.
func list(path string) error {
	fd, err := unix.Open(path, unix.O_RDONLY|unix.O_DIRECTORY|unix.O_CLOEXEC|unix.O_NOATIME, 0)
	if err != nil {
		return err
	}
	defer unix.Close(fd)
	var entries [512]byte
	_, err = unix.Getdents(fd, entries[:])
	return err
}

// superOptions returns the options of a mount's superblock, which end its line in proc_pid_mountinfo(5).
func superOptions(mountID uint64) []string {
	mounts, _ := os.ReadFile("/proc/self/mountinfo") // without it, there are no options
	id := strconv.FormatUint(mountID, 10)
	for line := range strings.Lines(string(mounts)) {
		if fields := strings.Fields(line); fields[0] == id {
			return strings.Split(fields[len(fields)-1], ",")
		}
	}
	return nil
}
