package placement

import (
	"cmp"
	"slices"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/groupfact"
	"github.com/futago/futago/internal/futago"
)

// choose returns the best host that can run a group, beside one that is left out. why says what
// keeps the better ones from it, or all; await that a better one is only not heard.
func (p *planner) choose(g *futago.Group, s *futago.GroupState, but futago.MemberID) (h futago.MemberID, why []*futago.Fact, await bool) {
	list := g.HostList()
	slices.SortStableFunc(list, func(a, b futago.MemberID) int { return p.rank(g, s, a) - p.rank(g, s, b) })
	for _, h := range list {
		if h == but {
			continue
		}
		no, unheard := p.unable(g, s, h)
		if no == nil {
			return h, why, await
		}
		why, await = append(why, no), await || unheard
	}
	if len(why) == 0 {
		why = []*futago.Fact{groupfact.NoOtherHost.New()}
	}
	return "", why, await
}

// unable says why a host cannot run a group now; nil when it can. unheard: that may change
// every moment.
func (p *planner) unable(g *futago.Group, s *futago.GroupState, h futago.MemberID) (why *futago.Fact, unheard bool) {
	why = p.LostPeer()
	if why != nil {
		return why, false
	}
	if why = p.excluded(g, s, h); why != nil {
		return why, fact.Is(why, groupfact.MirrorUnread)
	}
	if !p.well(h, p.now) {
		return groupfact.Silent.New(h, p.neverReported(h)), true
	}
	if p.heard[h].Leaving {
		return groupfact.GoingDown.New(h), false
	}
	if o := p.on(h, g.Name); o.Unfit != "" {
		return groupfact.NotEligible.New(h, o.UnfitFact), false
	}
	for _, name := range p.apart(g) {
		if o := p.state(name); o != nil && (o.Host == h || o.Host != "" && o.Leaving && o.To == h) {
			return groupfact.Apart.New(name, h), false
		}
	}
	return p.ownedElsewhere(s, h), false
}

// rank orders the hosts of a group, lowest first. The definition decides between equals.
func (p *planner) rank(g *futago.Group, s *futago.GroupState, h futago.MemberID) int {
	switch {
	case h == s.To:
		return 0
	case p.cannotRun(g, h) != nil:
		return 4
	case p.avoided(h) != nil:
		return 3
	case p.failureOn(g, s, h) != nil:
		return 2
	}
	return 1
}

// untried is choose for a group that can also stay: the other host must have no recent failure.
func (p *planner) untried(g *futago.Group, s *futago.GroupState) (h futago.MemberID, why []*futago.Fact, await bool) {
	other := p.other(s.Host)
	failure := p.failureOn(g, s, other)
	if failure != nil && p.excluded(g, s, other) == nil {
		return "", []*futago.Fact{failedThere(failure)}, false
	}
	return p.choose(g, s, s.Host)
}

// failureOn returns the latest failure that counts against a host, or nil.
func (p *planner) failureOn(g *futago.Group, s *futago.GroupState, h futago.MemberID) *futago.GroupFailure {
	for _, f := range slices.Backward(recent(s.Failed, p.now)) {
		if f.Host == h && !f.Lost && !p.recovered(g, f) {
			p.again(f.At.Add(futago.GroupCalm))
			return &f
		}
	}
	return nil
}

func failedThere(f *futago.GroupFailure) *futago.Fact {
	return groupfact.FailedThere.New(f.Host, f.At.UTC().Format(time.TimeOnly), f.WhyFact)
}

// excluded returns what keeps a group off even its last host: a bar, its copy of a mirror, or a monitor with Always
// that has not passed since it failed there.
func (p *planner) excluded(g *futago.Group, s *futago.GroupState, h futago.MemberID) *futago.Fact {
	if host := p.host(h); host.Barred {
		return bar(host)
	}
	stale := p.staleCopy(g, s, h)
	if stale != nil {
		return stale
	}
	for _, f := range recent(s.Failed, p.now) {
		if f.Host == h && recheck(g, f) != "" && !p.recovered(g, f) {
			p.again(f.At.Add(futago.GroupCalm))
			if unfit := currentFault(g, p.on(h, g.Name), recheck(g, f)); unfit != nil { // the recorded failure may be repaired
				return groupfact.NotEligible.New(h, unfit)
			}
			return failedThere(&f)
		}
	}
	return nil
}

// currentFault returns why a host is unfit, or else a failed check of one monitor that is still being retried.
func currentFault(g *futago.Group, on futago.GroupOnHost, monitor string) *futago.Fact {
	for _, c := range on.Monitors {
		if on.Unfit == "" && c.Name == monitor && c.Detail != "" {
			return groupfact.MonitorUnfit.New(c.Name, groupfact.MonitorSaid(g, c.Name, c.Detail))
		}
	}
	return on.UnfitFact
}

// Exclusions returns, by group, why a host would not be chosen even if it reports no problem.
func Exclusions(w *World, h futago.MemberID, now time.Time) map[string]*futago.Fact {
	p, reasons := newPlanner(w, now), map[string]*futago.Fact{}
	for i := range p.Groups {
		g := &p.Groups[i]
		if s := p.state(g.Name); s != nil {
			why := cmp.Or(p.excluded(g, s, h), lacks(p.on(h, g.Name)))
			if why != nil {
				reasons[g.Name] = why
			}
		}
	}
	return reasons
}

// recovered reports whether the monitor behind a failure passes again on the host that the group
// has left. Only a monitor with Always runs there.
func (p *planner) recovered(g *futago.Group, f futago.GroupFailure) bool {
	on := p.on(f.Host, g.Name)
	return !live(on) && passes(on, recheck(g, f))
}

// passes reports whether a monitor's latest check on a host has passed.
func passes(on futago.GroupOnHost, monitor string) bool {
	return slices.ContainsFunc(on.Monitors, func(c futago.CheckStatus) bool {
		return c.Name == monitor && c.State == futago.CheckOK && c.Detail == ""
	})
}

// recheck names the monitor behind a failure, if it has Always.
func recheck(g *futago.Group, f futago.GroupFailure) string {
	for _, m := range g.Monitors {
		if m.Always && groupfact.FailedMonitor(f.WhyFact) == m.Name {
			return m.Name
		}
	}
	return ""
}

// maxFailures bounds what a state remembers.
const maxFailures = 8

// recent are the failures that count still.
func recent(all []futago.GroupFailure, now time.Time) (list []futago.GroupFailure) {
	for _, f := range all {
		if now.Sub(f.At) < futago.GroupCalm {
			list = append(list, f)
		}
	}
	return list[max(0, len(list)-maxFailures):]
}

// failedUnder reports whether a group has failed under its present grant, and that was dealt with.
func failedUnder(s *futago.GroupState) bool {
	return slices.ContainsFunc(s.Failed, func(f futago.GroupFailure) bool { return f.Grant == s.Grant && !f.Lost })
}
