package alert

import (
	"slices"
	"time"

	"github.com/futago/futago/internal/replica/clusterversion"
)

// While no route takes alerts without a node, Futago's own warnings and criticals go by the routes that
// would take them but for their nodes and scopes. Job and command channels do not get them.

// takesNodeless reports whether a route can select a built-in alert that has no node.
func (r *Route) takesNodeless() bool {
	namesBuiltIn := slices.ContainsFunc(BuiltIn, func(name string) bool { return matchesName(r.Alerts, name) })
	return len(r.On) == 0 && len(r.Variables) == 0 && namesBuiltIn
}

// fallsBack reports whether the routes take an alert whatever their nodes and scopes.
func (p *policy) fallsBack(a *Alert) bool {
	if p.routing.takesNodeless || p.routing.awaitsFallback || a.Source != FromSystem {
		return false
	}
	hasNode := a.Node != "" || len(a.Affects.Nodes) > 0
	priority := a.LastProblem().Priority
	return !hasNode && (priority == Warning || priority == Critical) && slices.Contains(BuiltIn, a.Name)
}

// candidateRoutes returns the positions of the routes that may select an alert.
func (p *policy) candidateRoutes(a *Alert) []int {
	if !p.fallsBack(a) {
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
