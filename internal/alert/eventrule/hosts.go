package eventrule

import (
	"maps"
	"net/netip"
	"slices"
	"strings"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/hostname"
)

// nameHost gives a hit the host name of a syslog message that belongs to its node only by the sender's
// address. The node may be a relay, or a device whose name is not registered, so it keeps the alert.
// If several nodes have the name and the address is none's, that address is the host.
func (s *Set) nameHost(h *Hit, node futago.FacilityID, t *futago.Trap) {
	if t.Kind != futago.KindSyslog || h.rule.Absent != 0 || node == "" || node == futago.ScopeUnregistered {
		return
	}
	h.syslog = true
	host := h.origin.Host
	if host == "" {
		return
	}
	named, undecided := s.config.Nodes.Named(h.origin)
	local := host == "localhost" || strings.HasPrefix(host, "localhost.")
	switch {
	case undecided && h.origin.Address.IsValid():
		h.Host = h.origin.Address.String()
	case local || strings.EqualFold(host, string(node)) || slices.Contains(named, node) || s.isSystemName(host, node):
		h.OwnHost = true
	default:
		h.Host = host
		h.Subject = h.Clipped()
	}
}

// isSystemName reports whether polls have found that a node calls itself by a host name.
func (s *Set) isSystemName(host string, node futago.FacilityID) bool {
	n, _ := s.config.Nodes.Node(node)
	if n.Inventory == nil {
		return false
	}
	return strings.EqualFold(host, n.Inventory.SystemName) || strings.EqualFold(host, hostname.Short(n.Inventory.SystemName))
}

// isAddress reports whether the node or host of a subject is a sender's address.
func isAddress(name string) bool {
	_, err := netip.ParseAddr(name)
	return err == nil
}

func (s *State) noteOwnHost(subject alert.Subject, own bool) {
	if own {
		s.ownHost[subject] = true
	} else {
		delete(s.ownHost, subject)
	}
}

// otherHosts returns the groups on a recovery's node that it applies to as well, because either it or their
// problem has no host name, as a trap has none. A sender that is known only by its address stands apart.
func (s *State) otherHosts(h *Hit) (groups []alert.Subject) {
	unnamed := h.Subject
	unnamed.Key, unnamed.Host = "", ""
	switch {
	case h.Host != "" && !isAddress(h.Host):
		groups = append(groups, unnamed)
	case !h.syslog:
		for _, host := range slices.Sorted(maps.Keys(s.hosts[unnamed])) {
			if !isAddress(host) {
				groups = append(groups, alert.Subject{Source: unnamed.Source, Name: unnamed.Name, Node: unnamed.Node, Host: host})
			}
		}
	}
	return groups
}

// fileHost keeps hosts up to date when a subject without its key gains its first open alert, or loses its last.
func (s *State) fileHost(subject alert.Subject, open bool) {
	host := subject.Host
	subject.Host = ""
	switch {
	case host == "":
	case !open:
		delete(s.hosts[subject], host)
		if len(s.hosts[subject]) == 0 {
			delete(s.hosts, subject)
		}
	case s.hosts[subject] == nil:
		s.hosts[subject] = map[string]bool{host: true}
	default:
		s.hosts[subject][host] = true
	}
}
