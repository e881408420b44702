package convert

import (
	"cmp"
	"net/netip"
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
)

var longOptions = map[string]string{
	"--add-service": "-A", "--add-server": "-a", "--tcp-service": "-t", "--udp-service": "-u", "--fwmark-service": "-f", "--ipv6": "-6",
	"--scheduler": "-s", "--persistent": "-p", "--real-server": "-r", "--gatewaying": "-g", "--ipip": "-i", "--masquerading": "-m", "--weight": "-w",
}

// rule is a line of ipvsadm-save. Reading an option removes it.
type rule struct {
	order  []string
	values map[string]string
}

func parseRule(line string) rule {
	r, option := rule{values: map[string]string{}}, ""
	for word := range strings.FieldsSeq(strings.TrimPrefix(line, "ipvsadm")) {
		if strings.HasPrefix(word, "-") {
			option = cmp.Or(longOptions[word], word)
			r.order, r.values[option] = append(r.order, option), ""
		} else if r.values[option] == "" {
			r.values[option] = word
		} else if len(r.values[option]) < 100 { // it is invalid anyway
			r.values[option] += " " + word
		}
	}
	return r
}

func (r rule) take(option string) (value string, present bool) {
	value, present = r.values[option]
	delete(r.values, option)
	return value, present
}

func (r rule) has(option string) bool {
	_, present := r.take(option)
	return present
}

// selector identifies a service.
type selector struct {
	protocol futago.VirtualProtocol
	address  netip.AddrPort
	mark     uint32
}

func (r rule) selector() (s selector, ok bool) {
	if text, present := r.take("-f"); present {
		mark, ok := number(text)
		return selector{address: netip.AddrPortFrom(anyAddress(r.has("-6")), 0), mark: uint32(mark)}, ok
	}
	text, tcp := r.take("-t")
	s.protocol = "tcp"
	if !tcp {
		text, _ = r.take("-u")
		s.protocol = "udp"
	}
	var err error
	s.address, err = netip.ParseAddrPort(text)
	return s, err == nil
}

func (c *converter) ipvsadm(lines []string) {
	type service struct {
		line    int
		def     futago.GroupVirtualService
		servers []realServer
	}
	var all []*service
	known := map[selector]*service{}
	for i, text := range lines {
		line, text := i+1, strings.TrimSpace(text)
		if text == "" || text[0] == '#' {
			continue
		}
		r := parseRule(text)
		at, ok := r.selector()
		switch v := known[at]; {
		case ok && v == nil && r.has("-A"):
			v = &service{line: line}
			if v.def, ok = r.service(at); ok {
				known[at], all = v, append(all, v)
			}
		case ok && v != nil && r.has("-a"):
			var s realServer
			if s, ok = r.server(line); ok {
				v.servers = append(v.servers, s)
			}
		default:
			ok = false
		}
		if !ok {
			c.note(line, "left out: %q is not a TCP, UDP or mark rule of ipvsadm-save -n", text)
			continue
		}
		for _, option := range r.order {
			value, present := r.take(option)
			if implied := option == "-b" && value == "sh-fallback" || option == "--tun-type" && value == "ipip"; present && !implied {
				c.note(line, "option %s is not supported", strings.TrimSpace(option+" "+value))
			}
		}
	}
	for _, v := range all {
		c.addService(v.line, v.def, v.servers)
	}
}

func (r rule) service(at selector) (v futago.GroupVirtualService, ok bool) {
	scheduler, _ := r.take("-s")
	v = futago.GroupVirtualService{
		Address: at.address.Addr(), Port: int(at.address.Port()), Protocol: at.protocol, FirewallMark: at.mark, Scheduler: futago.VirtualScheduler(scheduler),
	}
	text, persistent := r.take("-p")
	if !persistent {
		return v, true
	}
	seconds := defaultPersistence
	if text != "" {
		if seconds, ok = number(text); !ok {
			return v, false
		}
	}
	v.PersistenceTimeout = futago.Duration(time.Duration(seconds) * time.Second)
	return v, true
}

func (r rule) server(line int) (s realServer, ok bool) {
	s = realServer{line: line, forwarding: futago.ForwardDR}
	switch {
	case r.has("-g"):
	case r.has("-m"):
		s.forwarding = futago.ForwardNAT
	case r.has("-i"):
		s.forwarding = futago.ForwardTun
	}
	text, _ := r.take("-r")
	if at, err := netip.ParseAddrPort(text); err == nil {
		s.Address, s.Port = at.Addr(), int(at.Port())
	} else if s.Address, err = netip.ParseAddr(text); err != nil {
		return s, false
	}
	text, _ = r.take("-w")
	weight, ok := number(cmp.Or(text, "1"))
	s.Weight = &weight
	return s, ok
}
