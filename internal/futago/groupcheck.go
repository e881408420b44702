package futago

import (
	"cmp"
	"fmt"
	"net/netip"
	"net/url"
	"path"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode"
)

// Bounds of a group.
const (
	MaxGroupResources = 100
	MaxGroupMonitors  = 100
	MaxGroupText      = 4096 // bytes of a path, command line or name in a definition

	MaxRealServers      = 256 // of a virtual service
	MaxRealServerWeight = 65535
	MaxPersistence      = Duration(31 * 24 * time.Hour)
)

// Validate names the first thing that is wrong with a group, and where. Whether the groups
// that it is to be apart from exist, and what the hosts have, is not looked at.
func (g *Group) Validate() error {
	switch {
	case !validName(g.Name):
		return badName("name", g.Name)
	case g.Name == ManagersGroup:
		return Errorf(CodeInvalid, "name: %q is reserved for the managers' built-in group", g.Name).
			WithAction("give yours another name; the managers' floating addresses are under [floating] in futago.toml")
	}
	if err := g.checkHosts(); err != nil {
		return err
	}
	for i, other := range g.Apart {
		switch {
		case !validName(other):
			return badName("apart", other)
		case other == ManagersGroup:
			return Errorf(CodeInvalid, "apart: %q leads on whichever host is left, and this group could not run there then", other).
				WithAction("remove it; use hosts to set the group's preferred host")
		case other == g.Name, slices.Contains(g.Apart[:i], other):
			return Errorf(CodeInvalid, "apart: %q is not allowed here", other).WithAction("name other groups, each once")
		}
	}
	if err := cmp.Or(span("stop_within", g.StopWithin, 2*time.Second, 10*time.Minute), span("lease", g.Lease, 2*time.Second, 10*time.Minute), bounded("description", g.Description)); err != nil {
		return err
	}
	switch {
	case len(g.Resources) == 0:
		return Errorf(CodeInvalid, "resources: at least one is required").WithAction("name what the group starts and stops")
	case len(g.Resources) > MaxGroupResources || len(g.Monitors) > MaxGroupMonitors:
		return Errorf(CodeInvalid, "there are %d resources and %d monitors", len(g.Resources), len(g.Monitors)).
			WithAction("use at most %d and %d, or split the group", MaxGroupResources, MaxGroupMonitors)
	}
	for i := range g.Resources {
		if err := g.checkResource(i); err != nil {
			return fmt.Errorf("resource %q: %w", g.Resources[i].Name, err)
		}
	}
	if circle := g.circle(); circle != nil {
		return Errorf(CodeInvalid, "resource %q: dependency cycle: %s", circle[0], strings.Join(circle, " after ")).WithAction("remove one of these from after")
	}
	for i := range g.Monitors {
		if err := g.checkMonitor(i); err != nil {
			return fmt.Errorf("monitor %q: %w", g.Monitors[i].Name, err)
		}
	}
	return nil
}

func (g *Group) checkHosts() error {
	if g.Pair != "" && !validName(g.Pair) {
		return badName("pair", g.Pair)
	}
	for i, h := range g.Hosts {
		valid, action := h.Peer() != "", "name a or b or both, the preferred one first; other hosts need a pair"
		if g.Pair != "" {
			valid, action = validName(string(h)), "name one or both nodes of the pair, the preferred one first"
		}
		if !valid || slices.Contains(g.Hosts[:i], h) {
			return Errorf(CodeInvalid, "hosts: %q is invalid or listed twice", h).WithAction("%s", action)
		}
	}
	return nil
}

func (g *Group) resource(name string) *GroupResource {
	i := slices.IndexFunc(g.Resources, func(r GroupResource) bool { return r.Name == name })
	if i < 0 {
		return nil
	}
	return &g.Resources[i]
}

func (g *Group) checkResource(i int) error {
	r := &g.Resources[i]
	switch {
	case !validName(r.Name):
		return badName("name", r.Name)
	case g.resource(r.Name) != r:
		return Errorf(CodeInvalid, "the name is used twice").WithAction("give each resource a unique name")
	}
	for j, name := range r.After {
		if g.resource(name) == nil || slices.Contains(r.After[:j], name) {
			return Errorf(CodeInvalid, "after: %q is not another resource of the group", name).WithAction("name resources of this group, each once")
		}
	}
	if err := exactlyOne(r.Address != nil, r.Exec != nil, r.Unit != nil, r.Mount != nil, r.VM != nil, r.OCF != nil, r.DRBD != nil, r.VirtualService != nil); err != nil {
		return err.WithAction("give it one of address, exec, unit, mount, vm, ocf, drbd and virtual_service")
	}
	holdsData := r.Mount != nil || r.DRBD != nil || r.VM != nil
	if r.MayOverlap && holdsData {
		return Errorf(CodeInvalid, "may_overlap: a mount, mirror or VM must never run on both hosts").WithAction("use it only for a unit, script or agent that holds no data")
	}
	var err error
	switch {
	case r.Address != nil:
		err = r.Address.validate()
	case r.Exec != nil:
		e := r.Exec
		err = cmp.Or(commandLine("exec.start", e.Start), bounded("exec.stop", e.Stop), bounded("exec.status", e.Status), oneLine("exec.user", e.User), optionalPath("exec.log", e.Log))
	case r.OCF != nil:
		err = r.OCF.validate()
	case r.DRBD != nil:
		err = g.checkMirror(i)
	case r.VM != nil:
		err = cmp.Or(required("vm.domain", r.VM.Domain), oneLine("vm.uri", r.VM.URI))
	case r.Unit != nil:
		if _, kind, ok := strings.Cut(r.Unit.Unit, "."); !ok || kind == "" || strings.ContainsAny(r.Unit.Unit, "/* \t") || strings.HasPrefix(r.Unit.Unit, "-") {
			return Errorf(CodeInvalid, "unit.unit: %q is not a valid systemd unit name", r.Unit.Unit).WithAction("write its full name, like smbd.service")
		}
		err = oneLine("unit.unit", r.Unit.Unit)
	case r.VirtualService != nil:
		err = cmp.Or(r.VirtualService.validate(), g.checkSync(i))
	default:
		m := r.Mount
		err = cmp.Or(required("mount.device", m.Device), wholePath("mount.path", m.Path), oneLine("mount.type", m.Type), oneLine("mount.options", m.Options))
		if err == nil && path.Clean(m.Path) == "/" {
			err = Errorf(CodeInvalid, "mount.path: / is the host's root file system").WithAction("use a directory below it")
		}
	}
	return cmp.Or(err, span("start_timeout", r.StartTimeout, time.Second, time.Hour), span("stop_timeout", r.StopTimeout, time.Second, time.Hour),
		within("start_retries", r.StartRetries, 100), within("moves", *cmp.Or(r.Moves, new(0)), 100), r.Final.validate())
}

func (g *Group) checkMirror(i int) error {
	mirror := &g.Resources[i]
	switch {
	case !validName(mirror.DRBD.Resource):
		return badName("drbd.resource", mirror.DRBD.Resource)
	case mirror.DRBD.Resource == "all" || strings.HasPrefix(mirror.DRBD.Resource, "minor-"):
		return Errorf(CodeInvalid, "drbd.resource: %q is reserved by DRBD", mirror.DRBD.Resource)
	case len(g.Hosts) == 1:
		return Errorf(CodeInvalid, "drbd: a mirror needs both hosts")
	case slices.ContainsFunc(g.Resources[:i], func(r GroupResource) bool { return r.DRBD != nil }):
		return Errorf(CodeInvalid, "drbd: a group can have only one mirror")
	}
	later := map[string]bool{mirror.Name: true}
	for range g.Resources { // no chain of dependencies is longer
		for _, r := range g.Resources {
			if slices.ContainsFunc(r.After, func(name string) bool { return later[name] }) {
				later[r.Name] = true
			}
		}
	}
	for _, r := range g.Resources {
		if r.Mount != nil && strings.HasPrefix(r.Mount.Device, "/dev/drbd") && !later[r.Name] {
			return Errorf(CodeInvalid, "drbd: resource %q needs after: [%s]", r.Name, mirror.Name)
		}
	}
	return nil
}

const maxOCFParams = 100

func (o *groupOCF) validate() error {
	agent := o.Agent
	if strings.Count(agent, ":") > 1 {
		agent = strings.TrimPrefix(agent, "ocf:")
	}
	provider, name, _ := strings.Cut(agent, ":")
	if !validName(provider) || !validName(name) {
		return Errorf(CodeInvalid, "ocf.agent: %q is not a valid name", o.Agent).WithAction("write it like heartbeat:pgsql")
	}
	for key, value := range o.Params {
		if !validName(key) {
			return badName("ocf.params", key)
		}
		if err := bounded("ocf.params."+key, value); err != nil {
			return err
		}
	}
	return cmp.Or(
		within("ocf.params", len(o.Params), maxOCFParams),
		span("ocf.interval", o.Interval, time.Second, time.Hour),
		span("ocf.timeout", o.Timeout, time.Second, time.Hour),
	)
}

func (f GroupFinal) validate() error {
	if !slices.Contains([]GroupFinal{FinalNone, finalNoRetry, FinalStop, FinalLeave, FinalShutdown, FinalReboot}, f) {
		return Errorf(CodeInvalid, "final: %q is unknown", f).WithAction("use none, stop, leave, shutdown or reboot, or leave it out to keep retrying")
	}
	return nil
}

func (a *GroupAddress) validate() error {
	if !a.Address.IsValid() || !floats(a.Address.Addr()) {
		return Errorf(CodeInvalid, "address.address: %s cannot be a floating address", a.Address).WithAction("write an address of the hosts' network with its prefix length, like 192.0.2.20/24")
	}
	return interfaceName("address.interface", a.Interface)
}

// floats reports whether an address can go from host to host.
func floats(ip netip.Addr) bool {
	return ip.IsValid() && !ip.IsUnspecified() && !ip.IsLoopback() && !ip.IsMulticast() && !ip.Is4In6() && ip.Zone() == ""
}

func (v *GroupVirtualService) validate() error {
	d := v.Defaults()
	switch {
	case !floats(d.Address) && (d.FirewallMark == 0 || d.Setup || !d.Address.IsUnspecified()): // a mark only needs the family
		return Errorf(CodeInvalid, "virtual_service.address: %s cannot be a floating address", d.Address).WithAction("write the floating address that clients use, like 192.0.2.20")
	case len(d.RealServers) == 0 && d.Scope == "" || len(d.RealServers) > MaxRealServers:
		return Errorf(CodeInvalid, "virtual_service.real_servers: there are %d", len(d.RealServers)).WithAction("name 1 to %d", MaxRealServers)
	case d.PersistenceTimeout%Duration(time.Second) != 0:
		return Errorf(CodeInvalid, "virtual_service.persistence_timeout: %s is not a whole number of seconds", d.PersistenceTimeout.D()).WithAction("write it like 5m or 90s")
	}
	err := cmp.Or(
		d.checkSelector(), span("virtual_service.persistence_timeout", d.PersistenceTimeout, time.Second, MaxPersistence.D()),
		among("virtual_service.protocol", d.Protocol, VirtualProtocols[:]), among("virtual_service.scheduler", d.Scheduler, VirtualSchedulers[:]),
		among("virtual_service.forwarding", d.Forwarding, VirtualForwardings[:]),
	)
	for i := range d.RealServers {
		if err == nil {
			err = d.checkRealServer(i, fmt.Sprintf("virtual_service.real_servers[%d].", i))
		}
	}
	if err == nil && d.Fallback != nil {
		all := d
		all.RealServers = append(all.RealServers, *d.Fallback)
		err = all.checkRealServer(len(d.RealServers), "virtual_service.fallback.")
	}
	return cmp.Or(err, d.checkScope(), d.Check.validate(&d), d.Sync.validate())
}

func (v *GroupVirtualService) checkSelector() error {
	switch {
	case v.FirewallMark == 0:
		return port("virtual_service.port", v.Port)
	case v.Port != 0:
		return Errorf(CodeInvalid, "virtual_service.port: a service with a firewall mark has no port").WithAction("match ports in the rule that sets the mark")
	}
	return nil
}

func (v *GroupVirtualService) checkScope() error {
	switch {
	case v.Scope != "" && !v.Scope.Valid():
		return badName("virtual_service.scope", string(v.Scope))
	case v.ScopePort != 0 && (v.Scope == "" || v.Forwarding != ForwardNAT):
		return Errorf(CodeInvalid, "virtual_service.scope_port: requires scope and forwarding: nat").WithAction("leave it out")
	}
	return within("virtual_service.scope_port", v.ScopePort, 65535)
}

func (c realServerCheck) validate(v *GroupVirtualService) error {
	if reflect.ValueOf(c).IsZero() {
		return nil
	}
	const field = "virtual_service.check."
	refuse := func(wrong bool, message string) error {
		if !wrong {
			return nil
		}
		return Errorf(CodeInvalid, "%s%s", field, message)
	}
	web, portless := c.Type == "http" || c.Type == "https", c.Type == "ping" || c.Type == "command"
	unknownPort := v.Scope != "" && cmp.Or(v.ScopePort, v.Port) == 0 || slices.ContainsFunc(v.RealServers, func(s RealServer) bool { return s.Port == 0 })
	_, badPath := url.ParseRequestURI(c.Path)
	return cmp.Or(
		among(field+"type", c.Type, []string{"tcp", "http", "https", "dns", "ping", "command"}),
		within(field+"port", c.Port, 65535), within(field+"retries", c.Retries, 10_000),
		span(field+"interval", c.Interval, 100*time.Millisecond, 24*time.Hour), span(field+"timeout", c.Timeout, 100*time.Millisecond, time.Hour),
		oneLine(field+"process", c.Process), oneLine(field+"host", c.Host), oneLine(field+"path", c.Path),
		bounded(field+"contains", c.Contains), bounded(field+"command", c.Command),
		refuse(unknownPort && !portless && c.Port == 0, "port: is required with a firewall mark"),
		refuse(!web && (c.Path != "" || c.Contains != "" || len(c.Status) > 0), "type: path, status and contains require http or https"),
		refuse(!web && (c.Type == "dns") != (c.Host != ""), "host: is required for dns, optional for http and https, and invalid otherwise"),
		refuse(strings.ContainsAny(c.Host, " /"), "host: must be a host name"),
		refuse((c.Type == "command") != (strings.TrimSpace(c.Command) != ""), "command: is required for type command, and invalid otherwise"),
		refuse(c.Path != "" && (badPath != nil || c.Path[0] != '/'), "path: must be a URL path that starts with /"),
		refuse(len(c.Status) > 500 || slices.ContainsFunc(c.Status, func(s int) bool { return s < 100 || s > 599 }), "status: must list codes from 100 to 599"),
	)
}

// checkSync rejects a second sync setting, because a kernel has only one.
func (g *Group) checkSync(i int) error {
	own := g.Resources[i].VirtualService.Sync
	for _, r := range g.Resources[:i] {
		if v := r.VirtualService; v != nil && own.ID != 0 && v.Sync.ID != 0 && v.Sync != own {
			return Errorf(CodeInvalid, "virtual_service.sync: differs from that of resource %q", r.Name).WithAction("use the same interface and id for all services")
		}
	}
	return nil
}

func (s connectionSync) validate() error {
	switch {
	case s == connectionSync{}:
		return nil
	case s.ID < 1 || s.ID > 255:
		return Errorf(CodeInvalid, "virtual_service.sync.id: %d is out of range", s.ID).WithAction("use a number from 1 to 255 that no other directors in the network use")
	}
	return cmp.Or(required("virtual_service.sync.interface", s.Interface), interfaceName("virtual_service.sync.interface", s.Interface))
}

// checkRealServer is for a service with its defaults.
func (v *GroupVirtualService) checkRealServer(i int, field string) error {
	s := &v.RealServers[i]
	switch ip := s.Address; {
	case !ip.IsValid() || ip.IsUnspecified() || ip.IsMulticast() || ip.Is4In6() || ip.Zone() != "":
		return Errorf(CodeInvalid, "%saddress: %s is not a valid server address", field, ip).WithAction("write it like 192.0.2.31")
	case ip == v.Address:
		return Errorf(CodeInvalid, "%saddress: %s is the address of the virtual service", field, ip).WithAction("write the server's own address")
	case ip.Is4() != v.Address.Is4():
		return Errorf(CodeInvalid, "%saddress: %s is not in the same address family as %s", field, ip, v.Address).WithAction("create one service for IPv4 and one for IPv6")
	case s.Port != v.Port && v.Forwarding != ForwardNAT:
		return Errorf(CodeInvalid, "%sport: %d differs from the service's port, and %s does not translate ports", field, s.Port, v.Forwarding).
			WithAction("leave it out, or use forwarding: nat")
	case slices.ContainsFunc(v.RealServers[:i], func(o RealServer) bool { return o.Address == ip && o.Port == s.Port }):
		return Errorf(CodeInvalid, "%saddress: %s is listed twice", field, netip.AddrPortFrom(ip, uint16(s.Port))).WithAction("name each server once, with a weight")
	case v.FirewallMark != 0 && s.Port == 0: // packets keep their port
		return within(field+"weight", *s.Weight, MaxRealServerWeight)
	}
	return cmp.Or(port(field+"port", s.Port), within(field+"weight", *s.Weight, MaxRealServerWeight))
}

// circle returns resources of which each starts after the next, the last being the first
// again; nil when there is an order for the start.
func (g *Group) circle() []string {
	left := map[string]*GroupResource{}
	for i := range g.Resources {
		left[g.Resources[i].Name] = &g.Resources[i]
	}
	waits := func(r *GroupResource) int {
		return slices.IndexFunc(r.After, func(name string) bool { return left[name] != nil })
	}
	for started := true; started; {
		started = false
		for name, r := range left {
			if waits(r) < 0 {
				delete(left, name)
				started = true
			}
		}
	}
	// Each that is left waits for one that is left, so that this way comes round.
	for i := range g.Resources {
		r := left[g.Resources[i].Name]
		if r == nil {
			continue
		}
		var way []string
		for !slices.Contains(way, r.Name) {
			way = append(way, r.Name)
			r = left[r.After[waits(r)]]
		}
		return append(way[slices.Index(way, r.Name):], r.Name)
	}
	return nil
}

func (g *Group) checkMonitor(i int) error {
	m := &g.Monitors[i]
	switch {
	case !validName(m.Name):
		return badName("name", m.Name)
	case slices.ContainsFunc(g.Monitors[:i], func(o GroupMonitor) bool { return o.Name == m.Name }):
		return Errorf(CodeInvalid, "the name is used twice").WithAction("give each monitor a unique name")
	case m.Target != "" && g.resource(m.Target) == nil:
		return Errorf(CodeInvalid, "target: %q is not a resource of the group", m.Target).WithAction("name one, or leave it out for the whole group")
	case m.Always && m.Target != "":
		return Errorf(CodeInvalid, "always: it has a target, which does not run on the other host").WithAction("leave out one of the two")
	case m.Always && m.Resource != nil:
		return Errorf(CodeInvalid, "always: resource %q does not run on the other host", m.Resource.Name).WithAction("leave it out")
	case m.Always && m.Process != nil && m.Process.Resource != "":
		return Errorf(CodeInvalid, "always: resource %q does not run on the other host", m.Process.Resource).WithAction("leave it out, or name a program of the host")
	}
	err := exactlyOne(m.Resource != nil, m.Process != nil, m.Samba != nil, m.NFS != nil, m.TCP != nil, m.HTTP != nil, m.Ping != nil, m.Interface != nil, m.Disk != nil, m.Command != nil, m.GuestProbe != nil)
	if err != nil {
		return err.WithAction("give it one of resource, process, samba, nfs, tcp, http, ping, interface, disk, command and guest_probe")
	}
	moves := DefaultMonitorMoves
	if m.Moves != nil {
		moves = *m.Moves
	}
	return cmp.Or(
		m.Final.validate(),
		m.looksAt(g),
		span("interval", m.Interval, 100*time.Millisecond, 24*time.Hour), span("timeout", m.Timeout, 100*time.Millisecond, time.Hour),
		within("retries", m.Retries, 10_000), within("restarts", m.Restarts, 100), within("moves", moves, 100),
	)
}

// looksAt checks what a monitor looks at.
func (m *GroupMonitor) looksAt(g *Group) error {
	switch {
	case m.Resource != nil:
		if g.resource(m.Resource.Name) == nil {
			return Errorf(CodeInvalid, "resource.name: %q is not a resource of the group", m.Resource.Name).WithAction("name one")
		}
	case m.Process != nil:
		return m.Process.validate(g)
	case m.GuestProbe != nil:
		return m.GuestProbe.validate()
	case m.Samba != nil:
		s := m.Samba
		return cmp.Or(required("samba.share", s.Share), server("samba.server", s.Server), oneLine("samba.user", s.User), optionalPath("samba.password_file", s.PasswordFile))
	case m.NFS != nil:
		return cmp.Or(wholePath("nfs.directory", m.NFS.Directory), server("nfs.server", m.NFS.Server), within("nfs.port", m.NFS.Port, 65535))
	case m.TCP != nil:
		if a, err := netip.ParseAddrPort(m.TCP.Address); err != nil || a.Port() == 0 {
			return Errorf(CodeInvalid, "tcp.address: %q is not a valid address with a port", m.TCP.Address).WithAction("write it like 192.0.2.20:445 or [2001:db8::20]:445")
		}
	case m.HTTP != nil:
		u, err := url.Parse(sealedInURL.ReplaceAllString(m.HTTP.URL, Masked))
		if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Host == "" {
			return Errorf(CodeInvalid, "http.url: %q is not a valid URL", m.HTTP.URL).WithAction("begin it with http:// or https:// and a host")
		}
		return bounded("http.contains", m.HTTP.Contains)
	case m.Ping != nil:
		p := m.Ping
		if i := slices.IndexFunc(p.Addresses, func(a netip.Addr) bool { return !a.IsValid() }); i >= 0 || len(p.Addresses) == 0 || len(p.Addresses) > 100 {
			return Errorf(CodeInvalid, "ping.addresses: the list is empty, invalid or too long").WithAction("name 1 to 100 addresses")
		}
		return within("ping.quorum", p.Quorum, len(p.Addresses))
	case m.Interface != nil:
		return cmp.Or(required("interface.name", m.Interface.Name), interfaceName("interface.name", m.Interface.Name))
	case m.Disk != nil:
		return wholePath("disk.directory", m.Disk.Directory)
	default:
		return cmp.Or(commandLine("command.command", m.Command.Command), oneLine("command.user", m.Command.User))
	}
	return nil
}

func (p *MonitorProcess) validate(g *Group) error {
	if err := exactlyOne(p.Resource != "", p.PIDFile != "", p.Name != ""); err != nil {
		return err.WithAction("give process one of resource, pid_file and name")
	}
	switch r := g.resource(p.Resource); {
	case p.PIDFile != "":
		return wholePath("process.pid_file", p.PIDFile)
	case p.Name != "":
		return oneLine("process.name", p.Name)
	case r == nil || r.Unit == nil && (r.Exec == nil || !r.Exec.Async):
		return Errorf(CodeInvalid, "process.resource: %q is not a resource with a process", p.Resource).WithAction("name a unit, or an exec with async")
	}
	return nil
}

func (p *MonitorGuestProbe) validate() error {
	if len(p.Guests) == 0 || len(p.Guests) > 32 || len(p.Probes) > 32 {
		return Errorf(CodeInvalid, "guest_probe: there are %d guests and %d probes", len(p.Guests), len(p.Probes)).WithAction("name 1 to 32 guests and at most 32 probes")
	}
	for _, name := range slices.Concat(p.Guests, p.Probes) {
		if !validName(name) {
			return badName("guest_probe", name)
		}
	}
	return span("guest_probe.boot_timeout", p.BootTimeout, time.Second, time.Hour)
}

// validName reports whether a group, resource or monitor can have the name.
func validName(s string) bool { return FacilityID(s).Valid() }

func badName(field, name string) error {
	return Errorf(CodeInvalid, "%s: %q is not a valid name", field, name).WithAction("use 1 to 64 letters, digits and . _ @ -, a letter or digit first")
}

func exactlyOne(set ...bool) *Error {
	n := 0
	for _, b := range set {
		if b {
			n++
		}
	}
	if n == 1 {
		return nil
	}
	return Errorf(CodeInvalid, "it specifies %d types", n)
}

// span checks a time that may be left out.
func span(field string, d Duration, from, to time.Duration) error {
	if d == 0 || d.D() >= from && d.D() <= to {
		return nil
	}
	return Errorf(CodeInvalid, "%s: %s is out of range", field, d.D()).WithAction("use %s to %s, or leave it out for the default", from, to)
}

func within(field string, n, most int) error {
	if n >= 0 && n <= most {
		return nil
	}
	return Errorf(CodeInvalid, "%s: %d is out of range", field, n).WithAction("use 0 to %d", most)
}

func port(field string, n int) error {
	if n > 0 && n <= 65535 {
		return nil
	}
	return Errorf(CodeInvalid, "%s: %d is not a valid port", field, n).WithAction("use 1 to 65535")
}

// among checks a word of which there are few.
func among[T ~string](field string, word T, all []T) error {
	if slices.Contains(all, word) {
		return nil
	}
	return Errorf(CodeInvalid, "%s: %q is unknown", field, word).WithAction("use one of %v", all)
}

func bounded(field, s string) error {
	if len(s) > MaxGroupText || strings.ContainsRune(s, 0) {
		return Errorf(CodeInvalid, "%s: it is too long, or contains a NUL byte", field).WithAction("use at most %d bytes of text", MaxGroupText)
	}
	return nil
}

// oneLine checks a text that may be empty.
func oneLine(field, s string) error {
	if strings.ContainsFunc(s, unicode.IsControl) {
		return Errorf(CodeInvalid, "%s: %q has more than one line, or a control character", field, s).WithAction("write it in one line")
	}
	return bounded(field, s)
}

func required(field, s string) error {
	if s == "" {
		return Errorf(CodeInvalid, "%s: it is missing", field)
	}
	return oneLine(field, s)
}

// commandLine checks what a shell gets: it may have several lines.
func commandLine(field, s string) error {
	if strings.TrimSpace(s) == "" {
		return Errorf(CodeInvalid, "%s: it is missing", field).WithAction("write a command line for /bin/sh, or the path of a script")
	}
	return bounded(field, s)
}

func wholePath(field, s string) error {
	if !strings.HasPrefix(s, "/") {
		return Errorf(CodeInvalid, "%s: %q is not an absolute path", field, s).WithAction("begin it with /")
	}
	return oneLine(field, s)
}

func optionalPath(field, s string) error {
	if s == "" {
		return nil
	}
	return wholePath(field, s)
}

// server checks ADDRESS or ADDRESS:PORT, which may be left out.
func server(field, s string) error {
	_, err := netip.ParseAddr(s)
	if _, err2 := netip.ParseAddrPort(s); s == "" || err == nil || err2 == nil {
		return nil
	}
	return Errorf(CodeInvalid, "%s: %q is not a valid address", field, s).WithAction("write it like 192.0.2.20 or 192.0.2.20:445")
}

// interfaceName checks one that may be left out. The kernel has no longer ones.
func interfaceName(field, s string) error {
	if len(s) > 15 || strings.ContainsAny(s, "/: \t") {
		return Errorf(CodeInvalid, "%s: %q is not a valid interface name", field, s).WithAction("write its name as ip link shows it")
	}
	return oneLine(field, s)
}

// sealedInURL finds a sealed password, which is not valid URL syntax.
var sealedInURL = regexp.MustCompile(`\{\{` + SealedPrefix + `[A-Za-z0-9+/]+\}\}`)
