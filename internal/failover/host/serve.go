package host

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"strings"
	"sync/atomic"
	"time"

	"github.com/futago/futago/internal/controller/notify"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/controllerlink"
	"github.com/futago/futago/internal/host/sleep"
)

// Unit is the service that runs the groups.
const Unit = "futago-groups.service"

// Times of a service that ends.
const (
	// leaveTime bounds the stop of all groups, and farewellTime how long the leader is told of
	// it. The unit gives a little more.
	leaveTime    = 4 * time.Minute
	farewellTime = 3 * time.Second
	// askTime bounds a question to systemd that delays a recovery. lastAskTime is for those
	// of an ending service: its groups run meanwhile, and a wrong guess would abandon them.
	askTime     = 2 * time.Second
	lastAskTime = 20 * time.Second
)

// Serve runs the groups as a service until ctx ends. When the service is only started anew,
// they go on running; when it is stopped, or the host shut down, they are stopped first.
func Serve(ctx context.Context, o Options, n notify.Notifier) error {
	o.defaults()
	if err := n.Ready(); err != nil { // the guard may have the journal for a while
		o.Logger.Warn("cannot notify the service manager", "err", err)
	}
	outlives, stop := context.WithCancel(context.WithoutCancel(ctx))
	defer stop()
	var running atomic.Pointer[Host]
	go n.Feed(outlives, func() bool { h := running.Load(); return h == nil || h.healthy() }) //nolint:contextcheck // it ends later than ctx
	h, err := New(o)
	for said := false; futago.CodeOf(err) == futago.CodeConflict && ctx.Err() == nil; h, err = New(o) {
		if !said {
			o.Logger.Warn("waiting for another process that is running or stopping this host's groups")
			said = true
		}
		sleep.For(ctx, lockPause)
	}
	if futago.CodeOf(err) == futago.CodeConflict {
		return nil // it is stopped before it has begun
	}
	if err != nil {
		return err
	}
	running.Store(h)
	end := make(chan error, 1)
	go func() { end <- h.Run(outlives) }() //nolint:contextcheck // it ends later than ctx
	<-ctx.Done()
	_ = n.Stopping() // systemd knows
	if h.askShutdown(outlives, lastAskTime) || ends(outlives) {
		o.Logger.Info("the service is stopping, and stops its groups")
		leave, cancel := context.WithTimeout(outlives, leaveTime)
		defer cancel()
		if err := h.Leave(leave); err != nil {
			o.Logger.Error("the groups could not be stopped", "err", err)
		}
	}
	stop()
	err = <-end
	h.withdrawMirrors(context.WithoutCancel(ctx))
	return errors.Join(err, h.Close())
}

// ends reports whether systemd stops the service for good, or the host.
func ends(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, lastAskTime)
	defer cancel()
	out, err := exec.CommandContext(ctx, "systemctl", "list-jobs", "--no-legend", "--plain", Unit).Output()
	if err != nil {
		return false // without systemd the guard stops the groups when nobody runs them
	}
	for line := range strings.Lines(string(out)) { // like "1234 futago-groups.service stop running"
		if f := strings.Fields(line); len(f) > 2 && f[1] == Unit && f[2] == "stop" {
			return true
		}
	}
	return false
}

// shutsDown reports whether systemd is shutting the host down, and then has the groups leave.
// systemd may stop their units before this service, which is no failure.
func (h *Host) shutsDown(ctx context.Context) bool { return h.askShutdown(ctx, askTime) }

func (h *Host) askShutdown(ctx context.Context, limit time.Duration) bool {
	if _, err := os.Stat("/run/systemd/system"); err != nil {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	state, _ := exec.CommandContext(ctx, "systemctl", "is-system-running").Output() // it fails for any state but running
	if strings.TrimSpace(string(state)) != "stopping" {
		return false
	}
	h.mu.Lock()
	h.final.halting = true
	h.mu.Unlock()
	h.depart()
	return true
}

// judgeTime is how long ago the tenure may have been looked at.
const judgeTime = 4 * time.Second

// healthy reports whether this process still sees to the end of the tenure. It is called
// again and again.
func (h *Host) healthy() bool {
	wake(h.renewed)
	return controllerlink.Now().Sub(controllerlink.Instant(h.judged.Load())) < judgeTime
}
