// Package kmsg follows the kernel's log for messages that come before a failure of
// the host: errors of disks, file systems and memory, threads and processors that
// hang, processes killed for want of memory.
package kmsg

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"golang.org/x/sys/unix"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/controllerlink"
)

// maxRecord is the largest record of the kernel's.
const maxRecord = 8 << 10

// Follow reads the kernel's log from now on, and hands each [Event] to report, until
// ctx ends. It needs CAP_SYSLOG. report is called from this goroutine; while it
// takes long the kernel may overwrite messages.
func Follow(ctx context.Context, report func(Event)) error {
	f, err := open()
	if err != nil {
		return err
	}
	return follow(ctx, f, newLimiter(period), report)
}

// open opens the log at its end.
func open() (*os.File, error) {
	f, err := os.Open("/dev/kmsg")
	if errors.Is(err, os.ErrPermission) {
		return nil, futago.Errorf(futago.CodeForbidden, "kernel log").Wrap(err).WithAction("give the controller CAP_SYSLOG")
	}
	if err != nil {
		return nil, futago.Errorf(futago.CodeNotFound, "kernel log").Wrap(err).WithAction("in a container, watch the log of its host")
	}
	if _, err := f.Seek(0, io.SeekEnd); err != nil {
		return nil, errors.Join(fmt.Errorf("kernel log: %w", err), f.Close())
	}
	return f, nil
}

// follow reads records from f, one with each read, and closes it.
func follow(ctx context.Context, f *os.File, held *limiter, report func(Event)) error {
	defer context.AfterFunc(ctx, func() { f.Close() })()
	defer f.Close()
	hand := func(e Event) {
		for _, x := range held.expire(controllerlink.Now()) {
			report(x)
		}
		if e.Class != "" && held.take(e) {
			report(e)
		}
	}
	var next uint64 // sequence number, 0 before the first record
	buf := make([]byte, maxRecord)
	for {
		var deadline time.Time
		if at := held.next(); at != 0 {
			deadline = time.Now().Add(at.Sub(controllerlink.Now()))
		}
		if err := f.SetReadDeadline(deadline); err != nil && ctx.Err() == nil {
			return fmt.Errorf("kernel log: %w", err)
		}
		n, err := f.Read(buf)
		switch {
		case ctx.Err() != nil:
			return nil
		case errors.Is(err, os.ErrDeadlineExceeded):
			hand(Event{})
			continue
		case errors.Is(err, unix.EPIPE): // overwritten; the next read has the oldest that is left
			continue
		case err != nil:
			return fmt.Errorf("kernel log: %w", err)
		}
		r, ok := parse(string(buf[:n]))
		if !ok {
			continue
		}
		if next != 0 && r.sequence > next {
			hand(Event{Class: Overwritten, Line: fmt.Sprintf("%d kernel messages were not read in time", r.sequence-next), At: controllerlink.Now()})
		}
		next = r.sequence + 1
		if e, ok := classify(r.line); ok && r.kernel {
			e.At = controllerlink.Now()
			hand(e)
		}
	}
}
