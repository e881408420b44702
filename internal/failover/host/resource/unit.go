package resource

import (
	"context"
	"errors"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/futago/futago/agent/process"
	"github.com/futago/futago/internal/failover/host/observe"
	"github.com/futago/futago/internal/failover/unitgraph"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/sleep"
)

// unit is a unit of systemd, with its members and triggers; see [unitgraph.Family].
type unit struct {
	name    string
	restart bool // see [Env.Restart]
	env     Env
	commands

	state   sync.Mutex // guards what follows
	main    process.ID // the zero value for none
	looking bool
	// ran names the members that were seen active, so that their stop is a failure.
	ran map[string]bool
}

func newUnit(e Env, def *futago.GroupResource) Resource {
	if def.Unit == nil {
		return nil
	}
	name := def.Unit.Unit
	if !strings.Contains(name, ".") {
		name += ".service"
	}
	return &unit{name: name, restart: e.Restart, env: e, ran: map[string]bool{}}
}

func (u *unit) errNoSystemd() error {
	return futago.Errorf(futago.CodeIncompatible, "this host is not run by systemd, so it cannot start %s", u.name).
		WithAction("use an exec resource with a start and a stop script")
}

// systemctl applies a command to some units.
func (u *unit) systemctl(ctx context.Context, units []unitgraph.Unit, command ...string) error {
	args := append(slices.Clone(command), "--")
	for _, part := range units {
		args = append(args, part.Name())
	}
	if len(units) == 0 {
		return nil // without a unit, reset-failed would apply to all
	}
	_, err := u.run(ctx, "systemctl", args...)
	return err
}

// look reads the unit and what belongs to it. It waits for no start or stop.
func (u *unit) look(ctx context.Context) (unitgraph.Family, error) {
	if !unitgraph.Booted() {
		return unitgraph.Family{}, u.errNoSystemd()
	}
	f, err := unitgraph.Read(ctx, unitgraph.Systemctl, u.name)
	if err != nil {
		return f, err
	}
	id, _ := process.Find(mainPID(f)) // it may have ended
	u.state.Lock()
	defer u.state.Unlock()
	u.main = id
	return f, nil
}

// Find implements [Resource].
func (u *unit) Find(ctx context.Context) bool {
	found := u.Observe(ctx).Condition
	runs := found == observe.Running || found == observe.Changing
	if runs { // an earlier release has not ordered it
		f, _ := u.look(ctx) // after an error it has no unit to order
		u.outlast(ctx, f)
	}
	return runs
}

// Start implements [Resource].
func (u *unit) Start(ctx context.Context) error {
	u.refused.Store(true)
	f, err := u.look(ctx)
	if err != nil {
		return err
	}
	enabler, err := unitgraph.Enabler(ctx, unitgraph.Systemctl, f.Main)
	switch {
	case err != nil:
		return err
	case f.Main["LoadState"] == "not-found":
		return futago.Errorf(futago.CodeNotFound, "there is no unit %s on this host", u.name).WithAction("install its package on both hosts, and do not enable it")
	case enabler != "" && !u.restart:
		return futago.Errorf(futago.CodeConflict, "%s is enabled, so each host would start it by itself", enabler).
			WithAction("run on both hosts: systemctl disable %s", enabler)
	}
	u.refused.Store(false)
	u.outlast(ctx, f)
	failed := only(f.All(), func(part unitgraph.Unit) bool { return part["ActiveState"] == "failed" })
	_ = u.systemctl(ctx, failed, "reset-failed") // lifts the start limit; the start reports what remains
	// The service may rely on an enabled socket, which an earlier stop has stopped.
	enabled := only(f.Triggers, func(part unitgraph.Unit) bool { return part["UnitFileState"] == "enabled" && f.Main.Idle() })
	_ = u.systemctl(ctx, enabled, "start") // likewise
	if err := u.systemctl(ctx, []unitgraph.Unit{f.Main}, "start"); err != nil {
		return futago.Errorf(futago.CodeUnavailable, "%s did not start", u.name).Wrap(err).WithAction("see journalctl -u %s on that host", u.name)
	}
	return u.awaitMembers(ctx)
}

// awaitMembers waits for the members, because systemctl start does so only for those that are ordered before the unit.
func (u *unit) awaitMembers(ctx context.Context) error {
	for {
		f, err := u.look(ctx)
		if err != nil {
			return err
		}
		unfinished := only(f.Started(), func(part unitgraph.Unit) bool { return part["Job"] != "" || part["ActiveState"] == "failed" })
		if len(unfinished) == 0 {
			return nil
		}
		member := unfinished[0]
		if member["Job"] == "" || !sleep.For(ctx, jobPoll) {
			return futago.Errorf(futago.CodeUnavailable, "%s did not start", member.Name()).WithAction("see journalctl -u %s on that host", member.Name())
		}
	}
}

func only(units []unitgraph.Unit, keep func(unitgraph.Unit) bool) []unitgraph.Unit {
	return slices.DeleteFunc(slices.Clone(units), func(part unitgraph.Unit) bool { return !keep(part) })
}

// begun reports whether the group may have started the unit. Without systemd nobody has.
func (u *unit) begun() bool { return unitgraph.Booted() && !u.refused.Load() }

// busy reports whether a unit runs, or is about to.
func busy(part unitgraph.Unit) bool { return !part.Idle() || part["Job"] != "" }

// Stop implements [Resource].
func (u *unit) Stop(ctx context.Context) error {
	if !u.begun() {
		return nil
	}
	f, err := u.look(ctx)
	if err != nil {
		return err
	}
	u.stopTriggers(ctx, f)
	if err := u.stopUnits(ctx, only(f.Services(), busy)); err != nil {
		// During a shutdown, systemd may refuse the job because it stops the units itself.
		after, lerr := u.look(ctx)
		stays := func(part unitgraph.Unit) bool { return part["ActiveState"] == "active" && part["Job"] == "" }
		if lerr != nil || slices.ContainsFunc(after.Services(), stays) {
			return err
		}
	}
	// With KillMode=process, a failed service leaves its children behind.
	crashed := only(f.Services(), func(part unitgraph.Unit) bool { return part["ActiveState"] == "failed" && part["ControlGroup"] != "" })
	_ = u.systemctl(ctx, crashed, "kill", "--signal=SIGKILL") // gone reports what remains
	return u.gone(ctx)
}

// stopTriggers queues the stop of the triggers, after which systemd lets them start nothing.
// It must not wait: a shutdown stops sockets and timers only after this service.
func (u *unit) stopTriggers(ctx context.Context, f unitgraph.Family) {
	_ = u.systemctl(ctx, only(f.Triggers, busy), "stop", "--no-block") // gone reports one that stays
}

// Force implements [Resource].
func (u *unit) Force(ctx context.Context) error {
	if !u.begun() {
		return nil
	}
	f, err := u.look(ctx)
	if err != nil { // the unit itself can still be killed
		f = unitgraph.Family{Main: unitgraph.Unit{"Id": u.name}}
	}
	// A unit that systemd would start again has to be told to stop, too.
	u.stopTriggers(ctx, f)
	kerr := u.systemctl(ctx, f.Services(), "kill", "--signal=SIGKILL")
	serr := u.stopUnits(ctx, f.Services())
	if err := u.gone(ctx); err != nil {
		return errors.Join(err, kerr, serr)
	}
	return nil
}

// gone waits until nothing of the unit is left, processes that systemd has given up
// included.
func (u *unit) gone(ctx context.Context) error {
	for pause := firstLook; ; pause = min(2*pause, lastLook) {
		f, err := u.look(ctx)
		if err != nil {
			return err
		}
		err = remains(f)
		if err == nil || !sleep.For(ctx, pause) {
			return err
		}
	}
}

// remains returns an error that names the first unit of which something is left.
func remains(f unitgraph.Family) error {
	armed := only(f.Triggers, func(trigger unitgraph.Unit) bool { return trigger["Job"] == "" })
	for _, part := range slices.Concat(armed, f.Services()) {
		left, err := leftOf(part)
		if err != nil {
			return err
		}
		if left > 0 || !part.Idle() {
			return futago.Errorf(futago.CodeUnavailable, "%s is %s, and has %d processes", part.Name(), part["ActiveState"], left).
				WithAction("see systemctl status %s on that host", part.Name())
		}
	}
	return nil
}

// leftOf counts a unit's processes.
func leftOf(part unitgraph.Unit) (int, error) {
	if part["ControlGroup"] == "" {
		return 0, nil
	}
	return populated(part["ControlGroup"])
}

// populated counts the processes in a control group, as systemd calls it.
func populated(group string) (n int, err error) {
	for _, root := range []string{"/sys/fs/cgroup", "/sys/fs/cgroup/unified", "/sys/fs/cgroup/systemd"} {
		pids, err := within(filepath.Join(root, group))
		if err != nil {
			return 0, err
		}
		n = max(n, len(pids))
	}
	return n, nil
}

// State implements [Resource]. When the process has ended, it looks for one that systemd may
// have started in its place.
func (u *unit) State() State {
	u.state.Lock()
	defer u.state.Unlock()
	if u.main == (process.ID{}) || !u.main.Ended() {
		return State{PID: u.main.PID}
	}
	if !u.looking {
		u.looking = true
		go func() {
			ctx, cancel := context.WithTimeout(context.Background(), killTime)
			defer cancel()
			_, _ = u.look(ctx) // the next call tries again
			u.state.Lock()
			defer u.state.Unlock()
			u.looking = false
		}()
	}
	return State{}
}
