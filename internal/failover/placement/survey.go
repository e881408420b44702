package placement

import (
	"cmp"
	"slices"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/groupfact"
	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/futago"
)

// unknownWait is how long a grant waits for a host that cannot tell whether a resource runs there,
// unless a second copy of that would destroy data. It is the timeout of a status script.
const unknownWait = 20 * time.Second

// surveyRequest identifies the request for fresh observations in a state, or is 0 if it needs none.
// A move and a failover need none: they use the completed stop and the periodic answers.
func surveyRequest(s *futago.GroupState) uint64 {
	awaitsHost := s.Host == "" && s.Wanted
	awaitsRelease := s.Held && s.Releasing
	if awaitsHost || awaitsRelease {
		return s.Step + 1
	}
	return 0
}

// answered reports whether a host's observations are recent enough for a decision in this state.
// Release 0.5.0 sends none, and is not waited for.
func (p *planner) answered(g *futago.Group, s *futago.GroupState, h futago.MemberID) bool {
	survey := p.on(h, g.Name).Survey
	current := survey.Revision == g.Revision && survey.Request == surveyRequest(s)
	return !p.heard[h].Surveys || survey.Complete && current
}

// awaitsAnswer reports whether a host is in contact, or may be, and has not answered yet.
// The host that was heard first after an election or an outage must not win by that.
func (p *planner) awaitsAnswer(g *futago.Group, s *futago.GroupState, h futago.MemberID) bool {
	if p.well(h, p.now) {
		p.again(p.silentFrom(h))
		return !p.answered(g, s, h)
	}
	if p.off(h) || p.Quorum == groupdef.OneManager || !p.heard[p.other(h)].Surveys {
		return false
	}
	return !p.settled(p.heard[p.other(h)].Since, p.Lease)
}

// runsOutside says what a host in contact runs of a group outside its control, or returns nil.
func (p *planner) runsOutside(g *futago.Group, h futago.MemberID) *futago.Fact {
	on := p.on(h, g.Name)
	if !on.StrayRuns || !p.well(h, p.now) {
		return nil
	}
	p.again(p.silentFrom(h))
	return groupfact.RunsOutside.New(h, strayFact(on))
}

func strayFact(on futago.GroupOnHost) *futago.Fact {
	return cmp.Or(on.StrayFact, fact.Sentence(on.Stray))
}

// mayRunOn says why a host's answers forbid a start on the other host, or returns nil.
// brief means that waiting for unknownWait ends the obstacle.
func (p *planner) mayRunOn(g *futago.Group, s *futago.GroupState, h futago.MemberID) (why *futago.Fact, brief bool) {
	why = p.runsOutside(g, h)
	if why != nil || !p.well(h, p.now) {
		return why, false
	}
	for _, a := range p.on(h, g.Name).Survey.Answers {
		r := groupdef.Resource(g, a.Resource)
		if a.Presence != futago.PresenceUnknown || r == nil {
			continue
		}
		p.again(p.silentFrom(h))
		doubt := groupfact.CannotTell.New(h, a.Resource, a.Cause)
		if groupdef.Exclusive(r) {
			return doubt, false
		}
		if !p.settled(p.waitingSince(s), unknownWait) {
			why = doubt
		}
	}
	return why, why != nil
}

// waitingSince is when this leader could first act on a state.
func (p *planner) waitingSince(s *futago.GroupState) time.Time {
	if s.Since.After(p.Elected) {
		return s.Since
	}
	return p.Elected
}

// unobserved reports that a group waits for a host's answer. That needs an operator only if it lasts.
func (p *planner) unobserved(g *futago.Group, s *futago.GroupState, h futago.MemberID) {
	why := groupfact.Unobserved.New(h)
	if p.now.Sub(p.waitingSince(s)) > unknownWait {
		why = groupfact.NoHost.New([]*futago.Fact{why})
	}
	p.problem(g, why)
}

// adopt starts a group where part of it runs already, or has it wait. It reports whether part of it runs.
func (p *planner) adopt(g *futago.Group, s futago.GroupState) bool {
	hosts := g.HostList()
	i := slices.IndexFunc(hosts, func(h futago.MemberID) bool { return p.runsOutside(g, h) != nil })
	if i < 0 {
		return false
	}
	h := hosts[i]
	why, _ := p.unable(g, &s, h)
	if why == nil {
		why, _ = p.otherMayRun(g, &s, h)
	}
	if why != nil {
		p.problem(g, groupfact.NoHost.New([]*futago.Fact{p.runsOutside(g, h), why}))
		return true
	}
	p.grant(g, s, h, p.arrival(&s, h, groupfact.StillRuns.New(h)))
	return true
}

// otherMayRun is mayRunOn for the peer of a host that is to start a group. Only a group's own hosts observe it.
func (p *planner) otherMayRun(g *futago.Group, s *futago.GroupState, h futago.MemberID) (why *futago.Fact, brief bool) {
	if !observes(g, s, p.other(h)) {
		return nil, false
	}
	return p.mayRunOn(g, s, p.other(h))
}

// observes reports whether a host gets orders for a group.
func observes(g *futago.Group, s *futago.GroupState, h futago.MemberID) bool {
	return s.Host == h || slices.Contains(g.HostList(), h)
}

// cannotRun says what a host lacks to start a group, or returns nil. Such a host gets no group that
// runs well elsewhere, but still a last attempt, because the observation may be wrong or out of date.
func (p *planner) cannotRun(g *futago.Group, h futago.MemberID) *futago.Fact {
	on := p.on(h, g.Name)
	if on.Blocked {
		return groupfact.StopBlocked.New(h, groupfact.OfScript(on.StopFailed))
	}
	why := lacks(on)
	if why == nil {
		return nil
	}
	return groupfact.NotEligible.New(h, why)
}

// cannotTell returns a host's first answer that it cannot observe a resource, or nil. That delays only
// a start on the other host.
func (p *planner) cannotTell(g *futago.Group, h futago.MemberID) *futago.Fact {
	for _, a := range p.on(h, g.Name).Survey.Answers {
		if a.Presence == futago.PresenceUnknown {
			return groupfact.CannotTell.New(h, a.Resource, a.Cause)
		}
	}
	return nil
}

// lacks returns the first answer that a resource cannot run on a host, or nil.
func lacks(on futago.GroupOnHost) *futago.Fact {
	for _, a := range on.Survey.Answers {
		if a.Presence == futago.PresenceUnfit {
			return groupfact.OfResource.New(a.Resource, a.Cause)
		}
	}
	return nil
}
