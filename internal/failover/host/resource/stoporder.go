package resource

import (
	"context"
	"crypto/sha256"
	"fmt"
	"os/exec"
	"slices"
	"strings"

	"github.com/futago/futago/internal/failover/unitgraph"
)

// At a shutdown, systemd stops all units at once unless they are ordered. So each resource with units
// has a transient unit that is ordered between them and the groups' service. systemd then leaves
// them running until that service has stopped its groups, which it does in the order of a move.

// groupsService is the unit that runs the groups.
const groupsService = "futago-groups.service"

// afterGroups are the units that start after groupsService. One that is ordered after them cannot
// also stop after it: systemd would break that cycle by dropping any of its jobs.
var afterGroups = []string{groupsService, "multi-user.target", "graphical.target", "default.target"}

// outlast keeps a shutdown from stopping units before the group does. It replaces the resource's earlier list.
// A failure only costs that order, so it is logged.
func outlast(ctx context.Context, e *Env, units []string) {
	if len(units) == 0 {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	out, _ := query(ctx, "systemctl", append([]string{"show", "--property=After", "--value", "--"}, units...)...) // the next command fails too
	later := slices.ContainsFunc(strings.Fields(out), func(name string) bool { return slices.Contains(afterGroups, name) })
	if later {
		e.Logger.Warn("a shutdown stops this resource out of order, because it is ordered after the groups' service", "units", units)
		return
	}
	name := fmt.Sprintf("futago-stop-order-%.6x.service", sha256.Sum256([]byte(e.Group+"/"+e.Resource)))
	_, _ = query(ctx, "systemctl", "stop", name) // usually there is none
	out, err := query(ctx, "systemd-run", "--quiet", "--no-block", "--collect", "--remain-after-exit", "--unit="+name,
		"--description=Stop order of resource "+e.Resource+" in Futago group "+e.Group,
		"--property=Before="+groupsService, "--property=After="+strings.Join(units, " "), "true")
	if err != nil {
		e.Logger.Warn("cannot tell systemd the order in which to stop this resource at a shutdown", "error", err, "output", out)
	}
}

// query runs a short command of systemd, and returns its output.
func query(ctx context.Context, program string, args ...string) (string, error) {
	cmd := exec.CommandContext(ctx, program, args...) //nolint:gosec // systemd's own programs
	cmd.WaitDelay = hangTime
	out, err := cmd.CombinedOutput()
	return strings.TrimSpace(string(out)), err
}

// loginScopes returns the scopes of this host's login sessions. An agent that starts its daemon with
// su or runuser opens one, and the daemon then belongs to it.
func loginScopes(ctx context.Context) (names []string) {
	if !unitgraph.Booted() {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	out, err := query(ctx, "systemctl", "list-units", "--plain", "--no-legend", "--state=active", "session-*.scope")
	if err != nil {
		return nil
	}
	for line := range strings.Lines(out) {
		name, _, _ := strings.Cut(strings.TrimSpace(line), " ")
		names = append(names, name)
	}
	return names
}

// outlastSessions is [outlast] for the login sessions that have opened since an earlier list was taken.
func outlastSessions(ctx context.Context, e *Env, earlier []string) {
	outlast(ctx, e, slices.DeleteFunc(loginScopes(ctx), func(name string) bool { return slices.Contains(earlier, name) }))
}

// outlast orders the unit with its members and triggers.
func (u *unit) outlast(ctx context.Context, f unitgraph.Family) {
	var names []string
	for _, part := range f.All() {
		if part.Name() != "" {
			names = append(names, part.Name())
		}
	}
	outlast(ctx, &u.env, names)
}

// stopUnits stops some units. A stop job that one of them already has is that of a shutdown, and waits
// for this service. So they are then stopped one by one, without regard to systemd's order.
func (u *unit) stopUnits(ctx context.Context, units []unitgraph.Unit) error {
	queued := slices.ContainsFunc(units, func(part unitgraph.Unit) bool { return part["Job"] != "" })
	if !queued || !shutsDown(ctx) {
		return u.systemctl(ctx, units, "stop")
	}
	for i := range units {
		if err := u.systemctl(ctx, units[i:i+1], "stop", "--job-mode=ignore-dependencies"); err != nil {
			return err
		}
	}
	return nil
}

func shutsDown(ctx context.Context) bool {
	state, _ := query(ctx, "systemctl", "is-system-running") // it fails in any state but "running"
	return state == "stopping"
}
