package eventrule

import (
	"maps"
	"net/netip"
	"slices"

	"github.com/futago/futago/internal/alert"
)

// maxNamesakes bounds the senders that are remembered for one alert.
const maxNamesakes = 32

// namesakes has, for each alert of an unregistered host name, the addresses that have reported its fault, and
// whether that still stands. Hosts that are all called db or localhost share such an alert, so it ends with the last of them.
type namesakes map[alert.Subject]map[netip.Addr]bool

// noteNamesake adds the sender of a fault. It is called before the fault is applied.
func (s *State) noteNamesake(h *Hit) {
	if !h.unregistered || h.origin.Host == "" {
		return
	}
	if s.namesakes == nil {
		s.namesakes = namesakes{}
	}
	if len(s.namesakes) > 2*alert.MaxLive {
		maps.DeleteFunc(s.namesakes, func(subject alert.Subject, _ map[netip.Addr]bool) bool { return !s.isOpen(subject) })
	}
	if !s.isOpen(h.Subject) || s.namesakes[h.Subject] == nil {
		s.namesakes[h.Subject] = map[netip.Addr]bool{}
	}
	senders := s.namesakes[h.Subject]
	if _, known := senders[h.origin.Address]; known || len(senders) < maxNamesakes {
		senders[h.origin.Address] = true
	}
}

// leavesNamesake notes the sender of a recovery, and reports whether another's fault still stands.
// While only one address has reported the fault, a recovery from any counts, because a host may have several.
func (s *State) leavesNamesake(h *Hit) bool {
	senders := s.namesakes[h.Subject]
	if senders[h.origin.Address] {
		senders[h.origin.Address] = false
	}
	stands := slices.Contains(slices.Collect(maps.Values(senders)), true)
	if len(senders) > 1 && stands && s.isOpen(h.Subject) {
		return true
	}
	delete(s.namesakes, h.Subject)
	return false
}
