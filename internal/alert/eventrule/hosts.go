package eventrule

import (
	"maps"
	"slices"
	"strings"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/alert"
)

// nameHost gives a hit the host name of a syslog message that belongs to its node only by the sender's
// address. The node may be a relay, or a device whose name is not registered, so it keeps the alert.
func (s *Set) nameHost(h *Hit, node futago.FacilityID, t *futago.Trap) {
	if t.Kind != futago.KindSyslog || h.rule.Absent != 0 || node == "" || node == futago.ScopeUnregistered {
		return
	}
	h.syslog = true
	host := t.Origin().Host
	if host == "" {
		return
	}
	local := host == "localhost" || strings.HasPrefix(host, "localhost.")
	h.OwnHost = local || strings.EqualFold(host, string(node)) || slices.Contains(s.config.Nodes.Origin(futago.Origin{Host: host}), node)
	if !h.OwnHost {
		h.Host = strings.Clone(host)
		h.Subject = h.Clipped()
	}
}

func (s *State) noteOwnHost(subject alert.Subject, own bool) {
	if own {
		s.ownHost[subject] = true
	} else {
		delete(s.ownHost, subject)
	}
}

// resolveUnnamed applies a recovery where either it or the problem has no host name, as a trap has none.
func (s *State) resolveUnnamed(h Hit) {
	unnamed := h.Subject
	unnamed.Key, unnamed.Host = "", ""
	switch {
	case h.Host != "":
		s.resolveKeys(h, unnamed)
	case !h.syslog:
		for _, host := range slices.Sorted(maps.Keys(s.hosts[unnamed])) {
			named := unnamed
			named.Host = host
			s.resolveKeys(h, named)
		}
	}
}

// resolveKeys resolves the open alerts of a subject without its key that a recovery is about.
func (s *State) resolveKeys(h Hit, subject alert.Subject) {
	keys := []string{h.Key}
	if h.clears && h.Key == "" {
		keys = slices.Sorted(maps.Keys(s.open[subject]))
	}
	sig := h.Signal
	for _, key := range keys {
		sig.Subject = subject
		sig.Key = key
		if s.open[subject][key] != "" && !s.ownHost[sig.Subject] {
			s.forget(sig.Subject)
			s.emit(sig)
		}
	}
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
