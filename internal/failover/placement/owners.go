package placement

import (
	"github.com/futago/futago/internal/fact/groupfact"
	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/futago"
)

// ownedElsewhere says that a start on a host would put something on both hosts, because another group has
// it too, or returns nil. Only an earlier release has accepted such definitions.
func (p *planner) ownedElsewhere(s *futago.GroupState, h futago.MemberID) *futago.Fact {
	for _, d := range groupdef.Duplicates(p.Groups) {
		if d.Group != s.Group && d.Other != s.Group {
			continue
		}
		name := d.Group
		if name == s.Group {
			name = d.Other
		}
		other := p.state(name)
		if other == nil || other.Host == "" || other.Host == h {
			continue
		}
		// Both may begin to leave a failed host. The grant still waits until both have.
		leaveTogether := other.Host == s.Host && !s.Leaving && !p.stays(s.Host)
		if !leaveTogether {
			return groupfact.OtherOwnerRuns.New(name, other.Host, d.Thing.Fact())
		}
	}
	return nil
}
