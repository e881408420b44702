package fileserver

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"github.com/futago/futago/internal/failover/exitreason"
	"github.com/futago/futago/internal/failover/verdict"
	"github.com/futago/futago/internal/futago"
)

// Command is one command line of sambamon or nfsmon.
type Command struct {
	Kind     Kind
	Args     []string // the ID and the options
	Out, Err io.Writer
	// Directory is where monitors are registered, see the constant.
	Directory string
	// Report brings a message into the events of the manager on this host, if there is one.
	// It does not wait for long.
	Report func(s futago.Severity, text string)
}

// controlPatience is how long a monitor may take to pause or to go on.
const controlPatience = 5 * time.Second

// The signals by which a running monitor is told what to do.
const (
	signalPause    = unix.SIGUSR1
	signalContinue = unix.SIGUSR2
	signalStop     = unix.SIGTERM
)

// Run does what the command line says. A monitor runs until ctx ends, which is no error,
// or until the file server has failed. Errors have been written to Err.
func (c Command) Run(ctx context.Context) error {
	o, err := parse(c.Kind, c.Args)
	if err == nil {
		err = c.run(ctx, o)
	}
	m, ok := errors.AsType[*message](err)
	switch {
	case !ok:
	case o.action != "": // no event: stop scripts routinely stop a monitor that has exited
		write(c.Err, c.prefix(), m)
	default:
		exitreason.Write(c.reason(m))
		c.say(m)
	}
	return err
}

// reason explains the last message of a monitor: by the failed check, if there was one.
func (c Command) reason(last *message) string {
	if len(last.check) == 0 {
		return c.prefix() + ": " + last.Error()
	}
	var lines []string
	for _, m := range last.check {
		lines = append(lines, m.Error())
	}
	return c.prefix() + ": " + strings.Join(lines, "; ")
}

// prefix names the monitor in each message.
func (c Command) prefix() string {
	if len(c.Args) > 0 && validID.MatchString(c.Args[0]) {
		return string(c.Kind) + " " + c.Args[0]
	}
	return string(c.Kind)
}

func (c Command) run(ctx context.Context, o options) error {
	if o.action != "" {
		return c.control(o)
	}
	slot := verdict.Claim()
	defer slot.Release()
	t, err := newTarget(ctx, c.Kind, o)
	if err != nil {
		return err
	}
	// The signals must have a meaning when others can find this process.
	signals := make(chan os.Signal, 4)
	signal.Notify(signals, signalPause, signalContinue)
	defer signal.Stop(signals)
	r, other, err := register(c.Directory, o.id)
	if err != nil {
		return systemError(err)
	}
	if other != 0 {
		return c.inUse(other)
	}
	err = c.watch(ctx, o, t, r, slot, signals)
	if rerr := r.end(); err == nil && rerr != nil {
		return systemError(rerr)
	}
	return err
}

func (c Command) inUse(pid int) *message {
	return refuse(msgInUse, futago.CodeConflict, "another monitor with this ID runs as process %d", pid)
}

// say writes a message, and brings it into the events.
func (c Command) say(m *message) {
	write(c.Err, c.prefix(), m)
	if c.Report != nil {
		c.Report(m.severity, fmt.Sprintf("%s: %d %s", c.prefix(), m.number, m.text))
	}
}

// watch looks at the target until ctx ends or it has failed.
func (c Command) watch(ctx context.Context, o options, t target, r registration, slot verdict.Slot, signals <-chan os.Signal) error {
	pause := make(chan bool)
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go func() {
		for {
			select {
			case <-ctx.Done():
				return
			case s := <-signals:
				select {
				case pause <- s == signalPause:
				case <-ctx.Done():
				}
			}
		}
	}()
	c.say(inform(msgStarted, "monitor of %s has started: a check every %s, which may take %s; %d failures in a row end it", t.name, o.interval, o.timeout, o.retries))
	exitreason.Write("") // the script may have run an earlier monitor
	told := ""
	found := verdict.Checking
	var why []*message
	w := watch{look: t.look, interval: o.interval, timeout: o.timeout, retries: o.retries, pause: pause}
	w.failed = func(err error, inRow int) {
		if found == verdict.Passed {
			found = verdict.Failing
			slot.Set(found)
		}
		// The same again is not said until the end, which may be an hour away.
		why = explain(c.Kind, err)
		if same := why[0].cause; same != told || inRow == o.retries {
			told = same
			for _, m := range why {
				c.say(m)
			}
		}
	}
	w.well = func(after int) {
		told = ""
		found = verdict.Passed
		slot.Set(found)
		if after == 0 {
			c.say(inform(msgWatching, "watching %s, which is well", t.name))
			return
		}
		c.say(inform(msgWatching, "watching %s, which is well after %d failed checks", t.name, after))
	}
	w.paused = func(p bool) {
		m, state := inform(msgResumed, "checks of %s go on", t.name), ""
		shown := found
		if p {
			m, state = inform(msgPaused, "checks of %s are paused", t.name), statePaused
			shown = verdict.Paused
		}
		slot.Set(shown)
		if err := r.set(state); err != nil {
			c.say(systemError(err))
		}
		c.say(m)
	}
	if !w.run(ctx) {
		c.say(inform(msgStopped, "monitor of %s ends as requested", t.name))
		return nil
	}
	m := refuse(msgFailed, futago.CodeUnavailable, "monitor ends: %s has failed, by %d checks in a row", t.name, o.retries)
	m.check = why
	return m
}

// control does what is asked of a running monitor.
func (c Command) control(o options) error {
	var (
		pid int
		ok  bool
		err error
	)
	switch o.action {
	case actionStop:
		pid, ok, err = tell(c.Directory, o.id, signalStop, o.wait, func(ended bool, _ string) bool { return ended })
	case actionPause:
		pid, ok, err = tell(c.Directory, o.id, signalPause, controlPatience, func(ended bool, s string) bool { return !ended && s == statePaused })
	case actionContinue:
		pid, ok, err = tell(c.Directory, o.id, signalContinue, controlPatience, func(ended bool, s string) bool { return !ended && s == "" })
	case actionShow:
		pid, _, err = find(c.Directory, o.id)
		if ok = pid != 0; ok {
			fmt.Fprintln(c.Out, pid)
		}
	case actionDelete:
		return c.remove(o.id)
	}
	switch {
	case err != nil:
		return systemError(err)
	case pid == 0:
		return refuse(msgNotStopped, futago.CodeNotFound, "no monitor with this ID runs on this host")
	case !ok && o.action == actionStop:
		return refuse(msgNotStopped, futago.CodeUnavailable, "the monitor, process %d, has not ended within %s", pid, o.wait)
	case !ok:
		return refuse(msgNotStopped, futago.CodeUnavailable, "the monitor, process %d, does not react", pid)
	}
	return nil
}

// remove removes the registration that a killed monitor has left. Nothing needs that.
func (c Command) remove(id string) error {
	r, other, err := register(c.Directory, id)
	if err == nil && other == 0 {
		err = r.end()
	}
	switch {
	case err != nil:
		return systemError(err)
	case other != 0:
		return c.inUse(other)
	}
	return nil
}
