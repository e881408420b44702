package placement

import (
	"github.com/futago/futago/internal/fact/groupfact"
	"github.com/futago/futago/internal/futago"
)

const (
	verbHold    futago.GroupVerb = "hold"
	verbRelease futago.GroupVerb = "release"
)

// pinned reports whether a host may run a group without any lease, so that its grant must stay.
func pinned(s *futago.GroupState) bool { return s.Held || s.Releasing }

func hold(s *futago.GroupState, by string) (*futago.Fact, error) {
	switch {
	case s.Held && !s.Releasing:
		return nil, futago.Errorf(futago.CodeConflict, "group %q is already held", s.Group)
	case s.Leaving || s.Host != "" && s.To != "":
		return nil, futago.Errorf(futago.CodeConflict, "group %q is stopping or moving", s.Group).WithAction("see futago groups show %s", s.Group)
	}
	s.Held = true
	s.Releasing = false
	return groupfact.HoldOrdered.New(by), nil
}

// release ends a hold. off is the host that the operator confirms to be powered off, or "".
func release(s *futago.GroupState, by string, off futago.MemberID) (*futago.Fact, error) {
	switch {
	case off != "" && off != s.Host:
		return nil, futago.Errorf(futago.CodeConflict, "group %q is not on host %s", s.Group, off)
	case !pinned(s) && (off == "" || !mayBeExempt(s)):
		return nil, futago.Errorf(futago.CodeConflict, "group %q is not held", s.Group)
	}
	if off != "" {
		s.Exempt, s.ExemptionEnds = false, false
	}
	s.Held = false
	s.DefinitionLost = false
	s.Releasing = s.Host != "" && off == ""
	return groupfact.ReleaseOrdered.New(by, off), nil
}

// ObserveBeforeRelease keeps a group held that an operator's request would release, until the leader
// knows that the other host runs nothing of it.
func ObserveBeforeRelease(before, after futago.GroupState) futago.GroupState {
	after.Held = after.Held || before.Held && after.Releasing
	return after
}

// checkRelease ends a hold unless the group's host could then start a second copy of a resource.
func (p *planner) checkRelease(g *futago.Group, s futago.GroupState) {
	other := p.other(s.Host)
	if observes(g, &s, other) && p.awaitsAnswer(g, &s, other) {
		p.problem(g, groupfact.Unobserved.New(other))
		return
	}
	why, brief := p.otherMayRun(g, &s, s.Host)
	switch {
	case why == nil:
		s.Held = false
		p.record(s)
	case brief:
		p.problem(g, why)
	default:
		s.Releasing = false
		p.step(s, groupfact.StaysHeld.New(why))
	}
}

// held only reports what is wrong with a held group.
func (p *planner) held(g *futago.Group, s futago.GroupState) {
	var cause *futago.Fact
	o := p.on(s.Host, g.Name)
	switch {
	case s.Host == "":
	case !p.now.Before(p.lostFrom(g, s.Host)):
		cause = p.silence(s.Host)
	case o.Phase == futago.GroupBroken:
		cause = groupfact.Failure(g, o)
	case s.DefinitionLost:
		p.problem(g, groupfact.DefinitionLost.New(s.Host, g.Name))
		return
	}
	p.problem(g, groupfact.Held.New(cause))
}

// releasing waits until the host depends on its lease again.
func (p *planner) releasing(g *futago.Group, s futago.GroupState) {
	acknowledged := p.current(s.Host) && !p.on(s.Host, g.Name).Held
	if acknowledged || p.off(s.Host) {
		s.Releasing = false
		p.step(s, groupfact.Released.New())
		return
	}
	if p.Fencing[s.Host].Possible {
		p.again(p.now.Add(fencePoll))
	}
	if !p.now.Before(p.silentFrom(s.Host)) {
		p.problem(g, groupfact.AwaitsRelease.New(s.Host, g.Name))
	}
}
