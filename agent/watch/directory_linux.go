package watch

import (
	"io/fs"
	"syscall"
	"time"
)

func identify(info fs.FileInfo) (d Directory) {
	if s, ok := info.Sys().(*syscall.Stat_t); ok {
		d = Directory{Device: s.Dev, Inode: s.Ino}
	}
	return d
}

// arrivedAt is the latest time at which a file can have come into its directory.
func arrivedAt(info fs.FileInfo) time.Time {
	return time.Unix(info.Sys().(*syscall.Stat_t).Ctim.Unix())
}
