package groupdef

import (
	"github.com/futago/futago/internal/failover/mirror"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/replica/lost"
)

// AfterLostHistory returns a group's state once the log lacks a part of its history. A host that
// still runs it keeps it. Otherwise a takeover continues from the state that it has, and a restore,
// whose hosts may be others, leaves the start to an operator. A group that was stopped on purpose stays so.
func AfterLostHistory(g *futago.Group, s futago.GroupState, gap lost.Gap, v clusterversion.Version) futago.GroupState {
	record := s.Mirror
	stoppedOnPurpose := !s.Wanted && !s.Awaits && !s.Held && s.Host == ""
	switch {
	case !gap.Restored():
	case stoppedOnPurpose:
		s = futago.GroupState{Group: s.Group, Step: s.Step, Grant: s.Grant, Since: s.Since, Why: s.Why, WhyFact: s.WhyFact, By: s.By, Checked: s.Checked}
	default:
		why := "the managers were restored from a backup; start it when it runs nowhere"
		if s.Held {
			why = "the managers were restored from a backup in which it was held on host " + string(s.Host) + ", where it may still run; start it when it runs nowhere"
		}
		s = futago.GroupState{
			Group: s.Group, Step: s.Step, Grant: s.Grant, Awaits: true, Since: gap.From,
			Why: why, Checked: s.Checked,
		}
	}
	s.Step++
	if v < clusterversion.V6 { // only a restore gets here, and it has dropped the record
		return s
	}
	s.Adopts = true
	if mirror.Of(g) != "" {
		s.Mirror = mirror.AfterLostHistory(record, gap.From)
		s.Mirror.Version = s.Step
	}
	return s
}

// UnconfirmedAfterRestore returns the hosts that may run a group without a lease, given its state in a
// backup. A hold may have followed on any of them. Only a leased grant shows that a second host existed.
func UnconfirmedAfterRestore(g *futago.Group, s futago.GroupState) []futago.MemberID {
	switch {
	case s.Host == "":
		return nil
	case s.Exempt:
		return []futago.MemberID{s.Host}
	}
	return g.HostList()
}

// Placeholder stands for a group that a host runs, and whose creation the log has lost. The host's own
// definition is not used, because no host may decide what its peer runs.
func Placeholder(name, pair string) futago.Group {
	return futago.Group{Name: name, Pair: pair, Manual: true, Resources: []futago.GroupResource{}}
}

// IsPlaceholder reports whether a group is a [Placeholder]. An operator's definition always has a resource.
func IsPlaceholder(g *futago.Group) bool {
	return g.Manual && g.Resources != nil && len(g.Resources) == 0
}
