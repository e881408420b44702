package placement

import (
	"cmp"
	"slices"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/groupfact"
	"github.com/futago/futago/internal/futago"
)

// lastFailure describes the failure under the current grant, or returns nil.
func lastFailure(s *futago.GroupState) *futago.Fact {
	for _, f := range slices.Backward(s.Failed) {
		if f.Grant == s.Grant && f.Lost {
			return f.WhyFact
		} else if f.Grant == s.Grant {
			return groupfact.OnHost.New(f.Host, f.WhyFact)
		}
	}
	return nil
}

// hostCaused reports whether the last transition was because of the group's host.
func hostCaused(s *futago.GroupState) bool {
	return fact.Is(s.WhyFact, groupfact.LeavesHost, groupfact.AwaitsStart, groupfact.NowhereToGo, groupfact.FailsBack)
}

// keptCause returns the cause that a group without a host has kept from its departure, or nil.
func keptCause(s *futago.GroupState) *futago.Fact {
	if s.Host != "" || !fact.Is(s.WhyFact, groupfact.Left, groupfact.Stranded) {
		return nil
	}
	return s.WhyFact.Cause
}

// cause says why the leader took a group off its host.
func (p *planner) cause(s *futago.GroupState) *futago.Fact {
	if !hostCaused(s) {
		return cmp.Or(keptCause(s), lastFailure(s), groupfact.SeeWhy.New(s.Group))
	}
	why := s.WhyFact.Cause
	if p.off(s.Host) && fact.Is(why, groupfact.Silent) { // fencing may have finished since
		return p.silence(s.Host)
	}
	if h := p.host(s.Host); h.Barred && fact.Is(why, groupfact.Barred) {
		return bar(h)
	}
	return why
}

// bar says that a host is barred, and who or what barred it.
func bar(h futago.GroupHostState) *futago.Fact {
	why := groupfact.OfBar(h.Why, h.WhyFact)
	if fact.Is(why, groupfact.BarOrdered) {
		why = groupfact.ByOperator.New(fact.Arg(why, "by"), fact.Arg(why, "reason"))
	}
	return groupfact.Barred.New(h.Host, why)
}

// sameFailure reports whether a record is of the current grant and of the monitor that fails now.
func sameFailure(f futago.GroupFailure, s *futago.GroupState, monitor string) bool {
	return f.Grant == s.Grant && !f.Lost && (monitor == "" || groupfact.FailedMonitor(f.WhyFact) == monitor)
}

// failureNow makes the record of a failure under the current grant.
func (p *planner) failureNow(s *futago.GroupState, why *futago.Fact) futago.GroupFailure {
	return futago.GroupFailure{Host: s.Host, At: p.now.UTC(), Why: fact.Text(why), WhyFact: why, Grant: s.Grant}
}

// arrival describes a group's start on a host, after its departure from another if there was one.
func (p *planner) arrival(s *futago.GroupState, h futago.MemberID, departure *futago.Fact) *futago.Fact {
	switch outage := p.interruption(s); {
	case outage != nil:
		return groupfact.Resumes.New(h, departure, outage)
	case s.Event != futago.GroupFailover, fact.Is(s.WhyFact, groupfact.TriesOther): // a retry is no new incident
		return groupfact.Starts.New(h, departure)
	case s.Host == "":
		return groupfact.Resumes.New(h, departure, p.cause(s))
	case s.Host == h:
		return groupfact.Restarts.New(h, departure, p.cause(s))
	}
	return groupfact.FailsOver.New(h, departure, p.cause(s))
}
