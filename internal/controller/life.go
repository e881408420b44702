package controller

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/futago/futago/internal/controller/notify"
	"github.com/futago/futago/internal/controller/watchdog"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/kmsg"
	"github.com/futago/futago/internal/host/processlog"
)

// watchdogTimeout is after how long without a controller the hardware restarts the host.
const watchdogTimeout = 30 * time.Second

// openDiary keeps what this process logs from now on. A controller that cannot keep a
// diary works without.
func (c *Controller) openDiary() {
	d, err := processlog.Open(c.dir.Path(), "controller", processlog.DefaultLimit)
	if err != nil {
		c.log.Warn("cannot open the process log", "err", err)
		return
	}
	c.closers = append(c.closers, d.Close)
	c.log = slog.New(d.Handler(c.log.Handler()))
}

// openWatchdog starts the hardware watchdog of the configuration.
func (c *Controller) openWatchdog() (err error) {
	path := c.cfg.Controller.Watchdog
	if path == "" {
		return nil
	}
	if c.dog, err = watchdog.Open(path, watchdogTimeout); err != nil {
		return err
	}
	c.closers = append(c.closers, c.dog.Close)
	return nil
}

// serve tells systemd how this host is, feeds the watchdogs, and listens to the kernel,
// until ctx ends.
func (c *Controller) serve(ctx context.Context, n notify.Notifier) {
	c.tasks.Go(func() { n.Feed(ctx, c.lives) })
	if c.dog != nil {
		c.tasks.Go(func() {
			if err := c.dog.Feed(ctx, c.lives); err != nil {
				c.log.Error("the hardware watchdog is no longer fed, and will reboot this host", "err", err)
			}
		})
	}
	c.tasks.Go(func() {
		if err := kmsg.Follow(ctx, c.kernelSaid); err != nil {
			c.log.Warn("cannot watch the kernel log for hardware errors", "err", err)
		}
	})
	if err := n.Ready(); err != nil {
		c.log.Warn("cannot notify systemd that the service is ready", "err", err)
	}
	<-ctx.Done()
	tell := n.Stopping
	if errors.Is(context.Cause(ctx), ErrReplaced) {
		tell = n.Reloading // another controller of this process goes on
	}
	if err := tell(); err != nil {
		c.log.Warn("cannot notify systemd that the service is stopping", "err", err)
	}
}

// lives reports whether this process does its work: whether what moves the addresses and
// what watches the manager can still be reached. It does not return when they cannot.
func (c *Controller) lives() bool {
	c.manager.last()
	if c.reign != nil {
		c.reign.term()
	}
	return true
}

// kernelSaid reports what the kernel complains about.
func (c *Controller) kernelSaid(e kmsg.Event) {
	severity := futago.SeverityWarning
	if e.Class == kmsg.Disk || e.Class == kmsg.FileSystem || e.Class == kmsg.Lockup {
		severity = futago.SeverityError
	}
	more := ""
	if e.More > 0 {
		more = fmt.Sprintf(" (and %d more like it)", e.More)
	}
	c.report("kernel-"+string(e.Class), severity, fmt.Sprintf("kernel message on the host of %s: %s%s", c.node.Member, e.Line, more))
}
