package placement

import (
	"cmp"
	"maps"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/groupfact"
	"github.com/futago/futago/internal/futago"
)

// IfLost tells what would become of the groups on a host if that fell silent now, by the same
// rules by which the leader plans.
func IfLost(w *World, h futago.MemberID, now time.Time) (list []futago.GroupFate) {
	x := *w
	x.heard = maps.Clone(w.heard)
	delete(x.heard, h)
	for id, heard := range x.heard {
		heard.Since = now.Add(-futago.GroupCalm)
		x.heard[id] = heard
	}
	x.missed = nil
	x.Elected, x.Answers = now.Add(-futago.GroupCalm), nil // it is silent for long enough
	p := newPlanner(&x, now)
	p.problems = map[string]*futago.Fact{}
	for i := range p.Groups {
		g := &p.Groups[i]
		s := p.state(g.Name)
		if s == nil || s.Host != h || !s.Wanted || s.Leaving {
			continue
		}
		p.decide(g, *s)
		f := futago.GroupFate{Group: g.Name, To: p.state(g.Name).To}
		unfit, doubt := p.cannotRun(g, f.To), p.cannotTell(g, f.To)
		switch {
		case f.To == "":
			f.WhyFact = withoutSilence(cmp.Or(p.problems[g.Name], p.state(g.Name).WhyFact))
		case unfit != nil: // a last attempt is no promise
			f.To, f.WhyFact = "", groupfact.NoOtherCan.New([]*futago.Fact{unfit})
		case doubt != nil: // the plan grants it, but nothing shows that the host can run it
			f.WhyFact = groupfact.FailoverUncertain.New(doubt)
		}
		f.Why = fact.Text(f.WhyFact)
		list = append(list, f)
	}
	return list
}

// withoutSilence leaves out that the host is silent, which a forecast assumes.
func withoutSilence(why *futago.Fact) *futago.Fact {
	switch {
	case fact.Is(why, groupfact.NowhereToGo):
		return groupfact.NoOtherCan.New(why.Parts["obstacles"])
	case fact.Is(why, groupfact.Held):
		return groupfact.Held.New(nil)
	case fact.Is(why, groupfact.AwaitsStart):
		return groupfact.NeedsStart.New()
	}
	return why
}
