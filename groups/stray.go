package groups

import (
	"github.com/futago/futago"
	"github.com/futago/futago/internal/fact/groupfact"
)

// onlyStray returns the host that runs part of a group outside its control, unless both do.
func (p *planner) onlyStray(g *futago.Group) futago.MemberID {
	runs := func(h futago.MemberID) bool {
		return p.on(h, g.Name).StrayRuns && p.well(h, p.now)
	}
	for _, h := range g.HostList() {
		if runs(h) && !runs(h.Peer()) {
			return h
		}
	}
	return ""
}

// placeOnStray starts a group where part of it runs already, so that it does not run twice.
func (p *planner) placeOnStray(g *futago.Group, s futago.GroupState, h futago.MemberID) {
	why, _ := p.unable(g, &s, h)
	if why != nil {
		p.again(p.silentFrom(h))
		p.problem(g, groupfact.NoHost.New([]*futago.Fact{groupfact.StillRuns.New(h), why}))
		return
	}
	p.grant(g, s, h, p.arrival(&s, h, groupfact.StillRuns.New(h)))
}
