package atomicfile

import (
	"errors"
	"io/fs"
	"os"
	"time"

	"golang.org/x/sys/windows"
)

// SyncDir does nothing here: directories cannot be flushed, and the file system journals
// its names in order.
func SyncDir(string) error { return nil }

// openTime is how long a file may be open elsewhere before it counts as in use for good.
const openTime = 3 * time.Second

// Rename is [os.Rename], whoever has the file open: here it would fail while another process
// reads the file, and scanners for viruses read each new one.
func Rename(from, to string) error {
	for began := time.Now(); ; time.Sleep(5 * time.Millisecond) {
		err := os.Rename(from, to)
		open := errors.Is(err, windows.ERROR_SHARING_VIOLATION) || errors.Is(err, windows.ERROR_ACCESS_DENIED)
		if !open || time.Since(began) > openTime {
			return err
		}
	}
}

// chmod does nothing here: who may read a file follows from its directory.
func chmod(*os.File, fs.FileMode) error { return nil }
