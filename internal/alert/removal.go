package alert

import (
	"time"

	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/node"
)

// followNode closes the alert of a node that was removed, whatever raised it. An alert of an
// unregistered sender has no node to lose.
func (s *State) followNode(now time.Time, a *Alert, nodes *node.Index) {
	if a.Node == "" || !a.Open() {
		return
	}
	switch _, exists := nodes.Node(futago.FacilityID(a.Node)); {
	case exists && !a.Registered:
		a.Registered = true
		s.touch(a)
	case !exists && a.Registered:
		s.closeUnsignalled(a, now, string(Removed), alertfact.NodeRemoved.New())
	}
}
