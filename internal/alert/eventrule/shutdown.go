package eventrule

import (
	"cmp"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/text/lazy"
)

// A port that an administrator enables reports a lost link until it has negotiated one. It may have
// been shut down too briefly for a poll, so the events of a shutdown count as well.

// adminDown matches the ways in which a line says that ifAdminStatus is down.
var adminDown = lazy.MustCompile(`(?i)admin(istratively|status)?[ _]down`)

// reportsShutdown reports whether the event that clears a link's alert does so because the port was shut down.
func (v view) reportsShutdown() bool {
	if v.isLinkTrap() {
		return v.SNMP.TrapOID == oidLinkDown
	}
	return adminDown.MatchString(v.Message[:min(len(v.Message), alert.MaxText)])
}

// shutdown is what events have said of a port since it was shut down.
type shutdown struct {
	isPending bool
	// enabled is the time of its first lost link since then, or zero.
	enabled time.Time
}

// noteShutdown follows the events of a port, and marks a fault that comes from enabling it.
func (s *State) noteShutdown(h *Hit) {
	if h.rule.Condition != Link {
		return
	}
	port := alert.Subject{Node: h.Node, Host: h.Host, Key: cmp.Or(string(h.Condition), h.Key)}
	last, _ := s.shutdowns.get(port)
	switch {
	case h.shutsPort:
		last = shutdown{isPending: true}
	case !last.isPending:
		return
	case h.clears:
		last = shutdown{}
	default:
		last.enabled = cmp.Or(last.enabled, h.at)
		h.JustEnabled = h.JustEnabled || h.at.Sub(last.enabled) < alert.NegotiationTime
	}
	s.shutdowns.put(port, last, func(alert.Subject, shutdown) bool { return false })
}
