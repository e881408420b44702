// Package space looks whether a file system still has room, and may be written.
package space

import (
	"context"
	"os"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/futago/futago"
)

// Probe looks at the file system of a directory.
type Probe struct {
	Dir string
	// MinFree is the least room in bytes, for users other than root.
	MinFree uint64
	// MinFiles is the least number of files that can still be made; 0 for one.
	MinFiles uint64
}

// readOnly is ST_RDONLY among the flags of statfs(2).
const readOnly = 1

// Look asks the kernel. A disk answers from memory; a file system that is served
// by a process or over the network can make it wait beyond ctx.
func (p Probe) Look(context.Context) error {
	var st unix.Statfs_t
	if err := unix.Statfs(p.Dir, &st); err != nil {
		return futago.Errorf(futago.CodeNotFound, "%s cannot be checked", p.Dir).Wrap(err).
			WithAction("check whether the file system is mounted")
	}
	free := st.Bavail * uint64(st.Frsize)
	switch {
	case st.Flags&readOnly != 0, st.Type == unix.EXT4_SUPER_MAGIC && stopped(p.Dir):
		return futago.Errorf(futago.CodeUnavailable, "the file system of %s is read-only", p.Dir).
			WithAction("an error may have caused this: see dmesg, check the file system, remount it")
	case free < p.MinFree:
		return futago.Errorf(futago.CodeStorageFull, "%s has %s free, and needs %s", p.Dir, mebibytes(free), mebibytes(p.MinFree)).
			WithAction("free space on that file system")
	case st.Files > 0 && st.Ffree < max(p.MinFiles, 1): // some have no limit, and tell 0
		return futago.Errorf(futago.CodeStorageFull, "the file system of %s has %d free inodes, and needs %d", p.Dir, st.Ffree, max(p.MinFiles, 1)).
			WithAction("delete small files on that file system")
	}
	return nil
}

func mebibytes(n uint64) string { return strconv.FormatFloat(float64(n)/(1<<20), 'f', 1, 64) + " MiB" }

// stopped reports whether ext4 refuses writes since it met an error. From Linux
// 6.12 on it does not call itself read-only then; 6.15 and later say it among the
// options of the mount. In between only a write can tell.
func stopped(dir string) bool {
	var st unix.Statx_t
	if err := unix.Statx(unix.AT_FDCWD, dir, unix.AT_STATX_DONT_SYNC, unix.STATX_MNT_ID, &st); err != nil {
		return false
	}
	mounts, err := os.ReadFile("/proc/self/mountinfo")
	if err != nil {
		return false
	}
	id := strconv.FormatUint(st.Mnt_id, 10)
	for line := range strings.Lines(string(mounts)) {
		if f := strings.Fields(line); f[0] == id {
			return slices.Contains(strings.Split(f[len(f)-1], ","), "emergency_ro")
		}
	}
	return false
}
