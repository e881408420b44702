package processlog

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"runtime/debug"
	"time"

	"golang.org/x/sys/unix"
)

const crashSuffix = ".crash"

// crashKept is how much of a crash's report goes into the diary: the reason and
// the goroutine that it happened in.
const crashKept = 8 << 10

// CatchCrash makes the Go runtime write the report of a crash of this process
// into a file as well. The next Open of this name records it.
func (d *Diary) CatchCrash() error {
	f, _, err := d.own(crashSuffix)
	if err != nil {
		return fmt.Errorf("diary: %w", err)
	}
	// The runtime keeps a duplicate of the file.
	return errors.Join(debug.SetCrashOutput(f, debug.CrashOptions{}), f.Close())
}

// CrashedAt returns when the process called name last wrote to its crash report in the data
// directory dir. It is the zero time if there is no report, or if [Open] has recorded it.
func CrashedAt(dir, name string) time.Time {
	info, err := os.Lstat(filepath.Join(dir, folder, name+crashSuffix))
	if err != nil || !info.Mode().IsRegular() || info.Size() == 0 {
		return time.Time{}
	}
	return info.ModTime()
}

// takeCrash records what the process before this one left when it crashed.
func (d *Diary) takeCrash() {
	f, err := d.root.OpenFile(d.path(crashSuffix), os.O_RDONLY|unix.O_NOFOLLOW|unix.O_NONBLOCK, 0)
	if err != nil {
		return // there was none
	}
	defer f.Close()
	fi, err := f.Stat()
	if err != nil || !fi.Mode().IsRegular() || fi.Size() == 0 {
		return
	}
	b, err := io.ReadAll(io.LimitReader(f, crashKept))
	if err != nil {
		return
	}
	log := slog.New(slog.NewJSONHandler(line{d}, nil))
	log.Error("the previous process crashed", "component", "diary", "at", fi.ModTime(), "report", string(bytes.TrimSpace(b)))
	_ = d.root.Remove(d.path(crashSuffix)) // else it is recorded once more
}
