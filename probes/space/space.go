// Package space looks whether a file system still has room, and may be written.
package space

import (
	"context"
	"errors"
	"strconv"

	"golang.org/x/sys/unix"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/filesystem"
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
	failure := filesystem.Failure(p.Dir)
	stopped := errors.Is(failure, filesystem.ErrStopped)
	if failure != nil && !stopped {
		return futago.Errorf(futago.CodeUnavailable, "%s cannot be checked", p.Dir).Wrap(failure).
			WithAction("an error may have caused this: see dmesg, check the file system, remount it")
	}
	var st unix.Statfs_t
	if err := unix.Statfs(p.Dir, &st); err != nil {
		return futago.Errorf(futago.CodeNotFound, "%s cannot be checked", p.Dir).Wrap(err).
			WithAction("check whether the file system is mounted")
	}
	free := st.Bavail * uint64(st.Frsize)
	switch {
	case st.Flags&readOnly != 0, stopped:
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
