package resource

import (
	"context"
	"errors"
	"io/fs"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/groupfact"
	"github.com/futago/futago/internal/failover/drbd"
	"github.com/futago/futago/internal/failover/host/observe"
	"github.com/futago/futago/internal/failover/mirror"
	"github.com/futago/futago/internal/failover/ocf"
	"github.com/futago/futago/internal/failover/unitgraph"
	"github.com/futago/futago/internal/futago"
)

// Every kind answers on a host that does not run its group.
var _ = []observe.Prober{(*floating)(nil), (*execution)(nil), (*unit)(nil), (*mount)(nil), (*vm)(nil), (*agent)(nil), (*mirrored)(nil), (*virtualService)(nil)}

var absent = observe.Answer{Presence: futago.PresenceStopped}

func present(cause *futago.Fact) observe.Answer {
	return observe.Answer{Presence: futago.PresenceRunning, Cause: cause}
}

func unfit(cause *futago.Fact) observe.Answer {
	return observe.Answer{Presence: futago.PresenceUnfit, Cause: cause}
}

// Probe implements [observe.Prober]. An address never runs without its group: the kernel silences
// one that was left, and a start refuses one for which another host answers.
func (f *floating) Probe(_ context.Context, c observe.Context) observe.Answer {
	if f.def.Interface != "" {
		all, err := net.Interfaces()
		exists := slices.ContainsFunc(all, func(i net.Interface) bool { return i.Name == f.def.Interface })
		if err != nil || exists || c.Scripted {
			return absent
		}
		return unfit(groupfact.InterfaceMissing.New(f.def.Interface))
	}
	all, err := net.InterfaceAddrs()
	neighbour := func(a net.Addr) bool {
		own, invalid := netip.ParsePrefix(a.String())
		return invalid == nil && own.Addr() != f.def.Address.Addr() && f.def.Address.Contains(own.Addr())
	}
	if err != nil || slices.ContainsFunc(all, neighbour) {
		return absent
	}
	return unfit(groupfact.NetworkMissing.New(f.def.Address.String()))
}

// Probe implements [observe.Prober]. A disk counts wherever it is mounted, and other file systems only on their path.
func (m *mount) Probe(_ context.Context, c observe.Context) observe.Answer {
	all, err := mountsOf("self")
	if err != nil {
		return observe.CannotTell(err)
	}
	path, device := m.target(all), m.device()
	for _, at := range all {
		disk := !m.bind() && (device != "" || m.shows(at))
		if (disk || at.path == path) && m.resembles(at) {
			return present(groupfact.MountedHere.New(m.def.Device, at.path))
		}
	}
	others := copies(device)
	if len(others) > 0 {
		return present(groupfact.MountedHere.New(m.def.Device, "/proc/"+others[0].pid+"/root"+others[0].path))
	}
	occupant := slices.IndexFunc(all, func(at mounted) bool { return at.occupies(path) })
	if occupant >= 0 {
		return unfit(fact.Of(errOccupied(all[occupant])))
	}
	if c.First && strings.HasPrefix(m.node(), "/dev/") { // otherwise an earlier resource may provide it
		if _, err := os.Stat(m.node()); errors.Is(err, fs.ErrNotExist) {
			return unfit(groupfact.DeviceMissing.New(m.def.Device))
		}
	}
	return absent
}

// Probe implements [observe.Prober].
func (v *vm) Probe(ctx context.Context, _ observe.Context) observe.Answer {
	ctx, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	info, err := v.info(ctx, new(commands))
	switch {
	case futago.CodeOf(err) == futago.CodeNotFound:
		return unfit(fact.Of(err))
	case err != nil:
		return observe.CannotTell(err)
	case info == nil:
		return unfit(groupfact.DomainUndefined.New(v.domain))
	case info["State"] != vmOff:
		return present(groupfact.RunsHere.New(v.domain))
	case info["Autostart"] == "enable":
		return unfit(groupfact.DomainAutostarts.New(v.domain))
	case info["Managed save"] == "yes":
		return unfit(fact.Of(v.errSaved()))
	}
	return absent
}

// Probe implements [observe.Prober].
func (m *mirrored) Probe(ctx context.Context, _ observe.Context) observe.Answer {
	ctx, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	s, err := drbd.Read(ctx, m.name)
	switch {
	case err != nil:
		return observe.CannotTell(err)
	case s.Role == mirror.Primary:
		return present(groupfact.RunsHere.New(m.name))
	}
	return absent
}

// Probe implements [observe.Prober]. An entry that the group has not added takes no traffic
// without the address, but a start refuses it.
func (v *virtualService) Probe(context.Context, observe.Context) observe.Answer {
	if _, err := os.Stat("/proc/net/ip_vs"); err != nil || v.owner() == v.env.key() { // asking would load the module
		return absent
	}
	t, err := openTable()
	if err != nil {
		return absent // the start reports it
	}
	defer t.Close()
	if _, err := t.GetService(v.def.service()); err != nil {
		return absent
	}
	return unfit(groupfact.ServiceInTable.New(v.def.String()))
}

// Probe implements [observe.Prober].
func (x *execution) Probe(ctx context.Context, c observe.Context) observe.Answer {
	r := x.askStatus(ctx, observe.Stopped)
	switch {
	case r.Condition == observe.Running:
		return present(groupfact.RunsHere.New(x.env.Resource))
	case r.Condition != observe.Stopped:
		return observe.Answer{Presence: futago.PresenceUnknown, Cause: fact.Sentence(r.Detail)}
	case r.Missing && c.First: // otherwise an earlier resource may provide the script
		return unfit(fact.Sentence(r.Detail))
	}
	return absent
}

// Probe implements [observe.Prober].
func (a *agent) Probe(ctx context.Context, c observe.Context) observe.Answer {
	m, err := a.check(ctx)
	if futago.CodeOf(err) == futago.CodeInvalid {
		return unfit(fact.Of(err))
	}
	ctx, cancel := context.WithTimeout(ctx, m.Timeout("monitor"))
	defer cancel()
	code, err := a.act(ctx, "monitor", 0)
	switch {
	case code == ocf.Success, code == ocf.Degraded:
		return present(groupfact.RunsHere.New(a.env.Resource))
	case code == ocf.NotRunning, code != noExit && a.lacksOnlyDisk(c.Disks, err):
		return absent
	case unusable(code):
		return unfit(fact.Of(err))
	}
	return observe.CannotTell(err)
}

// missingCommand is how the shell library of resource-agents names a program that it cannot find.
const missingCommand = "couldn't find command: "

// lacksOnlyDisk reports whether a probe may have failed because the group's disks are not mounted here.
func (a *agent) lacksOnlyDisk(disks []string, failure error) bool {
	onDisk := func(path string) bool {
		return slices.ContainsFunc(disks, func(disk string) bool { return strings.HasPrefix(path+"/", filepath.Clean(disk)+"/") })
	}
	_, program, named := strings.Cut(failure.Error(), missingCommand)
	if named {
		return onDisk(program)
	}
	for _, value := range a.params {
		if onDisk(value) {
			return true
		}
	}
	return false
}

// Probe implements [observe.Prober].
func (u *unit) Probe(ctx context.Context, _ observe.Context) observe.Answer {
	if !unitgraph.Booted() {
		return unfit(fact.Of(u.errNoSystemd()))
	}
	ctx, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	f, err := u.look(ctx)
	if err != nil {
		return observe.CannotTell(err)
	}
	for _, service := range f.Services() {
		left, err := leftOf(service)
		if err != nil {
			return observe.CannotTell(err)
		}
		if left > 0 || !service.Idle() {
			return present(groupfact.UnitRunsHere.New(service.Name()))
		}
	}
	switch state := f.Main["LoadState"]; state {
	case "loaded":
		return absent
	case "not-found":
		return unfit(groupfact.UnitMissing.New(u.name))
	default:
		return unfit(groupfact.UnitNotLoaded.New(u.name, state))
	}
}

// Inspect implements [observe.Inspector].
func (u *unit) Inspect(ctx context.Context, started bool) (s observe.Setup) {
	ctx, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	f, err := u.look(ctx)
	if err != nil { // the probe reports it
		return s
	}
	s.Warning = fact.Of(f.Uncontained())
	for _, part := range slices.Concat(f.Services(), f.Triggers) {
		enabler, _ := unitgraph.Enabler(ctx, unitgraph.Systemctl, part) // the next inspection asks again
		if enabler != "" {
			s.SelfStart = groupfact.UnitEnabled.New(enabler)
			s.Refused = part.Name() == f.Main.Name()
			return s
		}
	}
	for _, trigger := range f.Triggers {
		if !started && !trigger.Idle() {
			s.SelfStart = groupfact.TriggerActive.New(trigger.Name())
		}
	}
	return s
}
