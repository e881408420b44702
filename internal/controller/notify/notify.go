// Package notify tells systemd how this service is (sd_notify), feeds its watchdog,
// and has it hold sockets beyond the death of this process. Under another service
// manager, or none, it does nothing.
package notify

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"github.com/futago/futago/internal/host/controllerlink"
)

// sendTimeout bounds a message to a service manager that does not read.
const sendTimeout = time.Second

// Notifier speaks to the service manager. The zero value does nothing. It is safe
// for concurrent use.
type Notifier struct {
	socket   string
	watchdog time.Duration
}

// New returns the notifier of this process. It takes the variables of the protocol
// out of the environment, for they are not for the processes that this one starts.
func New() (Notifier, error) {
	n := Notifier{socket: os.Getenv("NOTIFY_SOCKET")}
	usec, pid := os.Getenv("WATCHDOG_USEC"), os.Getenv("WATCHDOG_PID")
	for _, name := range []string{"NOTIFY_SOCKET", "WATCHDOG_USEC", "WATCHDOG_PID"} {
		if err := os.Unsetenv(name); err != nil {
			return n, err
		}
	}
	if usec == "" || pid != "" && pid != strconv.Itoa(os.Getpid()) {
		return n, nil
	}
	v, err := strconv.ParseInt(usec, 10, 64)
	if err != nil || v <= 0 {
		return n, fmt.Errorf("WATCHDOG_USEC = %q is not a valid time", usec)
	}
	n.watchdog = time.Duration(v) * time.Microsecond
	return n, nil
}

// Ready says that the service has started, or has read its configuration again
// after [Notifier.Reloading].
func (n Notifier) Ready() error { return n.send("READY=1") }

// Reloading says that the service reads its configuration again.
func (n Notifier) Reloading() error {
	return n.send("RELOADING=1", fmt.Sprintf("MONOTONIC_USEC=%d", controllerlink.Now()/1000))
}

// Stopping says that the service has begun to stop.
func (n Notifier) Stopping() error { return n.send("STOPPING=1") }

// Status describes the service in one line, for systemctl status.
func (n Notifier) Status(s string) error {
	return n.send("STATUS=" + strings.ReplaceAll(s, "\n", " "))
}

// MainPID names the process whose end is that of the service, when it is not the
// one that systemd has started.
func (n Notifier) MainPID(pid int) error { return n.send("MAINPID=" + strconv.Itoa(pid)) }

// Feed feeds the watchdog of the unit (WatchdogSec=) until ctx ends, twice in its
// time and only while the service is healthy. It returns at once when there is
// none. When it is not fed, systemd kills the service and starts it again.
func (n Notifier) Feed(ctx context.Context, healthy func() bool) {
	if n.watchdog == 0 {
		return
	}
	tick := time.NewTicker(n.watchdog / 2)
	defer tick.Stop()
	for {
		if healthy() {
			_ = n.send("WATCHDOG=1") // systemd judges whether too many are missing
		}
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
	}
}

func (n Notifier) send(lines ...string) error { return n.sendWith(nil, lines...) }

// sendWith sends descriptors too, as control messages.
func (n Notifier) sendWith(rights []byte, lines ...string) error {
	if n.socket == "" {
		return nil
	}
	// A name that begins with @ is in the abstract name space, for package net too.
	c, err := net.DialUnix("unixgram", nil, &net.UnixAddr{Name: n.socket, Net: "unixgram"})
	if err != nil {
		return fmt.Errorf("notify the service manager: %w", err)
	}
	defer c.Close()
	if err := c.SetWriteDeadline(time.Now().Add(sendTimeout)); err != nil {
		return err
	}
	raw, err := c.SyscallConn()
	if err != nil {
		return err
	}
	werr := raw.Write(func(fd uintptr) bool { // WriteMsgUnix refuses a connected socket
		err = unix.Sendmsg(int(fd), []byte(strings.Join(lines, "\n")), rights, nil, 0)
		return !errors.Is(err, unix.EAGAIN)
	})
	if err := errors.Join(werr, err); err != nil {
		return fmt.Errorf("notify the service manager: %w", err)
	}
	return nil
}
