package firewall

import (
	"context"
	"regexp"
	"slices"
	"strings"
	"sync"
)

// section is a zone or a service, as firewall-cmd prints it.
type section struct {
	name   string
	fields map[string][]string
	// accepted has the rich rules that accept packets.
	accepted []string
}

func parseSections(text string) (all []section) {
	for line := range strings.Lines(text) {
		words := strings.Fields(line)
		switch {
		case len(words) == 0:
		case line[0] != ' ' && line[0] != '\t':
			all = append(all, section{name: words[0], fields: map[string][]string{}})
		case len(all) == 0:
		case words[0] == "rule" && slices.Contains(words, "accept"):
			last := &all[len(all)-1]
			last.accepted = append(last.accepted, line)
		default:
			all[len(all)-1].fields[strings.TrimSuffix(words[0], ":")] = words[1:]
		}
	}
	return all
}

var (
	richPort    = regexp.MustCompile(` port port="([^"]+)" protocol="([^"]+)"`)
	richService = regexp.MustCompile(` service name="([^"]+)"`)
)

// opens returns the ports and services that a zone names.
func (z *section) opens() (ports, services []string) {
	ports, services = slices.Clone(z.fields["ports"]), slices.Clone(z.fields["services"])
	for _, rule := range z.accepted {
		if m := richPort.FindStringSubmatch(rule); m != nil {
			ports = append(ports, m[1]+"/"+m[2])
		}
		if m := richService.FindStringSubmatch(rule); m != nil {
			services = append(services, m[1])
		}
	}
	return ports, services
}

// askFirewalld judges by the zone of an interface, and by the ports that the zones of sources name.
func askFirewalld(ctx context.Context, run ask, n Need, link string) (b Block) {
	if _, active := run(ctx, "systemctl", "is-active", "--quiet", "firewalld"); !active {
		return b
	}
	text, ok := run(ctx, "firewall-cmd", "--list-all-zones")
	if !ok {
		return b
	}
	zones := parseSections(text)
	own := slices.IndexFunc(zones, func(z section) bool { return slices.Contains(z.fields["interfaces"], link) })
	if own < 0 {
		name, _ := run(ctx, "firewall-cmd", "--get-default-zone")
		own = slices.IndexFunc(zones, func(z section) bool { return z.name == strings.TrimSpace(name) })
	}
	if own < 0 || slices.Contains(zones[own].fields["target"], "ACCEPT") {
		return b
	}
	var open, services []string
	for i := range zones {
		if i == own || len(zones[i].fields["sources"]) > 0 {
			ports, names := zones[i].opens()
			open, services = append(open, ports...), append(services, names...)
		}
	}
	ofServices, ok := servicePorts(ctx, run, services, map[string]bool{})
	if !ok {
		return b
	}
	open = append(open, ofServices...)
	b.Firewall = "firewalld (zone " + zones[own].name + ")"
	b.Ports = slices.DeleteFunc(slices.Clone(n.Ports), func(p Port) bool { return slices.ContainsFunc(open, p.in) })
	if len(b.Ports) > 0 {
		b.Command = "firewall-cmd --permanent --zone=" + zones[own].name + " " + additions(ctx, run, n, b.Ports) + " && firewall-cmd --reload"
	}
	return b
}

// servicePorts returns the ports of some services, and of those that they include.
func servicePorts(ctx context.Context, run ask, names []string, done map[string]bool) (ports []string, ok bool) {
	replies := make([]string, len(names))
	var asking sync.WaitGroup // each call starts Python
	names = slices.DeleteFunc(names, func(name string) bool {
		again := done[name]
		done[name] = true
		return again
	})
	for i, name := range names {
		asking.Go(func() { replies[i], _ = run(ctx, "firewall-cmd", "--info-service="+name) })
	}
	asking.Wait()
	services := parseSections(strings.Join(replies, "\n"))
	if len(services) != len(names) {
		return nil, false
	}
	for _, s := range services {
		included, ok := servicePorts(ctx, run, s.fields["includes"], done)
		if !ok {
			return nil, false
		}
		ports = slices.Concat(ports, s.fields["ports"], included)
	}
	return ports, true
}

// additions returns the flags that open the blocked ports. They use the package's service
// if firewalld has it, and if its ports are the right ones for this host.
func additions(ctx context.Context, run ask, n Need, blocked []Port) string {
	text, _ := run(ctx, "firewall-cmd", "--permanent", "--info-service="+n.Service)
	var shipped []string
	if services := parseSections(text); len(services) == 1 {
		shipped = services[0].fields["ports"]
	}
	unneeded := func(list string) bool {
		return !slices.ContainsFunc(n.Ports, func(p Port) bool { return p.String() == list })
	}
	lacking := func(p Port) bool { return !slices.Contains(shipped, p.String()) }
	if slices.ContainsFunc(shipped, unneeded) || slices.ContainsFunc(blocked, lacking) {
		return join(blocked, "--add-port=", " ")
	}
	return "--add-service=" + n.Service
}
