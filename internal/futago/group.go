package futago

import (
	"cmp"
	"net/netip"
	"slices"
	"time"
)

// Group is a failover group: resources that run together on one of two hosts at a time,
// and go to the other host when that one cannot run them any more.
type Group struct {
	// Name has 1 to 64 characters: letters, digits and . _ @ -, a letter or digit first.
	Name        string `json:"name"`
	Description string `json:"description,omitempty"`
	// Pair names the two nodes that run it. Without one, it runs on the managers' hosts.
	Pair string `json:"pair,omitzero"`
	// Hosts may run it, the preferred one first; default is a, b, or the nodes of its pair.
	Hosts []MemberID `json:"hosts,omitempty"`
	// Manual has it wait for a person where it would start by itself: when both hosts have
	// been down, and after a failure of its host.
	Manual bool `json:"manual,omitempty"`
	// Failback has it go back to the preferred host by itself, when that can run it again.
	Failback bool `json:"failback,omitempty"`
	// Apart names groups that never run on the same host. The one that is there stays.
	Apart []string `json:"apart,omitempty"`
	// StopWithin is how long its host has to stop it after it has lost the others, before it
	// is reset and another host starts the group: 2s to 10m, default [DefaultStopWithin].
	StopWithin Duration `json:"stop_within,omitempty"`
	// Lease is how long its host may be out of contact before it stops the group: 2s to 10m.
	// The timing profile's lease is the default and the minimum.
	Lease Duration `json:"lease,omitzero"`
	// Unfenced accepts that a virtual host without a fence device may use a shared disk after a pause.
	Unfenced bool `json:"unfenced,omitzero" since:"9"`

	Resources []GroupResource `json:"resources"`
	Monitors  []GroupMonitor  `json:"monitors,omitempty"`

	// Revision rises by one with each change.
	Revision uint64 `json:"revision,omitempty"`
}

// ManagersGroup is the group that is built in: the managers' service with its floating
// addresses, which are in futago.toml. It runs with the leader, and no other group can have
// its name.
const ManagersGroup = "managers"

// DefaultStopWithin is for groups that do not say how long they take to stop.
const DefaultStopWithin = Duration(10 * time.Second)

// HostList is where the group may run, the preferred host first. It is empty if the group leaves
// that to its pair; [GroupStatus.HostList] then knows it.
func (g *Group) HostList() []MemberID {
	if len(g.Hosts) == 0 && g.Pair == "" {
		return []MemberID{MemberA, MemberB}
	}
	return slices.Clone(g.Hosts)
}

// Within is how long its host has to stop it, see StopWithin.
func (g *Group) Within() time.Duration {
	if g.StopWithin == 0 {
		return DefaultStopWithin.D()
	}
	return g.StopWithin.D()
}

// GroupResource is one thing that a group starts and stops.
type GroupResource struct {
	// Name is as that of a group, and unique in the group.
	Name string `json:"name"`
	// After names resources that must run before this one starts, and that are stopped after
	// it. What does not depend on each other starts and stops at the same time.
	After []string `json:"after,omitempty"`

	// Exactly one of these says what it is.
	Address *GroupAddress `json:"address,omitempty"`
	Exec    *GroupExec    `json:"exec,omitempty"`
	Unit    *GroupUnit    `json:"unit,omitempty"`
	Mount   *GroupMount   `json:"mount,omitempty"`
	VM      *GroupVM      `json:"vm,omitzero"`
	OCF     *groupOCF     `json:"ocf,omitzero"`
	DRBD    *groupDRBD    `json:"drbd,omitzero"`
	// VirtualService needs an address where clients reach it, which is a resource of its own.
	VirtualService *GroupVirtualService `json:"virtual_service,omitempty"`

	// StartTimeout and StopTimeout bound its start and stop: 1s to 1h, default
	// [DefaultResourceTimeout]. A stop that takes longer, or fails, is forced.
	StartTimeout Duration `json:"start_timeout,omitempty"`
	StopTimeout  Duration `json:"stop_timeout,omitempty"`

	// StartRetries is how often a failed start is retried on the same host: 0 to 100. Moves and
	// Final then apply as those of a [GroupMonitor] do.
	StartRetries int        `json:"start_retries,omitzero"`
	Moves        *int       `json:"moves,omitzero"`
	Final        GroupFinal `json:"final,omitzero"`

	// MayOverlap declares that a unit, script or agent may briefly run on both hosts.
	MayOverlap bool `json:"may_overlap,omitzero"`
}

// DefaultResourceTimeout is for the start and stop of resources that do not say.
const DefaultResourceTimeout = Duration(2 * time.Minute)

// GroupAddress is a floating address that goes with the group.
type GroupAddress struct {
	// Address with the length of its network's prefix, like 192.0.2.20/24.
	Address netip.Prefix `json:"address"`
	// Interface that gets it; "" for the one with an address in that network.
	Interface string `json:"interface,omitempty"`
}

// GroupExec runs scripts. Their environment has CLP_EVENT (START, FAILOVER), CLP_DISK
// (SUCCESS, FAILURE: a mount or drbd resource of the group has failed), CLP_SERVER (HOME on the
// preferred host, OTHER), and FUTAGO_GROUP, FUTAGO_RESOURCE, FUTAGO_HOST.
type GroupExec struct {
	// Start is a command line for /bin/sh, or the path of a script.
	Start string `json:"start"`
	// Stop ends what Start began; "" kills its processes.
	Stop string `json:"stop,omitempty"`
	// Status exits with 0 while the resource runs. It runs on both hosts.
	Status string `json:"status,omitzero"`
	// Async has the resource run as long as the process of Start does. Otherwise Start ends
	// when the resource runs, with exit status 0, and may leave processes behind.
	Async bool `json:"async,omitempty"`
	// User to run both as; "" for root.
	User string `json:"user,omitempty"`
	// Log is a file that gets the output of both; "" for the journal.
	Log string `json:"log,omitempty"`
}

// groupOCF is a resource that an OCF resource agent manages.
type groupOCF struct {
	// Agent is PROVIDER:NAME or ocf:PROVIDER:NAME, such as heartbeat:pgsql.
	Agent  string            `json:"agent"`
	Params map[string]string `json:"params,omitempty"`
	// Interval is the time between two monitor actions: 1s to 1h, default 10s.
	Interval Duration `json:"interval,omitempty"`
	// Timeout limits a monitor action: 1s to 1h, by default what the agent advises.
	Timeout Duration `json:"timeout,omitzero"`
}

// groupDRBD is a mirror: a DRBD resource that is primary where the group runs.
type groupDRBD struct {
	// Resource is its name in DRBD's configuration.
	Resource string `json:"resource"`
}

// GroupUnit is a unit of systemd, like smbd.service. The unit must not be enabled, for
// else it would run on both hosts.
type GroupUnit struct {
	Unit string `json:"unit"`
}

// GroupVM is a libvirt domain. It must be defined on both hosts, without autostart.
type GroupVM struct {
	Domain string `json:"domain"`
	URI    string `json:"uri,omitempty"` // default qemu:///system
}

// GroupMount is a file system. It is unmounted on the one host before the other mounts it;
// what still uses it there is killed.
type GroupMount struct {
	Device  string `json:"device"`
	Path    string `json:"path"`
	Type    string `json:"type,omitempty"`    // as of mount -t; "" to have it found out
	Options string `json:"options,omitempty"` // as of mount -o
}

// GroupVirtualService is a service in the kernel's IPVS table (Linux Virtual Server): the host
// of the group is its director, and hands connections to real servers.
type GroupVirtualService struct {
	// Address and Port are where clients connect.
	Address netip.Addr `json:"address"`
	Port    int        `json:"port"`
	// Protocol, Scheduler and Forwarding default to the first of [VirtualProtocols],
	// [VirtualSchedulers] and [VirtualForwardings].
	Protocol   VirtualProtocol   `json:"protocol,omitempty"`
	Scheduler  VirtualScheduler  `json:"scheduler,omitempty"`
	Forwarding VirtualForwarding `json:"forwarding,omitempty"`
	// PersistenceTimeout is for how long a client comes back to the same real server: whole
	// seconds from 1s to [MaxPersistence], 0 for each connection to go where it may.
	PersistenceTimeout Duration     `json:"persistence_timeout,omitempty"`
	RealServers        []RealServer `json:"real_servers"`

	// FirewallMark selects packets by their mark instead of Address, Port and Protocol.
	FirewallMark uint32 `json:"firewall_mark,omitzero"`
	// Scope adds its nodes as real servers. ScopePort is their port with [ForwardNAT].
	Scope     FacilityID `json:"scope,omitzero"`
	ScopePort int        `json:"scope_port,omitzero"`
	// Check is the health check of each real server.
	Check realServerCheck `json:"check,omitzero"`
	// Fallback receives new connections while no real server does. It is not checked.
	Fallback *RealServer `json:"fallback,omitzero"`
	// Setup has the real servers' agents configure their hosts for the forwarding method.
	Setup bool `json:"setup,omitzero"`
	// Sync replicates connections to the other director.
	Sync connectionSync `json:"sync,omitzero"`
}

type realServerCheck struct {
	Type     string   `json:"type" enum:"tcp,http,https,dns,ping,command"`
	Port     int      `json:"port,omitempty"`     // default: the server's
	Interval Duration `json:"interval,omitempty"` // default: 1s
	Timeout  Duration `json:"timeout,omitempty"`  // default: Interval
	Retries  int      `json:"retries,omitempty"`
	// Quiesce gives an unhealthy server weight 0 instead of removing it.
	Quiesce bool `json:"quiesce,omitempty"`
	// Process names a program whose exit the server's agent reports, which triggers a check.
	Process string `json:"process,omitempty"`

	// Host is the Host header of an HTTP request, or the name in a DNS query.
	Host     string `json:"host,omitempty"`
	Path     string `json:"path,omitempty"`
	Status   []int  `json:"status,omitempty"`
	Contains string `json:"contains,omitempty"`
	Command  string `json:"command,omitempty"`
}

type connectionSync struct {
	Interface string `json:"interface"`
	// ID separates pairs of directors in one network: 1 to 255.
	ID int `json:"id"`
}

// RealServer serves connections to a virtual service.
type RealServer struct {
	// Address is of the same family as that of the service.
	Address netip.Addr `json:"address"`
	// Port defaults to that of the service, and differs from it with [ForwardNAT] alone.
	Port int `json:"port,omitempty"`
	// Weight is its share of the connections next to the others': 0 to [MaxRealServerWeight],
	// default 1. With 0 it gets no new ones, and keeps those that it has.
	Weight *int `json:"weight,omitempty"`
}

// Defaults returns the service with all that it leaves out.
func (v *GroupVirtualService) Defaults() GroupVirtualService {
	d := *v
	d.Protocol = cmp.Or(v.Protocol, VirtualProtocols[0])
	d.Scheduler = cmp.Or(v.Scheduler, VirtualSchedulers[0])
	d.Forwarding = cmp.Or(v.Forwarding, VirtualForwardings[0])
	d.RealServers = slices.Clone(v.RealServers)
	complete := func(s RealServer) RealServer {
		return RealServer{Address: s.Address, Port: cmp.Or(s.Port, v.Port), Weight: cmp.Or(s.Weight, new(1))}
	}
	for i, s := range d.RealServers {
		d.RealServers[i] = complete(s)
	}
	if v.Fallback != nil {
		d.Fallback = new(complete(*v.Fallback))
	}
	return d
}

// What a virtual service can say, in the words of ipvsadm(8) and keepalived.conf(5).
type (
	// VirtualProtocol is what clients speak.
	VirtualProtocol string
	// VirtualScheduler chooses the real server of a new connection.
	VirtualScheduler string
	// VirtualForwarding is how packets get to the real servers.
	VirtualForwarding string
)

// Forwarding methods.
const (
	ForwardDR  VirtualForwarding = "dr"  // direct routing, in the same network: they answer the client by themselves
	ForwardNAT VirtualForwarding = "nat" // masquerading: their answers go through the director
	ForwardTun VirtualForwarding = "tun" // IP in IP, also to other networks: they answer the client by themselves
)

// The protocols, schedulers and forwarding methods there are, the default first.
var (
	VirtualProtocols   = [...]VirtualProtocol{"tcp", "udp"}
	VirtualSchedulers  = [...]VirtualScheduler{"wlc", "lc", "wrr", "rr", "lblc", "lblcr", "dh", "sh", "sed", "nq"}
	VirtualForwardings = [...]VirtualForwarding{ForwardDR, ForwardNAT, ForwardTun}
)

// GroupMonitor watches a resource, or the group, on its host.
type GroupMonitor struct {
	// Name is as that of a group, and unique among the group's monitors.
	Name string `json:"name"`
	// Target is the resource that is started anew when the monitor fails, with all that
	// depend on it; "" for the whole group.
	Target string `json:"target,omitempty"`

	// Exactly one of these says what is looked at.
	Resource  *MonitorResource  `json:"resource,omitempty"`
	Process   *MonitorProcess   `json:"process,omitempty"`
	Samba     *MonitorSamba     `json:"samba,omitempty"`
	NFS       *MonitorNFS       `json:"nfs,omitempty"`
	TCP       *MonitorTCP       `json:"tcp,omitempty"`
	HTTP      *MonitorHTTP      `json:"http,omitempty"`
	Ping      *MonitorPing      `json:"ping,omitempty"`
	Interface *MonitorInterface `json:"interface,omitempty"`
	Disk      *MonitorDisk      `json:"disk,omitempty"`
	Command   *MonitorCommand   `json:"command,omitempty"`

	GuestProbe *MonitorGuestProbe `json:"guest_probe,omitzero"`

	// Always has it look also while the group does not run on this host. What it finds then
	// keeps the group from being started here. It needs a monitor without Target.
	Always bool `json:"always,omitempty"`
	// Interval between the starts of two looks: 100ms to 24h, default
	// [DefaultMonitorInterval]. The end of a process and the state of a link are heard of at
	// once. Timeout of a look: 100ms to 1h, default is Interval.
	Interval Duration `json:"interval,omitempty"`
	Timeout  Duration `json:"timeout,omitempty"`
	// Retries are the looks in a row that may fail before the monitor does: 0 to 10000.
	Retries int `json:"retries,omitempty"`
	// Restarts are how often its target is started anew on the same host: 0 to 100. Moves
	// are how often the group then goes to the other host: 0 to 100, default 1. Both count anew after the
	// group has run for [GroupCalm].
	Restarts int  `json:"restarts,omitempty"`
	Moves    *int `json:"moves,omitempty"`
	// Final is done when neither is left.
	Final GroupFinal `json:"final,omitempty"`
}

// Defaults of monitors.
const (
	DefaultMonitorInterval = Duration(10 * time.Second)
	DefaultMonitorMoves    = 1
	// GroupCalm is how long a group must have run without a failure for the counts of its
	// restarts and moves to begin anew, and for a host where it failed to be tried again.
	GroupCalm = time.Hour
)

// GroupFinal is what happens when restarts and moves have not helped.
type GroupFinal string

// The final actions. All but the first two are for the whole host: its other groups go to
// the other one first.
const (
	FinalNone     GroupFinal = ""         // it is reported, and resources that have ended are retried
	FinalStop     GroupFinal = "stop"     // the group is stopped and waits for a person
	FinalLeave    GroupFinal = "leave"    // the host runs no groups until a person allows it (futago groups allow)
	FinalShutdown GroupFinal = "shutdown" // leave, then the host is shut down
	FinalReboot   GroupFinal = "reboot"   // leave, then the host is started anew
)

// finalNoRetry is FinalNone without the retries.
const finalNoRetry GroupFinal = "none"

// MonitorResource fails when a resource is not as it was started: a floating address that is
// gone or that another host has too, a file system that is not mounted any more, a virtual
// service whose table somebody has changed.
type MonitorResource struct {
	Name string `json:"name"`
}

// MonitorProcess fails when a process has ended; nobody has to look for that. Exactly one
// field is set.
type MonitorProcess struct {
	// Resource names an exec resource with Async, or a unit.
	Resource string `json:"resource,omitempty"`
	// PIDFile has the process's number. The file may be written anew by a restart.
	PIDFile string `json:"pid_file,omitempty"`
	// Name is that of a program (comm or the base of its path): the monitor fails when none runs.
	Name string `json:"name,omitempty"`
}

// MonitorSamba looks as futago sambamon does.
type MonitorSamba struct {
	Share  string `json:"share"`
	Server string `json:"server,omitempty"` // ADDRESS or ADDRESS:PORT, default 127.0.0.1
	User   string `json:"user,omitempty"`   // also DOMAIN\USER; "" for a guest
	// PasswordFile is on the host, readable by root alone.
	PasswordFile string `json:"password_file,omitempty"`
	// Printer says that the share is one. Otherwise it must be a disk.
	Printer bool `json:"printer,omitempty"`
}

// MonitorNFS looks as futago nfsmon does.
type MonitorNFS struct {
	Directory string `json:"directory"`
	Server    string `json:"server,omitempty"` // default is the host's own address
	Port      int    `json:"port,omitempty"`   // 0 asks the port mapper
}

// MonitorTCP connects.
type MonitorTCP struct {
	Address string `json:"address"` // ADDRESS:PORT
}

// MonitorHTTP makes a GET request and fails on a status other than 200 to 399.
type MonitorHTTP struct {
	URL string `json:"url"`
	// Contains must be in the first 64 KiB of the answer.
	Contains string `json:"contains,omitempty"`
	// Insecure takes any certificate.
	Insecure bool `json:"insecure,omitempty"`
}

// MonitorPing fails when fewer than Quorum of the addresses answer; 0 stands for 1.
type MonitorPing struct {
	Addresses []netip.Addr `json:"addresses"`
	Quorum    int          `json:"quorum,omitempty"`
}

// MonitorInterface fails when an interface of the host has no link.
type MonitorInterface struct {
	Name string `json:"name"`
}

// MonitorDisk writes to a directory and reads back what the disk has. With MinFree it also
// fails when less room, in bytes, is left.
type MonitorDisk struct {
	Directory string `json:"directory"`
	MinFree   uint64 `json:"min_free,omitempty"`
}

// MonitorGuestProbe fails when a guest on this host panics, stops or stops answering, when a
// process of one of the probes is missing, or when one of them reports an error.
type MonitorGuestProbe struct {
	// Guests are nodes. At least one must run on the host, and all that do are checked.
	Guests []string `json:"guests"`
	Probes []string `json:"probes,omitempty"`
	// BootTimeout is how long a guest may take to start its processes: 1s to 1h, default 3m.
	BootTimeout Duration `json:"boot_timeout,omitempty"`
}

// MonitorCommand fails when a command line for /bin/sh ends with another status than 0.
type MonitorCommand struct {
	Command string `json:"command"`
	User    string `json:"user,omitempty"` // "" for root
}
