package eventrule

import (
	"maps"
	"net/netip"
	"slices"

	"github.com/futago/futago/internal/alert"
)

// maxNamesakes bounds the senders that are remembered for one alert.
const maxNamesakes = 32

// namesakes has, for each alert of an unregistered host name, the addresses whose fault stands.
// Hosts that are all called db or localhost share such an alert, so it ends with the last of them.
type namesakes map[alert.Subject][]netip.Addr

// noteNamesake adds the sender of a fault. It is called before the fault is applied.
func (s *State) noteNamesake(h *Hit) {
	if !h.unregistered || h.origin.Host == "" {
		return
	}
	if s.namesakes == nil {
		s.namesakes = namesakes{}
	}
	if len(s.namesakes) > 2*alert.MaxLive {
		maps.DeleteFunc(s.namesakes, func(subject alert.Subject, _ []netip.Addr) bool { return !s.isOpen(subject) })
	}
	senders := s.namesakes[h.Subject]
	if !s.isOpen(h.Subject) {
		senders = nil
	}
	if len(senders) < maxNamesakes && !slices.Contains(senders, h.origin.Address) {
		senders = append(senders, h.origin.Address)
	}
	s.namesakes[h.Subject] = senders
}

// leavesNamesake takes the sender of a recovery out, and reports whether another's fault still stands.
// A recovery from an address that has reported no fault counts for all, because a host may have several.
func (s *State) leavesNamesake(h *Hit) bool {
	senders := s.namesakes[h.Subject]
	i := slices.Index(senders, h.origin.Address)
	if i < 0 || len(senders) == 1 || !s.isOpen(h.Subject) {
		delete(s.namesakes, h.Subject)
		return false
	}
	s.namesakes[h.Subject] = slices.Delete(senders, i, i+1)
	return true
}
