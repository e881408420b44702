package placement

import (
	"cmp"
	"slices"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/groupfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/governor"
)

// faultSettles is how long the hosts' checks must differ before one host is blamed. They notice
// the beginning and the end of a shared fault at different times.
const faultSettles = 4 * time.Second

// settled reports whether a condition has lasted for some time, and otherwise plans again then.
func (p *planner) settled(since time.Time, d time.Duration) bool {
	if since.IsZero() {
		return false
	}
	if p.now.Sub(since) < d {
		p.again(since.Add(d))
		return false
	}
	return true
}

func (p *planner) networkFails(h futago.MemberID) bool {
	return p.settled(p.Conditions[h].NetworkFault, faultSettles)
}

// avoided says why a host should only get the groups that cannot run elsewhere, or returns nil.
func (p *planner) avoided(h futago.MemberID) *futago.Fact {
	switch {
	case p.networkFails(h):
		return groupfact.NetworkFails.New(h)
	case p.inMaintenance(h):
		return groupfact.InMaintenance.New(h)
	}
	return nil
}

// refuge says why the other host cannot take a running group, or returns nil. Of its failures,
// only those since the reason to leave count, so that the move is tried once.
func (p *planner) refuge(g *futago.Group, s *futago.GroupState, since time.Time) *futago.Fact {
	to := p.other(s.Host)
	if !slices.Contains(g.HostList(), to) {
		return groupfact.NoOtherHost.New()
	}
	why, _ := p.unable(g, s, to)
	failure := p.failureOn(g, s, to)
	switch {
	case why != nil:
		return why
	case p.networkFails(to):
		return groupfact.NetworkFails.New(to)
	case failure != nil && failure.At.After(since):
		return failedThere(failure)
	}
	return nil
}

// evacuate moves a group off a host in maintenance.
func (p *planner) evacuate(g *futago.Group, s futago.GroupState) {
	to, why := p.other(s.Host), groupfact.InMaintenance.New(s.Host)
	no := cmp.Or(p.refuge(g, &s, p.Conditions[s.Host].Maintenance), p.cannotRun(g, to), p.avoided(to))
	if no != nil {
		p.problem(g, groupfact.StaysBarred.New(why, []*futago.Fact{no}))
		return
	}
	p.goes(s, to, futago.GroupStart, groupfact.LeavesHost.New(why, to))
}

// unreachable moves a group off a host whose network fails, within the limits of a leadership transfer.
func (p *planner) unreachable(g *futago.Group, s futago.GroupState) {
	to := p.other(s.Host)
	why := groupfact.NetworkFails.New(s.Host)
	no := p.refuge(g, &s, p.Conditions[s.Host].NetworkFault)
	switch {
	case no != nil:
	case g.Manual:
		no = groupfact.NeedsStart.New()
	case p.networkMoves(&s) >= min(p.MovesPerHour, maxFailures):
		no = groupfact.LimitReached.New(groupfact.NetworkCheck.New())
	case p.Conditions[to].Healthy.IsZero():
		no = groupfact.NotHealthy.New(to)
	case !p.settled(p.Conditions[to].Healthy, faultSettles), !p.settled(s.Since, governor.FirstHold):
		p.problem(g, why)
		return
	}
	if no != nil {
		p.problem(g, groupfact.StaysBarred.New(why, []*futago.Fact{no}))
		return
	}
	p.failOver(s, to, why)
}

// networkMoves counts the moves that network faults have caused in the last hour.
func (p *planner) networkMoves(s *futago.GroupState) (n int) {
	for _, f := range recent(s.Failed, p.now) {
		if fact.Is(f.WhyFact, groupfact.NetworkFails) {
			n++
		}
	}
	return n
}
