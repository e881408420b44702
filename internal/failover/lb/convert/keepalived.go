package convert

import (
	"cmp"
	"net/netip"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
)

var methods = map[string]futago.VirtualForwarding{"NAT": futago.ForwardNAT, "DR": futago.ForwardDR, "TUN": futago.ForwardTun}

func (c *converter) keepalived(lines []string) error {
	file, err := parse(lines)
	if err != nil {
		return err
	}
	for _, global := range file.find("global_defs") {
		global.find("enable_script_security")
		c.scriptUser = c.userOf(global.last("script_user"))
	}
	// More could not fit a group, and each costs a pass over its block.
	budget := 4 * futago.MaxGroupResources
	for _, s := range file.find("virtual_server") {
		selectors := []*statement{{line: s.line, name: s.arg(0), args: s.args[min(1, len(s.args)):]}}
		if s.arg(0) == "group" {
			selectors = nil
			for _, g := range file.block {
				if budget > 0 && g.name == "virtual_server_group" && g.arg(0) == s.arg(1) {
					g.used, selectors = true, g.block
				}
			}
		}
		s.used, budget = false, budget-1
		for _, at := range selectors {
			if budget <= 0 {
				break
			}
			for _, one := range c.expand(at) {
				budget--
				at.used = budget > 0 && c.virtualServer(s, one)
				s.used = s.used || at.used
			}
		}
	}
	c.syncDaemon(file)
	c.floatingAddresses(file)
	c.notifications(file)
	c.tracking(file)
	c.noteUnused(file)
	return nil
}

// harmless reports whether a keyword only names keepalived, or tunes VRRP, which the managers replace.
func harmless(keyword string) bool {
	switch keyword {
	case "router_id", "lvs_id", "authentication", "unicast_peer", "version", "vrrp_version", "vrrp_strict", "vrrp_skip_check_adv_addr",
		"vrrp_mcast_group4", "vrrp_mcast_group6", "vrrp_priority", "vrrp_no_swap", "max_auto_priority", "preempt", "preempt_delay", "debug":
		return true
	}
	return strings.Contains(keyword, "garp_") || strings.Contains(keyword, "gna_")
}

// noteUnused names statements by their keyword alone where an argument could be a password.
func (c *converter) noteUnused(s *statement) {
	for _, inner := range s.block {
		switch {
		case inner.used:
			c.noteUnused(inner)
		case harmless(inner.name):
			c.remark(inner.line, "%s is not converted", inner)
		case strings.Contains(inner.name, "pass"):
			c.note(inner.line, "%s is not converted", inner.name)
		default:
			c.note(inner.line, "%s is not converted", inner)
		}
	}
}

// integer returns the argument of a statement. An invalid one is reported and yields the default.
func integer(s *statement, otherwise int) int {
	if n, ok := number(s.arg(0)); ok {
		return n
	}
	if s != nil {
		s.used = false
	}
	return otherwise
}

// seconds is like integer for a timer, which may have a fraction.
func seconds(s *statement, otherwise time.Duration) futago.Duration {
	d, err := time.ParseDuration(s.arg(0) + "s")
	if err != nil {
		d = otherwise
		if s != nil {
			s.used = false
		}
	}
	return futago.Duration(d)
}

// forwarding returns the method that a block sets.
func forwarding(s *statement, otherwise futago.VirtualForwarding) futago.VirtualForwarding {
	m := s.last("lvs_method", "lb_kind")
	if m != nil && (methods[m.arg(0)] == "" || len(m.args) > 1 && m.arg(2) != "ipip") {
		m.used = false
	}
	return cmp.Or(methods[m.arg(0)], otherwise)
}

// endpoint parses ADDRESS [PORT].
func endpoint(address, port string) (s futago.RealServer, ok bool) {
	a, err := netip.ParseAddr(address)
	p, ok := number(cmp.Or(port, "0"))
	return futago.RealServer{Address: a, Port: p}, ok && err == nil
}

// virtualServer converts a block for one selector, and reports whether that is understood.
func (c *converter) virtualServer(s, selector *statement) bool {
	v := futago.GroupVirtualService{
		Protocol: futago.VirtualProtocol(strings.ToLower(s.last("protocol").arg(0))), Scheduler: futago.VirtualScheduler(s.last("lvs_sched", "lb_algo").arg(0)),
	}
	if at, ok := endpoint(selector.name, selector.arg(0)); ok {
		v.Address, v.Port = at.Address, at.Port
	} else if mark, ok := number(selector.arg(0)); ok && selector.name == "fwmark" {
		v.FirewallMark = uint32(mark)
		v.Address = anyAddress(s.last("ip_family").arg(0) == "inet6" || strings.Contains(s.last("real_server").arg(0), ":"))
	} else {
		return false
	}
	if p := s.last("persistence_timeout"); p != nil {
		v.PersistenceTimeout = futago.Duration(defaultPersistence * time.Second)
		if len(p.args) > 0 {
			v.PersistenceTimeout = futago.Duration(time.Duration(integer(p, defaultPersistence)) * time.Second)
		}
	}
	if sorry := s.last("sorry_server"); sorry != nil {
		var f futago.RealServer
		f, sorry.used = endpoint(sorry.arg(0), sorry.arg(1))
		if sorry.used {
			v.Fallback = &f
		}
	}
	s.find("sh-fallback") // always on
	var servers []realServer
	method, defaults := forwarding(s, futago.ForwardNAT), inheritable(s)
	for i, r := range s.find("real_server") {
		at, ok := endpoint(r.arg(0), r.arg(1))
		r.used = ok && i < futago.MaxRealServers
		if !r.used {
			continue
		}
		at.Weight = new(integer(r.last("weight"), 1))
		servers = append(servers, realServer{RealServer: at, line: r.line, forwarding: forwarding(r, method)})
		own := v
		own.Forwarding = servers[len(servers)-1].forwarding
		c.check(&own, defaults, r, at.Port)
		servers[len(servers)-1].command, own.Check.Command = own.Check.Command, ""
		if len(servers) == 1 || v.Check.Type == "" && own.Check.Type != "" {
			v.Check = own.Check
			if len(servers) > 1 {
				c.note(r.line, "a service has one health check: this one also applies to the real servers before it")
			}
		} else if !reflect.DeepEqual(own.Check, v.Check) {
			c.note(r.line, "a service has one health check: real server %s gets the first one", at.Address)
		}
	}
	if v.Check.Type == "command" {
		v.Check.Command = commandOfAll(servers, v.Port)
		for _, r := range servers {
			if r.command == "" {
				c.note(r.line, "the command does not check real server %s; add that", r.Address)
			}
		}
	}
	c.addService(selector.line, v, servers)
	return true
}

// syncDaemon converts lvs_sync_daemon INTERFACE [[inst] INSTANCE] [id ID].
func (c *converter) syncDaemon(file *statement) {
	for _, global := range file.find("global_defs") {
		s := global.last("lvs_sync_daemon")
		if s == nil {
			continue
		}
		id := 0
		if i := slices.Index(s.args, "id"); i > 0 {
			id, _ = number(s.arg(i + 1))
		}
		if id < 1 || id > 255 {
			id = 1
			c.remark(s.line, "connection sync uses ID 1; change it if other directors in the network do too")
		}
		if slices.ContainsFunc(s.args, func(a string) bool { return slices.Contains([]string{"maxlen", "port", "ttl", "group"}, a) }) {
			c.note(s.line, "connection sync uses the kernel's default length, port, TTL and multicast group")
		}
		for _, r := range c.Group.Resources {
			r.VirtualService.Sync.Interface, r.VirtualService.Sync.ID = s.arg(0), id
		}
	}
}

// floatingAddresses converts the addresses of VRRP instances. They start after all services.
func (c *converter) floatingAddresses(file *statement) {
	var services []string
	for _, r := range c.Group.Resources {
		services = append(services, r.Name)
	}
	for i, instance := range file.find("vrrp_instance") {
		if i > 0 {
			c.note(instance.line, "the addresses of %s join the same group, so they move with the others", instance)
		}
		// The managers decide which host runs a group.
		instance.find("virtual_router_id", "advert_int", "unicast_src_ip", "mcast_src_ip")
		c.notePreemption(instance)
		device := instance.last("interface").arg(0)
		for _, block := range instance.find("virtual_ipaddress", "virtual_ipaddress_excluded") {
			for _, s := range block.block {
				p, err := netip.ParsePrefix(s.name)
				if a, bare := netip.ParseAddr(s.name); bare == nil {
					p, err = a.Prefix(a.BitLen())
					c.remark(s.line, "%s has no prefix length, so it becomes %s, as in keepalived", a, p)
				}
				s.used = err == nil
				if !s.used {
					continue
				}
				address := &futago.GroupAddress{Address: p, Interface: device}
				for option := range slices.Chunk(s.args, 2) {
					if option[0] == "dev" && len(option) == 2 {
						address.Interface = option[1]
					} else {
						c.note(s.line, "address option %s is not converted", strings.Join(option, " "))
					}
				}
				c.add(s.line, futago.GroupResource{Name: "ip " + p.Addr().String(), After: services, Address: address})
			}
		}
	}
}

// notePreemption reports that the addresses return to one host. Keepalived ignores nopreempt with the state MASTER.
func (c *converter) notePreemption(instance *statement) {
	state, priority, stays := instance.last("state"), instance.last("priority"), instance.last("nopreempt")
	if state.arg(0) == "MASTER" || (priority != nil && stays == nil) {
		c.note(cmp.Or(priority, state).line, "the group does not return to the host with the higher priority; for that, put it first in hosts and add failback: true")
	}
}
