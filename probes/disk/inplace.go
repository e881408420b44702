package disk

import (
	"os"
	"time"

	"golang.org/x/sys/unix"
)

const (
	// allocateEvery is how often a probe that overwrites its block also allocates one.
	allocateEvery = time.Minute
	// Below scarceBytes of free space it does so every time, so that a full disk is found at once.
	scarceBytes = 64 << 20
)

// InPlace returns a probe that keeps one block in its file, and overwrites it. Allocating
// and freeing a block commits the file system's journal, which writes ten times as much.
func InPlace(dir string) *Probe { return &Probe{Dir: dir, keepsBlock: true} }

// plan says where an access writes, and how large it leaves the file.
type plan struct {
	offset, keep int64
	allocates    bool
}

// planOf chooses between a new block and the kept one. The new one follows it, because on a
// full disk a freed block would be the one that is allocated again.
func (a *access) planOf(f *os.File, size int64) plan {
	switch {
	case !a.keepsBlock:
		return plan{allocates: true}
	case size < blockSize:
		return plan{keep: blockSize, allocates: true}
	case size > blockSize || time.Since(a.allocated) >= allocateEvery || spaceIsScarce(f):
		return plan{offset: blockSize, keep: blockSize, allocates: true}
	}
	return plan{}
}

func spaceIsScarce(f *os.File) bool {
	var st unix.Statfs_t
	return unix.Fstatfs(int(f.Fd()), &st) != nil || st.Bavail*uint64(st.Bsize) < scarceBytes
}

// flush leaves the file's times to the journal's own timer, unless the access allocates.
func (p plan) flush(f *os.File) error {
	if p.allocates {
		return f.Sync()
	}
	return unix.Fdatasync(int(f.Fd()))
}
