package alert

import (
	"slices"
	"time"

	"github.com/futago/futago/internal/replica/clusterversion"
)

// While no route takes alerts without a node, Futago's own warnings and criticals about anything but a node go by the
// routes that would take them but for their nodes, scopes and variables. So does the alert of a job or a group on
// nodes that no route is for. Job and command channels do not get them.

// takesNodeless reports whether a route is one for the built-in problems that have no node, and not only for some units or items.
func (r *Route) takesNodeless() bool {
	namesBuiltIn := slices.ContainsFunc(BuiltIn, func(name string) bool { return matchesName(r.Alerts, name) })
	takesProblems := len(r.Priorities) == 0 || slices.Contains(r.Priorities, Warning) || slices.Contains(r.Priorities, Critical)
	isNarrowed := len(r.On)+len(r.Variables)+len(r.Units)+len(r.Keys) > 0
	return namesBuiltIn && takesProblems && !isNarrowed
}

// fallsBack reports whether the routes take an alert whatever their nodes, scopes and variables.
func (p *policy) fallsBack(a *Alert) bool {
	if p.routing.takesNodeless || p.routing.awaitsFallback || a.Source != FromSystem || a.Node != "" {
		return false
	}
	priority := a.LastProblem().Priority
	return (priority == Warning || priority == Critical) && slices.Contains(BuiltIn, a.Name) && !p.hasOwnRoute(a)
}

// hasOwnRoute reports whether a route selects an alert, or leaves it out on purpose by its priorities or its except.
func (p *policy) hasOwnRoute(a *Alert) bool {
	return slices.ContainsFunc(p.candidatesOf(p.routing.index, a), func(i int) bool {
		s := p.routing.list[i].Selector
		s.Except = nil
		if !slices.Equal(s.Priorities, []Priority{Info}) { // such a route is not one for problems
			s.Priorities = nil
		}
		return p.selects(&s, a)
	})
}

// candidateRoutes returns the positions of the routes that may select an alert.
func (p *policy) candidateRoutes(a *Alert, fallsBack bool) []int {
	if !fallsBack {
		return p.candidatesOf(p.routing.index, a)
	}
	all := make([]int, len(p.routing.list))
	for i := range all {
		all[i] = i
	}
	return all
}

func (p *policy) allowFallback(allowed bool) {
	if p.routing.awaitsFallback == allowed {
		p.routing.awaitsFallback = !allowed
		clear(p.routing.known)
	}
}

// beginFallback notes when the cluster has reached the version of the fallback. The next change stores that.
func (s *State) beginFallback(now time.Time) {
	if s.counters.Fallback.IsZero() && s.Version >= clusterversion.V9 {
		s.counters.Fallback = now
	}
}

// noteNewlyRouted makes a finding of an alert from before the fallback that nobody has been told of.
func (s *State) noteNewlyRouted(p *policy, a *Alert, routes []*Route) {
	isOld := a.ChangedAt.Before(s.counters.Fallback) && !s.Alone
	isUntold := a.Open() && len(a.Notified) == 0 && !a.IsFinding()
	if isOld && isUntold && len(routes) > 0 && p.fallsBack(a) {
		a.FoundAt = p.now
		s.touch(a)
	}
}
