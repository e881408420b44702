// Package convert turns the output of ipvsadm-save, or a keepalived.conf, into a failover group.
package convert

import (
	"cmp"
	"fmt"
	"net/netip"
	"regexp"
	"slices"
	"sort"
	"strconv"
	"strings"

	"github.com/futago/futago/internal/failover/lb"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/textfile"
)

// maxLines bounds the input.
const maxLines = 50_000

// Result is a valid group, and what it lacks of the input.
type Result struct {
	Group futago.Group `json:"group"`
	Notes []Note       `json:"not_converted"`
}

// Note is something that was not converted, or not exactly. Line is 0 for the file as a whole.
type Note struct {
	Line    int    `json:"line,omitempty"`
	Message string `json:"message"`
	// Changes: the group behaves differently from the input. Otherwise the note is harmless.
	Changes bool `json:"changes_behaviour,omitempty"`
}

func (n Note) String() string {
	if n.Line == 0 {
		return n.Message
	}
	return fmt.Sprintf("line %d: %s", n.Line, n.Message)
}

type converter struct {
	Result
	noted      map[Note]bool
	scriptUser string
	refusal    error // why a real server cannot be converted
}

var ipvsadmRule = regexp.MustCompile(`(?m)^\s*(ipvsadm\s+)?(-A|--add-service)\s`)

// Convert detects the format. With an error, the result still has the notes.
func Convert(file []byte, group string) (Result, error) {
	text, err := textfile.Decode(file)
	if err != nil {
		return Result{}, err
	}
	lines := strings.Split(text, "\n")
	if len(lines) > maxLines {
		return Result{}, futago.Errorf(futago.CodeInvalid, "the file has more than %d lines", maxLines).WithAction("split it")
	}
	c := &converter{Result: Result{futago.Group{Name: group}, []Note{}}, noted: map[Note]bool{}}
	if ipvsadmRule.MatchString(text) {
		c.ipvsadm(lines)
	} else if err := c.keepalived(lines); err != nil {
		return Result{}, err
	}
	slices.SortStableFunc(c.Notes, func(a, b Note) int { return cmp.Compare(a.Line, b.Line) })
	if c.refusal != nil {
		return c.Result, c.refusal
	}
	if len(c.Group.Resources) == 0 {
		return c.Result, futago.Errorf(futago.CodeInvalid, "no virtual service could be converted, and no address").WithAction("pass the output of ipvsadm-save -n, or a keepalived.conf")
	}
	c.noteGaps()
	return c.Result, c.Group.Validate()
}

// note reports a change of behaviour. Whatever is not known to be harmless is one.
func (c *converter) note(line int, format string, args ...any) {
	c.record(Note{Line: line, Message: fmt.Sprintf(format, args...), Changes: true})
}

// remark reports something harmless.
func (c *converter) remark(line int, format string, args ...any) {
	c.record(Note{Line: line, Message: fmt.Sprintf(format, args...)})
}

func (c *converter) record(n Note) {
	n.Message = lb.Clip(n.Message)
	if !c.noted[n] {
		c.noted[n] = true
		c.Notes = append(c.Notes, n)
	}
}

// Split returns the notes about a change of behaviour, and the harmless ones.
func (r *Result) Split() (changes, harmless []Note) {
	for _, n := range r.Notes {
		if n.Changes {
			changes = append(changes, n)
		} else {
			harmless = append(harmless, n)
		}
	}
	return changes, harmless
}

// add appends a resource if it is valid and new.
func (c *converter) add(line int, r futago.GroupResource) {
	r.Name = strings.NewReplacer(" ", "-", ":", "-", "[", "", "]", "").Replace(r.Name)
	alone := futago.Group{Name: "import", Resources: []futago.GroupResource{{Name: r.Name, Address: r.Address, Exec: r.Exec, VirtualService: r.VirtualService}}}
	switch err := alone.Validate(); {
	case err != nil:
		c.note(line, "left out: %v", err)
	case slices.ContainsFunc(c.Group.Resources, func(have futago.GroupResource) bool { return have.Name == r.Name }):
		c.note(line, "left out: %s is defined twice", r.Name)
	case len(c.Group.Resources) == futago.MaxGroupResources:
		c.note(line, "left out: a group has at most %d resources", futago.MaxGroupResources)
	default:
		c.Group.Resources = append(c.Group.Resources, r)
	}
}

// realServer is a real server with its origin.
type realServer struct {
	futago.RealServer
	line       int
	forwarding futago.VirtualForwarding
	command    string // of its check
}

// isLocal reports whether it is the director itself, to which no method forwards.
func (s realServer) isLocal() bool { return s.Address.IsLoopback() }

// addService completes a service with its real servers. The first one that is not local sets the forwarding method.
func (c *converter) addService(line int, v futago.GroupVirtualService, servers []realServer) {
	switch v.Scheduler {
	case "fo":
		servers = c.failover(line, &v, servers)
	case "mh":
		c.note(line, "scheduler mh is not supported; using sh, which also keeps a client on one server")
		v.Scheduler = "sh"
	}
	if v.Port == 0 && v.FirewallMark == 0 {
		c.allPorts(line, &v)
	}
	if v.Scheduler != "" && !slices.Contains(futago.VirtualSchedulers[:], v.Scheduler) {
		c.note(line, "scheduler %s is not supported; using %s", v.Scheduler, futago.VirtualSchedulers[0])
		v.Scheduler = ""
	}
	if i := slices.IndexFunc(servers, func(s realServer) bool { return !s.isLocal() }); i >= 0 {
		v.Forwarding = cmp.Or(v.Forwarding, servers[i].forwarding)
	}
	for _, s := range servers {
		v.Forwarding = cmp.Or(v.Forwarding, s.forwarding)
		if s.forwarding != v.Forwarding && !s.isLocal() {
			c.refusal = cmp.Or[error](c.refusal, futago.Errorf(futago.CodeInvalid, "line %d: real server %s uses %s, and a service has one forwarding method (%s)", s.line, s.Address, s.forwarding, v.Forwarding).
				WithAction("give all its real servers the same method"))
			continue
		}
		v.RealServers = append(v.RealServers, normalise(&v, s.RealServer))
	}
	if v.Fallback != nil {
		v.Fallback = new(normalise(&v, *v.Fallback))
	}
	if v.FirewallMark != 0 {
		v.Protocol = ""
	}
	c.dropInvalid(line, &v)
	c.add(line, futago.GroupResource{Name: lb.Selector(new(v.Defaults())), VirtualService: &v})
}

// failover keeps the heaviest server, and makes the next one the fallback, so that only one gets connections.
func (c *converter) failover(line int, v *futago.GroupVirtualService, servers []realServer) []realServer {
	sort.SliceStable(servers, func(a, b int) bool { return *servers[a].Weight > *servers[b].Weight })
	v.Scheduler = ""
	if len(servers) < 2 {
		return servers
	}
	for i, s := range servers[1:] {
		if i > 0 || *s.Weight == 0 || s.forwarding != servers[0].forwarding {
			c.note(s.line, "left out: real server %s, because scheduler fo becomes one server and its fallback", s.Address)
			continue
		}
		if v.Fallback != nil {
			c.note(line, "left out: sorry server %s, because a service has one fallback", v.Fallback.Address)
		}
		v.Fallback = &futago.RealServer{Address: s.Address, Port: s.Port}
		c.note(line, "scheduler fo: %s gets all connections, and %s is its fallback, which is not checked", servers[0].Address, s.Address)
	}
	return servers[:1]
}

// allPorts selects the packets of a service without a port by a firewall mark.
func (c *converter) allPorts(line int, v *futago.GroupVirtualService) {
	const firstMark = 1001
	tool := "iptables"
	v.FirewallMark = uint32(firstMark + len(c.Group.Resources))
	if v.Address.Is6() {
		tool = "ip6tables"
	}
	c.note(line, "a service for all ports needs a firewall mark: %s -t mangle -A PREROUTING -d %s -p %s -j MARK --set-mark %d", tool, v.Address, v.Defaults().Protocol, v.FirewallMark)
}

// dropInvalid keeps a service of which only optional settings are invalid.
func (c *converter) dropInvalid(line int, v *futago.GroupVirtualService) {
	validate := func() error {
		return (&futago.Group{Name: "import", Resources: []futago.GroupResource{{Name: "service", VirtualService: v}}}).Validate()
	}
	whole := *v
	v.Fallback, v.PersistenceTimeout, v.Check = nil, 0, (futago.GroupVirtualService{}).Check
	if validate() != nil {
		return
	}
	restore := func(name string, set func()) {
		without := *v
		set()
		if validate() != nil {
			c.note(line, "the %s is left out: %v", name, validate())
			*v = without
		}
	}
	restore("sorry server", func() { v.Fallback = whole.Fallback })
	restore("persistence", func() { v.PersistenceTimeout = whole.PersistenceTimeout })
	restore("health check", func() { v.Check = whole.Check })
}

// normalise drops default values, and the ports that the kernel ignores without NAT.
func normalise(v *futago.GroupVirtualService, s futago.RealServer) futago.RealServer {
	if v.Forwarding != futago.ForwardNAT || s.Port == v.Port {
		s.Port = 0
	}
	if s.Weight != nil && *s.Weight == 1 {
		s.Weight = nil
	}
	return s
}

// noteGaps lists what the operator must add.
func (c *converter) noteGaps() {
	for _, r := range c.Group.Resources {
		v := r.VirtualService
		if v == nil {
			continue
		}
		if v.Forwarding == futago.ForwardNAT {
			c.remark(0, "%s: both hosts need IP forwarding for NAT", r.Name)
		}
		if v.FirewallMark != 0 {
			c.remark(0, "%s: both hosts need the firewall rule that sets the mark", r.Name)
		}
		if !v.Address.IsUnspecified() && !slices.ContainsFunc(c.Group.Resources, func(a futago.GroupResource) bool { return a.Address != nil && a.Address.Address.Addr() == v.Address }) {
			c.remark(0, "%s is not a floating address yet; add an address resource", v.Address)
		}
		if v.Check.Type == "" {
			c.remark(0, "%s has no health check; add one", r.Name)
		}
	}
}

// anyAddress returns the unspecified address of a family.
func anyAddress(v6 bool) netip.Addr {
	if v6 {
		return netip.IPv6Unspecified()
	}
	return netip.IPv4Unspecified()
}

// number parses a decimal number of at most 32 bits.
func number(s string) (int, bool) {
	n, err := strconv.ParseUint(s, 10, 32)
	return int(n), err == nil
}

// defaultPersistence is that of both ipvsadm and keepalived, in seconds.
const defaultPersistence = 360
