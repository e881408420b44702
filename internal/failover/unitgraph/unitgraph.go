// Package unitgraph finds the systemd units that belong together, for a failover group's unit resource and for a monitor.
// The properties are those of org.freedesktop.systemd1(5), and their meaning is in systemd.unit(5).
package unitgraph

import (
	"bytes"
	"context"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/futago/futago/internal/fact/groupfact"
	"github.com/futago/futago/internal/futago"
)

const properties = "Id,Names,ActiveState,SubState,LoadState,UnitFileState,MainPID,ControlGroup,Result,Type,RemainAfterExit,Job,NRestarts,InvocationID," +
	"ExecStart,Wants,Requires,BindsTo,WantedBy,RequiredBy,BoundBy,ConsistsOf,PropagatesStopTo,Triggers,TriggeredBy," +
	"PartOf,Transient,Accept,Restart,ExecMainCode,ExecMainStatus,ExecMainExitTimestampMonotonic," +
	"StateChangeTimestampMonotonic,InactiveExitTimestampMonotonic,ActiveEnterTimestampMonotonic,ActiveExitTimestampMonotonic"

// Unit is a unit's properties.
type Unit map[string]string

// Name returns the unit's primary name.
func (u Unit) Name() string { return u["Id"] }

// Idle reports whether systemd neither runs the unit, nor is starting or stopping it.
func (u Unit) Idle() bool { return u["ActiveState"] == "inactive" || u["ActiveState"] == "failed" }

// Active reports whether the unit has started, and is not stopping.
func (u Unit) Active() bool {
	state := u["ActiveState"]
	return state == "active" || state == "reloading" || state == "refreshing"
}

// Failed reports whether systemd has given the unit up.
func (u Unit) Failed() bool { return u["ActiveState"] == "failed" }

// Finished reports whether a service that only runs a command has done so successfully, or has never run.
func (u Unit) Finished() bool {
	return u["ActiveState"] == "inactive" && u["Type"] == "oneshot" && u["RemainAfterExit"] == "no" && u["Result"] == "success"
}

// Number returns a numeric property, or 0 if the unit's type has none of that name.
func (u Unit) Number(key string) int {
	n, _ := strconv.Atoi(u[key])
	return n
}

// Time returns a property that is a time of the monotonic clock. It is 0 for what has not happened.
func (u Unit) Time(key string) time.Duration {
	microseconds, _ := strconv.ParseInt(u[key], 10, 64)
	return time.Duration(microseconds) * time.Microsecond
}

// Owners returns the unit's own names, and those of the units whose [Family] has it as a direct member.
func (u Unit) Owners() []string { return u.List("Names", "PartOf", "TriggeredBy") }

// List returns the unit names in some properties. systemctl quotes a name that has a backslash.
func (u Unit) List(keys ...string) (names []string) {
	for _, key := range keys {
		for name := range strings.FieldsSeq(u[key]) {
			if strings.HasPrefix(name, `"`) {
				name = strings.ReplaceAll(strings.Trim(name, `"`), `\\`, `\`)
			}
			names = append(names, name)
		}
	}
	return names
}

// pulls returns the units that systemd starts with this one.
func (u Unit) pulls() []string { return u.List("Wants", "Requires", "BindsTo") }

// members returns the units that systemd stops with this one. Of those that only require it,
// that is true too, but they are its clients unless it has started them.
func (u Unit) members() []string {
	names := u.List("ConsistsOf", "PropagatesStopTo")
	for _, name := range u.List("BoundBy", "RequiredBy") {
		if slices.Contains(u.pulls(), name) {
			names = append(names, name)
		}
	}
	return names
}

// Booted reports whether systemd runs this host.
func Booted() bool {
	_, err := os.Stat("/run/systemd/system")
	return err == nil
}

// Show returns the properties of units.
type Show func(ctx context.Context, names ...string) ([]Unit, error)

// Systemctl is the [Show] of this host.
func Systemctl(ctx context.Context, names ...string) ([]Unit, error) {
	var stderr bytes.Buffer
	cmd := exec.CommandContext(ctx, "systemctl", append([]string{"show", "--property=" + properties, "--"}, names...)...) //nolint:gosec // unit names, after --
	cmd.Stderr = &stderr
	cmd.WaitDelay = time.Second
	out, err := cmd.Output()
	units := Parse(string(out))
	if err != nil || len(units) != len(names) {
		return nil, futago.Errorf(futago.CodeUnavailable, "systemctl show %s: %s", strings.Join(names, " "), bytes.TrimSpace(stderr.Bytes())).Wrap(err)
	}
	return units, nil
}

// Parse reads the output of systemctl show, in which an empty line separates the units.
func Parse(text string) (units []Unit) {
	for block := range strings.SplitSeq(strings.TrimSpace(text), "\n\n") {
		u := Properties(block)
		if u.Name() != "" {
			units = append(units, u)
		}
	}
	return units
}

// Properties reads the properties of one unit, or of systemd itself.
func Properties(text string) Unit {
	u := Unit{}
	for line := range strings.Lines(text) {
		key, value, _ := strings.Cut(strings.TrimSpace(line), "=")
		u[key] = value
	}
	return u
}

// Family is a unit with everything that has to stop with it. Its dependencies are not part of it.
type Family struct {
	Main Unit
	// Members are the units that systemd stops with Main, and the service of a Main that is a socket or timer.
	Members []Unit
	// Triggers are the sockets, timers and paths that would start Main or a member again.
	Triggers []Unit
}

// Read returns the family of a unit.
func Read(ctx context.Context, show Show, name string) (f Family, _ error) {
	units, err := show(ctx, name)
	if err != nil {
		return f, err
	}
	f.Main = units[0]
	seen := map[string]bool{f.Main.Name(): true}
	f.Members, err = follow(ctx, show, seen, append(f.Main.members(), f.Main.List("Triggers")...), Unit.members)
	if err != nil {
		return f, err
	}
	var triggers []string
	for _, u := range f.Services() {
		triggers = append(triggers, u.List("TriggeredBy")...)
	}
	f.Triggers, err = follow(ctx, show, seen, triggers, func(Unit) []string { return nil })
	return f, err
}

// follow returns the named units and all that next leads to, nearest first, without those seen before.
func follow(ctx context.Context, show Show, seen map[string]bool, names []string, next func(Unit) []string) (all []Unit, _ error) {
	for {
		var unseen []string
		for _, name := range names {
			if !seen[name] {
				seen[name] = true
				unseen = append(unseen, name)
			}
		}
		if unseen == nil {
			return all, nil
		}
		slices.Sort(unseen) // systemd's order changes from call to call
		units, err := show(ctx, unseen...)
		if err != nil {
			return nil, err
		}
		all = append(all, units...)
		names = nil
		for _, u := range units {
			names = append(names, next(u)...)
		}
	}
}

// Services returns Main and the members.
func (f Family) Services() []Unit { return append([]Unit{f.Main}, f.Members...) }

// All returns the triggers, Main and the members.
func (f Family) All() []Unit { return slices.Concat(f.Triggers, f.Services()) }

// Started returns the members that a start of Main starts.
func (f Family) Started() (started []Unit) {
	pulled := f.Main.pulls()
	for _, u := range f.Members {
		if slices.Contains(pulled, u.Name()) {
			started = append(started, u)
			pulled = append(pulled, u.pulls()...)
		}
	}
	return started
}

// Uncontained returns an error for a unit that runs nothing itself, and whose stop would end none
// of the services that it starts. Those cannot be told from shared dependencies.
func (f Family) Uncontained() error {
	command := f.Main["ExecStart"]
	doesNothing := strings.Contains(command, "path=/bin/true ") || strings.Contains(command, "path=/usr/bin/true ")
	wrapper := strings.HasSuffix(f.Main.Name(), ".target") || doesNothing
	services := slices.DeleteFunc(f.Main.pulls(), func(name string) bool { return !strings.HasSuffix(name, ".service") })
	if !wrapper || len(f.Started()) > 0 || len(services) == 0 {
		return nil
	}
	slices.Sort(services)
	return groupfact.UnitOnlyWants.Error(futago.CodeInvalid, f.Main.Name(), strings.Join(services, ", "))
}

// bootTargets are reached by an ordinary boot. The others that it reaches are pulled in by these.
var bootTargets = []string{"default.target", "graphical.target", "multi-user.target"}

// Enabler returns the unit to disable so that a boot no longer starts u, or "" if it does not.
// A unit is also called enabled if only another one wants it, as a generator does for Debian's PostgreSQL.
func Enabler(ctx context.Context, show Show, u Unit) (string, error) {
	if !strings.HasPrefix(u["UnitFileState"], "enabled") {
		return "", nil
	}
	pulledBy := func(u Unit) []string { return u.List("WantedBy", "RequiredBy") }
	above, err := follow(ctx, show, map[string]bool{u.Name(): true}, pulledBy(u), pulledBy)
	if err != nil {
		return "", err
	}
	boots := func(u Unit) bool {
		return slices.ContainsFunc(u.List("Names"), func(name string) bool { return slices.Contains(bootTargets, name) })
	}
	if !slices.ContainsFunc(above, boots) {
		return "", nil
	}
	for _, candidate := range append([]Unit{u}, above...) {
		if candidate["UnitFileState"] == "enabled" {
			return candidate.Name(), nil
		}
	}
	return u.Name(), nil
}
