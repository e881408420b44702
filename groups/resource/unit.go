package resource

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/agent/process"
	"github.com/futago/futago/groups/internal/observe"
	"github.com/futago/futago/internal/private"
)

// unit is a unit of systemd.
type unit struct {
	name    string
	restart bool // see [Env.Restart]
	commands

	state   sync.Mutex // guards what follows
	main    process.ID // the zero value for none
	looking bool
}

func newUnit(e Env, def *futago.GroupResource) Resource {
	if def.Unit == nil {
		return nil
	}
	name := def.Unit.Unit
	if !strings.Contains(name, ".") {
		name += ".service"
	}
	return &unit{name: name, restart: e.Restart}
}

// systemd is there when it is the first process of the host.
const systemd = "/run/systemd/system"

func (u *unit) systemctl(ctx context.Context, args ...string) (string, error) {
	if _, err := os.Stat(systemd); err != nil {
		return "", futago.Errorf(futago.CodeIncompatible, "this host is not run by systemd, so it cannot start %s", u.name).
			WithAction("use an exec resource with a start and a stop script")
	}
	return u.run(ctx, "systemctl", args...)
}

// look asks for properties of the unit.
func (u *unit) look(ctx context.Context) (map[string]string, error) {
	query := unit{name: u.name} // with commands of its own, so that it waits for no start or stop
	out, err := query.systemctl(ctx, "show", "--property="+unitProperties, u.name)
	if err != nil {
		return nil, err
	}
	p := map[string]string{}
	for line := range strings.Lines(out) {
		k, v, _ := strings.Cut(strings.TrimSpace(line), "=")
		p[k] = v
	}
	pid, _ := strconv.Atoi(p["MainPID"]) // units without a process have 0
	id, _ := process.Find(pid)           // it may have ended
	u.state.Lock()
	defer u.state.Unlock()
	u.main = id
	return p, nil
}

// Find implements [Resource].
func (u *unit) Find(ctx context.Context) bool {
	found := u.Observe(ctx).Condition
	return found == observe.Running || found == observe.Changing
}

// Stray says that this host runs a unit by itself, or will from its next start on; "" when it
// does not, and for other resources. here: the group is on this host. enabled: the group cannot
// be started here.
func Stray(ctx context.Context, def *futago.GroupResource, here bool) (problem string, enabled bool) {
	problem, enabled, _ = FindStray(ctx, private.Key{}, def, here)
	return problem, enabled
}

// FindStray is [Stray], and also reports whether the unit runs without the group.
func FindStray(ctx context.Context, _ private.Key, def *futago.GroupResource, here bool) (problem string, enabled, runs bool) {
	u, ok := newUnit(Env{}, def).(*unit)
	if !ok {
		return "", false, false
	}
	p, err := u.look(ctx)
	if err != nil { // without systemd nothing starts it
		return "", false, false
	}
	enabled = strings.HasPrefix(p["UnitFileState"], "enabled")
	runs = !here && p["ActiveState"] == "active"
	switch {
	case enabled && runs:
		problem = fmt.Sprintf("%s is enabled and runs here without the group: systemctl disable --now %[1]s", u.name)
	case enabled:
		problem = fmt.Sprintf("%s is enabled, so this host starts it by itself when it boots: systemctl disable %[1]s", u.name)
	case runs:
		problem = fmt.Sprintf("%s runs here without the group: systemctl stop %[1]s", u.name)
	}
	return problem, enabled, runs
}

// Start implements [Resource].
func (u *unit) Start(ctx context.Context) error {
	u.refused.Store(true)
	p, err := u.look(ctx)
	if err != nil {
		return err
	}
	switch {
	case p["LoadState"] == "not-found":
		return futago.Errorf(futago.CodeNotFound, "there is no unit %s on this host", u.name).WithAction("install its package on both hosts, and do not enable it")
	case strings.HasPrefix(p["UnitFileState"], "enabled") && !u.restart:
		return futago.Errorf(futago.CodeConflict, "%s is enabled, so each host would start it by itself", u.name).
			WithAction("run on both hosts: systemctl disable %s", u.name)
	}
	u.refused.Store(false)
	if p["ActiveState"] == "failed" {
		_, _ = u.systemctl(ctx, "reset-failed", u.name) // lifts the start limit; the start reports what remains
	}
	if _, err := u.systemctl(ctx, "start", u.name); err != nil {
		return futago.Errorf(futago.CodeUnavailable, "%s did not start", u.name).Wrap(err).WithAction("see journalctl -u %s on that host", u.name)
	}
	_, err = u.look(ctx)
	return err
}

// begun reports whether the group may have started the unit. Without systemd nobody has.
func (u *unit) begun() bool {
	_, err := os.Stat(systemd)
	return err == nil && !u.refused.Load()
}

// Stop implements [Resource].
func (u *unit) Stop(ctx context.Context) error {
	if !u.begun() {
		return nil
	}
	if _, err := u.systemctl(ctx, "stop", u.name); err != nil {
		// During a shutdown, systemd may refuse the job because it stops the unit itself.
		if p, lerr := u.look(ctx); lerr != nil || p["LoadState"] != "not-found" && p["ActiveState"] == "active" && p["Job"] == "" {
			return err
		}
	}
	return u.gone(ctx)
}

// Force implements [Resource].
func (u *unit) Force(ctx context.Context) error {
	if !u.begun() {
		return nil
	}
	// A unit that systemd would start again has to be told to stop, too.
	_, kerr := u.systemctl(ctx, "kill", "--signal=SIGKILL", u.name)
	_, serr := u.systemctl(ctx, "stop", u.name)
	if err := u.gone(ctx); err != nil {
		return errors.Join(err, kerr, serr)
	}
	return nil
}

// gone waits until nothing of the unit is left, processes that systemd has given up
// included.
func (u *unit) gone(ctx context.Context) error {
	for pause := firstLook; ; pause = min(2*pause, lastLook) {
		p, err := u.look(ctx)
		if err != nil {
			return err
		}
		left := 0
		if g := p["ControlGroup"]; g != "" {
			if left, err = populated(g); err != nil {
				return err
			}
		}
		if s := p["ActiveState"]; left == 0 && (s == "inactive" || s == "failed") {
			return nil
		}
		select {
		case <-ctx.Done():
			return futago.Errorf(futago.CodeUnavailable, "%s is %s, and has %d processes", u.name, p["ActiveState"], left).WithAction("see systemctl status %s on that host", u.name)
		case <-time.After(pause):
		}
	}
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
