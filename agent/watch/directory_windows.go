package watch

import (
	"io/fs"
	"syscall"
	"time"
)

// identify takes all directories for the same: without its share, a path is an error here.
func identify(fs.FileInfo) Directory { return Directory{} }

// arrivedAt is when a file was written or copied. A move within its volume does not show.
func arrivedAt(info fs.FileInfo) time.Time {
	created := info.Sys().(*syscall.Win32FileAttributeData).CreationTime
	return time.Unix(0, max(created.Nanoseconds(), info.ModTime().UnixNano()))
}
