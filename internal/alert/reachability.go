package alert

import (
	"cmp"
	"slices"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/node"
)

// Check is a monitor that runs on a node.
type Check struct {
	Name string
	Ping bool
	// Contacts says that the check fails if the node is unreachable.
	Contacts bool
}

// Checks finds the enabled checks of a node. It is immutable and comparable.
type Checks interface {
	Of(nodes *node.Index, node futago.FacilityID) []Check
}

func (x *dependencies) useChecks(checks Checks) {
	if x.checks != checks {
		x.checks, x.outdated = checks, true
	}
}

// unanswered reports whether the alert says that a whole check fails now.
func (a *Alert) unanswered() bool {
	ofWholeCheck := a.Source == FromMonitor && a.Key == "" && a.Concern != Threshold
	return ofWholeCheck && a.Open() && !a.Answered && !a.NoData && !a.Quiet()
}

// reportsStranger reports whether the alert says that another device answers at its node's address.
func (a *Alert) reportsStranger() bool { return fact.Is(a.Fact, alertfact.OtherDevice) }

// reachabilityChecks returns the checks that decide whether a node is down: those that its template
// names, or else its pings, or else all that contact it.
func (p *policy) reachabilityChecks(node string) []Check {
	x := &p.dependencies
	if x.checks == nil {
		return nil
	}
	all := x.checks.Of(p.Nodes, futago.FacilityID(node))
	p.work += int64(len(all))
	for _, decides := range []func(Check) bool{
		func(c Check) bool { return p.marksHostDown(&Alert{Name: c.Name, Node: node}) },
		func(c Check) bool { return c.Ping },
		func(c Check) bool { return c.Contacts },
	} {
		checks := slices.DeleteFunc(slices.Clone(all), func(c Check) bool { return !decides(c) })
		if len(checks) > 0 {
			return checks
		}
	}
	return nil
}

// unreachable returns the critical alerts of a node's reachability checks, oldest first.
// It returns nil unless all of those checks get no answer.
func (p *policy) unreachable(node string) (list []*Alert) {
	x := &p.dependencies
	if len(x.critical[node]) == 0 {
		return nil
	}
	for _, c := range p.reachabilityChecks(node) {
		check := Subject{Source: FromMonitor, Name: c.Name, Node: node}
		a := cmp.Or(x.open[check.Of(Failure)], x.open[check])
		if a == nil || !a.unanswered() {
			return nil
		}
		if a.Priority == Critical {
			list = append(list, a)
		}
	}
	slices.SortFunc(list, byID)
	return list
}

// maxUndecided is how long after one down monitor of a parent has failed the others may take to follow.
const maxUndecided = 3 * time.Minute

// undecidedUntil returns how long a dependency's parents may be about to count as down. It is zero
// unless one down monitor of each gets no answer.
func (p *policy) undecidedUntil(i int) time.Time {
	x := &p.dependencies
	until, known := x.undecided[i]
	if known || len(x.list[i].Alerts) > 0 {
		return until
	}
	last := p.lastFailure(x.list[i].Parents)
	if !last.IsZero() {
		until = last.Add(maxUndecided)
	}
	x.undecided[i] = until
	return until
}

// lastFailure returns when the last node of some places began to fail, or zero if one has not.
func (p *policy) lastFailure(places []futago.FacilityID) (last time.Time) {
	for _, place := range places {
		for _, node := range p.Nodes.Nodes(place) {
			began := p.firstFailure(string(node))
			if began.IsZero() {
				return began
			}
			if began.After(last) {
				last = began
			}
		}
	}
	return last
}

// firstFailure returns since when one of a node's down monitors is critical without an answer, or zero.
// Another check, such as that of one service, is too little evidence to delay an alert.
func (p *policy) firstFailure(node string) (first time.Time) {
	critical := p.dependencies.critical[node]
	if len(critical) == 0 {
		return first
	}
	for _, c := range p.reachabilityChecks(node) {
		check := Subject{Source: FromMonitor, Name: c.Name, Node: node}
		a := cmp.Or(critical[check.Of(Failure)], critical[check])
		failed := a != nil && a.unanswered() && p.marksHostDown(a)
		if failed && (first.IsZero() || a.ChangedAt.Before(first)) {
			first = a.ChangedAt
		}
	}
	return first
}

// noteAnswer processes a signal of the kind [Answer]. A parent that was critical while it answered
// is notified again when it stops answering, because its alert now stands for those behind it.
func (s *State) noteAnswer(a *Alert, now time.Time, sig Signal) {
	if a.Answered == sig.Answered {
		return
	}
	a.Answered = sig.Answered
	s.policy.nodeChanged(a.Node)
	s.touch(a)
	if a.unanswered() && a.Priority == Critical && !a.Flapping && s.policy.isParent(a.Node) {
		s.countFlap(a, now)
		sig.Kind, sig.Priority, sig.Exceeded, sig.Exact = Again, a.Priority, a.Exceeded, a.Exact
		sig.Degraded = a.Degraded
		s.signal(now, sig)
	}
}
