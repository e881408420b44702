// Package watchdog feeds a hardware watchdog: a device that restarts the host when
// nobody feeds it for a while, because the kernel or the controller hangs.
package watchdog

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"golang.org/x/sys/unix"

	"github.com/futago/futago/internal/futago"
)

// Device is a watchdog that runs.
type Device struct {
	f       *os.File
	name    string
	timeout time.Duration
}

// Open starts the watchdog at the path, /dev/watchdog as a rule. From then on the
// host restarts when it is not fed for the timeout, which must be whole seconds.
// That also holds when this process ends without [Device.Close].
func Open(path string, timeout time.Duration) (*Device, error) {
	if timeout < time.Second || timeout%time.Second != 0 {
		return nil, futago.Errorf(futago.CodeInvalid, "watchdog timeout %s", timeout).WithAction("use whole seconds")
	}
	f, err := os.OpenFile(path, os.O_WRONLY, 0)
	if err != nil {
		return nil, openError(path, err)
	}
	info, err := unix.IoctlGetWatchdogInfo(int(f.Fd()))
	if err != nil {
		f.Close() // without a write: it may be a disk
		return nil, futago.Errorf(futago.CodeInvalid, "%s is not a watchdog", path).Wrap(err).WithAction("name the device of one, like /dev/watchdog")
	}
	name, _, _ := bytes.Cut(info.Identity[:], []byte{0})
	d := &Device{f: f, name: string(name), timeout: timeout}
	if err := d.setTimeout(info.Options&unix.WDIOF_SETTIMEOUT != 0); err != nil {
		return nil, errors.Join(err, d.Close()) // it runs already
	}
	return d, nil
}

func openError(path string, err error) error {
	e := futago.Errorf(futago.CodeInternal, "watchdog").Wrap(err)
	switch {
	case errors.Is(err, unix.EBUSY):
		e.Code = futago.CodeConflict
		return e.WithAction("another process uses %s: stop the watchdog daemon, or unset RuntimeWatchdogSec= in /etc/systemd/system.conf", path)
	case errors.Is(err, os.ErrNotExist):
		e.Code = futago.CodeNotFound
		return e.WithAction("load the driver of this host's watchdog, or softdog: modprobe softdog")
	case errors.Is(err, os.ErrPermission):
		e.Code = futago.CodeForbidden
		return e.WithAction("only root may open it")
	}
	return e
}

func (d *Device) setTimeout(can bool) error {
	fd := int(d.f.Fd())
	if can {
		if err := unix.IoctlSetPointerInt(fd, unix.WDIOC_SETTIMEOUT, int(d.timeout/time.Second)); err != nil {
			return futago.Errorf(futago.CodeInvalid, "watchdog %s: timeout %s", d.name, d.timeout).Wrap(err).WithAction("use another timeout")
		}
	}
	seconds, err := unix.IoctlGetInt(fd, unix.WDIOC_GETTIMEOUT) // the device has the last word
	if err != nil {
		return fmt.Errorf("watchdog %s: timeout: %w", d.name, err)
	}
	d.timeout = time.Duration(seconds) * time.Second
	return nil
}

// Name is what the driver calls the device.
func (d *Device) Name() string { return d.name }

// Timeout is the one in force. It differs from that of [Open] when the device
// cannot do that.
func (d *Device) Timeout() time.Duration { return d.timeout }

// Feed feeds the watchdog until ctx ends, four times in its timeout and only while
// the host is healthy. After an error, the host restarts unless Feed is
// called again in time.
func (d *Device) Feed(ctx context.Context, healthy func() bool) error {
	tick := time.NewTicker(d.timeout / 4)
	defer tick.Stop()
	for {
		if healthy() {
			if _, err := d.f.Write([]byte{0}); err != nil {
				return fmt.Errorf("feed the watchdog %s: %w", d.name, err)
			}
		}
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
		}
	}
}

// Close stops the watchdog, for an orderly end, unless its driver was loaded with
// nowayout: then the host restarts if nobody opens it again in time.
func (d *Device) Close() error {
	_, err := d.f.Write([]byte("V"))
	return errors.Join(err, d.f.Close())
}
