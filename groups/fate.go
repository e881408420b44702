package groups

import (
	"cmp"
	"maps"
	"strings"
	"time"

	"github.com/futago/futago"
)

// IfLost tells what would become of the groups on a host if that fell silent now, by the same
// rules by which the leader plans.
func IfLost(w *World, h futago.MemberID, now time.Time) (list []futago.GroupFate) {
	x := *w
	x.heard = maps.Clone(w.heard)
	delete(x.heard, h)
	x.Elected, x.Answers = now.Add(-w.Lease), nil // it is silent for long enough
	p := newPlanner(&x, now)
	p.problems = map[string]string{}
	for i := range p.Groups {
		g := &p.Groups[i]
		s := p.state(g.Name)
		if s == nil || s.Host != h || !s.Wanted || s.Leaving {
			continue
		}
		p.decide(g, *s)
		f := futago.GroupFate{Group: g.Name, To: p.state(g.Name).To}
		if f.To == "" {
			why := cmp.Or(p.problems[g.Name], p.state(g.Name).Why)
			f.Why = strings.TrimPrefix(strings.TrimLeft(strings.TrimPrefix(why, p.silence(h)), ",; "), "and ")
		}
		list = append(list, f)
	}
	return list
}
