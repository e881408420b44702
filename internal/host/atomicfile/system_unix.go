//go:build unix

package atomicfile

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
)

// SyncDir flushes a directory, so that names made or removed in it are durable.
func SyncDir(dir string) error {
	d, err := os.Open(dir)
	if err != nil {
		return fmt.Errorf("flush directory %s: %w", dir, err)
	}
	return errors.Join(d.Sync(), d.Close())
}

// Rename is [os.Rename], whoever has the file open.
func Rename(from, to string) error { return os.Rename(from, to) }

func chmod(f *os.File, perm fs.FileMode) error { return f.Chmod(perm) }
