package discovery

import (
	"net/netip"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/futago/futago/internal/monitoring"
)

// An offer is taken if one of the node's checks connects to its service.

// target is where on its own node a check connects. It is zero for a check that does not say.
type target struct {
	port   uint16
	socket string
	// elsewhere says that the check names another host.
	elsewhere bool
}

func targetOf(m *monitoring.Monitor) target {
	switch server := m.Endpoint(); {
	case m.Socket() != "":
		return target{socket: m.Socket()}
	case m.Containers != nil:
		return target{socket: m.Containers.Socket}
	case server != nil:
		address, err := netip.ParseAddr(server.Host)
		isOwn := server.Host == "" || server.Host == "localhost" || strings.Contains(server.Host, "{{") || err == nil && address.IsLoopback()
		return target{port: server.Port, elsewhere: !isOwn}
	case m.HTTP != nil:
		return target{port: portOf(m.HTTP.URL)}
	}
	return target{}
}

// portOf returns the port of a page, or 0 if a variable decides it.
func portOf(page string) uint16 {
	u, err := url.Parse(strings.ReplaceAll(page, "{{node.address}}", "localhost"))
	if err != nil {
		return 0
	}
	if port, err := strconv.ParseUint(u.Port(), 10, 16); err == nil {
		return uint16(port)
	}
	return map[string]uint16{"http": 80, "https": 443}[u.Scheme]
}

func (t target) known() bool { return t != target{} }

func (t target) is(s *monitoring.FoundService) bool {
	if t.socket == "" {
		return !t.elsewhere && slices.Contains(s.Ports, t.port)
	}
	inRun := func(path string) string { return strings.Replace(path, "/var/run/", "/run/", 1) }
	return slices.ContainsFunc(s.Sockets, func(path string) bool { return inRun(path) == inRun(t.socket) })
}

// watches reports whether some checks are for a service. If none of them says where it connects, they stand for the usual one.
func watches(checks []*monitoring.Monitor, s *monitoring.FoundService, isUsual bool) bool {
	known := false
	for _, m := range checks {
		t := targetOf(m)
		if t.is(s) {
			return true
		}
		known = known || t.known()
	}
	return len(checks) > 0 && !known && isUsual
}
