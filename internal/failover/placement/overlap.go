package placement

import (
	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/futago"
)

// recordOverlap logs that a takeover need not wait for a group's stop, once its host has confirmed that
// nothing of an earlier definition runs. Apply withdraws it when the definition changes back.
func (p *planner) recordOverlap(g *futago.Group, s futago.GroupState) {
	if s.Overlaps || s.Leaving || !groupdef.AllMayOverlap(g) {
		return
	}
	on := p.on(s.Host, g.Name)
	if on.Overlaps && on.Grant == s.Grant && p.current(s.Host) {
		s.Overlaps = true
		p.record(s)
	}
}
