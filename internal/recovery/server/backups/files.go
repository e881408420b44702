package backups

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/atomicfile"
	"github.com/futago/futago/internal/recovery/backup"
	"github.com/futago/futago/internal/resource/retention"
	"github.com/futago/futago/internal/task"
)

const (
	// stallLimit ends an attempt on a file system that hangs, such as a lost NFS mount.
	stallLimit = 10 * time.Minute
	// cleanupPatience is how long a cancelled attempt gets to remove its partial file.
	cleanupPatience = time.Second
)

var errStalled = fmt.Errorf("the directory took no data for %s", stallLimit)

// write returns the path of a complete backup. It may also fail to delete older ones.
//
// A file system can block for ever, so only a goroutine that may be abandoned touches it.
func (r Runner) write(ctx context.Context, of *retention.BackupSchedule, now time.Time) (file string, _ error) {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	stall := time.AfterFunc(stallLimit, func() { cancel(errStalled) })
	defer stall.Stop()
	prefix := "futago-" + r.Cluster + "-" + of.Name + "-"
	file = filepath.Join(of.Directory, prefix+now.Format("20060102T150405Z")+".tar.gz")
	var rotation error
	done := make(chan error, 1)
	go func() {
		err := r.checkDirectory(of.Directory)
		if err == nil {
			err = atomicfile.Fill(file, 0o600, func(w io.Writer) error { return r.stream(ctx, string(of.Passphrase), watched{w, stall}) })
		}
		if errors.Is(err, syscall.EROFS) {
			err = fmt.Errorf("%w; under systemd, add ReadWritePaths=%s to futago.service", err, of.Directory)
		}
		if err == nil {
			rotation = rotate(file, prefix, of.Kept())
		}
		done <- err
	}()
	select {
	case err := <-done:
		if err != nil {
			return "", err
		}
		return file, rotation
	case <-ctx.Done():
	}
	select {
	case err := <-done:
		if err == nil {
			return file, rotation
		}
	case <-time.After(cleanupPatience):
	}
	return "", context.Cause(ctx)
}

// watched postpones a timer with each write.
type watched struct {
	io.Writer
	stall *time.Timer
}

func (w watched) Write(p []byte) (int, error) {
	w.stall.Reset(stallLimit)
	return w.Writer.Write(p)
}

// backupInTurn waits a while for another backup of this manager, which refuses before it writes.
func (r Runner) backupInTurn(ctx context.Context, passphrase string, to io.Writer) error {
	for end := time.Now().Add(retryDelay); ; task.Sleep(ctx, time.Second) {
		if err := r.Backup(ctx, passphrase, to); futago.CodeOf(err) != futago.CodeConflict || ctx.Err() != nil || time.Now().After(end) {
			return err
		}
	}
}

// stream verifies what it writes. The pipe releases the database when ctx ends, even if a write hangs.
func (r Runner) stream(ctx context.Context, passphrase string, to io.Writer) error {
	in, out := io.Pipe()
	defer context.AfterFunc(ctx, func() { _ = in.CloseWithError(ctx.Err()) })()
	failed := make(chan error, 1)
	go func() {
		err := r.backupInTurn(ctx, passphrase, out)
		failed <- err
		_ = out.CloseWithError(err) // closing a pipe never fails
	}()
	_, err := backup.Verify(io.TeeReader(in, to))
	if err == nil {
		_, err = io.Copy(to, in)
	}
	select {
	case cause := <-failed:
		if cause != nil { // it explains why the stream is incomplete
			return cause
		}
	default:
		_ = in.CloseWithError(err)
		err = cmp.Or(err, <-failed)
	}
	return err
}

// checkDirectory creates none, because a missing directory is often a missing mount.
func (r Runner) checkDirectory(dir string) error {
	place, err := filepath.EvalSymlinks(dir)
	if err != nil {
		return fmt.Errorf("the directory cannot be used: %w", err)
	}
	data, errAbs := filepath.Abs(r.DataDir)
	data, errLinks := filepath.EvalSymlinks(data)
	if errors.Join(errAbs, errLinks) == nil && strings.HasPrefix(place+"/", data+"/") {
		return fmt.Errorf("%s is in the manager's data directory, and would be lost with it", dir)
	}
	return nil
}

// rotate deletes the oldest backups of a schedule, and what interrupted attempts have left.
// The newest stays whatever its name, because the others may be from a clock that was ahead.
func rotate(newest, prefix string, keep int) error {
	dir, name := filepath.Dir(newest), regexp.QuoteMeta(prefix)+`\d{8}T\d{6}Z\.tar\.gz`
	complete, partial := regexp.MustCompile(`^`+name+`$`), regexp.MustCompile(`^\.`+name+`\..*\.tmp$`)
	entries, err := os.ReadDir(dir)
	for _, e := range slices.Backward(entries) {
		switch {
		case e.Name() == filepath.Base(newest) || !e.Type().IsRegular():
		case complete.MatchString(e.Name()) && keep > 1:
			keep--
		case complete.MatchString(e.Name()) || partial.MatchString(e.Name()):
			err = errors.Join(err, os.Remove(filepath.Join(dir, e.Name())))
		}
	}
	if err != nil {
		return fmt.Errorf("the file is complete, but older ones cannot be deleted: %w", err)
	}
	return nil
}
