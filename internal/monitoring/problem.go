package monitoring

import (
	"maps"
	"slices"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
)

// problem is one open alert of an item, as it was signalled. An item has at most one for each [alert.Concern].
type problem struct {
	concern  alert.Concern
	last     Verdict // what the latest result that concerned it said
	priority alert.Priority
	message  string
	labels   map[string]string
	exceeded []string // metrics that keep the alert open until they recover
	changed  []string // those of them whose threshold has changed since they were judged
	noData   bool
	degraded bool // the check itself only warns
	resend   bool // the alert is no longer open
	exact    bool // see [alert.Alert.Exact]
}

// assessment is what a result says about one problem of an item.
type assessment struct {
	Verdict
	exceeded []string
	degraded bool // the check itself only warns
}

// problem returns an item's problem of one concern, which is healthy if it has none.
func (i *itemState) problem(c alert.Concern) problem {
	for _, x := range i.problems {
		if x.concern == c {
			return x
		}
	}
	return problem{concern: c, priority: alert.OK}
}

// setProblem replaces the problem of a concern, or drops it if it is over.
func (i *itemState) setProblem(x problem) {
	i.problems = slices.DeleteFunc(i.problems, func(old problem) bool { return old.concern == x.concern })
	if x.priority != alert.OK {
		i.problems = append(i.problems, x)
	}
	if len(i.problems) == 0 {
		i.problems = nil
	}
}

// thresholdProblem returns the problem that has the item's thresholds.
func (i *itemState) thresholdProblem() problem {
	x := i.problem(alert.Threshold)
	if x.priority == alert.OK {
		return i.problem("")
	}
	return x
}

func (i *itemState) alerts() bool { return len(i.problems) > 0 }

// reportsLoss reports whether resolving a problem of the item accepts it: its lack of data, or that it is gone or has changed.
func (i *itemState) reportsLoss(x problem) bool {
	return x.noData || i.lost && x.concern != alert.Threshold
}

// hasLoss reports whether the item has such a problem.
func (i *itemState) hasLoss() bool { return slices.ContainsFunc(i.problems, i.reportsLoss) }

// lossAccepted reports whether an operator has resolved its alert.
func (i *itemState) lossAccepted() bool {
	return slices.ContainsFunc(i.problems, func(x problem) bool { return i.reportsLoss(x) && x.resend })
}

// lostSaying returns the item as a failure that an operator can accept.
func (i Item) lostSaying(said *futago.Fact) Item {
	i.Outcome, i.lost = Failed, true
	return i.Saying(said)
}

// claim gives an item's only alert the concern that a result shows, if that alert has been undetermined: it only said that
// there was no data, or it was raised below cluster version 7. It returns the verdict that tells the alert, which must precede any other.
func (i *itemState) claim(p *Policy, f finding) []Verdict {
	if len(i.problems) != 1 || f.outcome.NoData {
		return nil
	}
	x := &i.problems[0]
	onlyNoData := x.noData && x.priority == alert.Unknown && p.Failure != alert.Unknown
	concern := x.concern
	switch {
	case concern == "" && !onlyNoData:
		concern = x.concernOfUndivided(f)
	case !onlyNoData:
	case f.outcome.Priority != alert.OK:
		concern = alert.Failure
	case f.limits.Priority != alert.OK || concern == "":
		concern = alert.Threshold
	}
	if concern == x.concern {
		return nil
	}
	x.concern, x.last.Concern = concern, concern
	if concern == alert.Failure {
		x.exceeded, x.exact = nil, false
	}
	if x.resend {
		return nil
	}
	return []Verdict{{Key: x.last.Key, Concern: concern, Claims: true}}
}

// divide says what a result means for an item's failure and for its thresholds. It omits a problem
// about which the result says nothing. An end precedes a beginning, so that the new alert does not open beside the old one.
func (i *itemState) divide(item Item, f finding) []assessment {
	failure := assessment{Verdict: f.outcome, degraded: item.Outcome == Degraded}
	limits := assessment{Verdict: f.limits, exceeded: f.exceeded}
	failure.Concern, limits.Concern = alert.Failure, alert.Threshold
	threshold := i.problem(alert.Threshold)
	if failure.NoData {
		if threshold.priority == alert.OK || i.problem(alert.Failure).priority != alert.OK {
			return []assessment{failure}
		}
		failure.Concern, failure.exceeded = alert.Threshold, threshold.exceeded
		return []assessment{failure}
	}
	if failure.Priority == alert.OK {
		return []assessment{failure, limits}
	}
	if failure.Message == "" || item.Outcome == Degraded {
		failure.Message, failure.Fact = f.whole.Message, f.whole.Fact
	}
	switch {
	case limits.Priority == alert.OK && threshold.measuredBy(item, failure.Priority):
		return []assessment{limits, failure}
	case limits.Priority.Rank() > max(failure.Priority.Rank(), threshold.priority.Rank()), threshold.measuredBy(item, failure.Priority):
		return []assessment{failure, limits}
	}
	return []assessment{failure}
}

// measuredBy reports whether the alert of a threshold follows the values of an unhealthy item. An error
// page that loads quickly is no recovery, so a failed check only updates an alert that is worse than the failure.
func (x problem) measuredBy(item Item, failure alert.Priority) bool {
	missing := func(metric string) bool { return !item.has(metric) }
	if x.priority == alert.OK || slices.ContainsFunc(x.exceeded, missing) {
		return false
	}
	return item.Outcome == Degraded || x.priority.Rank() > failure.Rank()
}

func (i *Item) has(metric string) bool {
	return slices.ContainsFunc(i.Values, func(v Value) bool { return v.Metric == metric })
}

// worsenedBy reports whether an assessment needs confirmation.
func (x problem) worsenedBy(a assessment) bool {
	return a.Priority.Rank() > x.priority.Rank() || a.NoData && !x.noData || x.failsWithoutRising(a)
}

// failsWithoutRising reports whether a check's own warning becomes a failure that has no higher priority.
// Only a signal that renews the alert then ends its acknowledgement and its own silence.
func (x problem) failsWithoutRising(a assessment) bool {
	fails := a.Priority != alert.OK && !a.NoData && !a.degraded
	return x.degraded && fails && a.Priority.Rank() <= x.priority.Rank()
}

// follow takes a confirmed assessment, and reports whether the alert must be told.
func (x *problem) follow(p *Policy, item Item, a assessment) (changed bool) {
	priority := a.Priority
	if a.NoData && x.priority != alert.OK && !x.resend {
		priority = x.priority // as in the alert, no data lowers nothing
	}
	measured := !a.NoData && !item.Estimated && p.SNMP != nil && p.SNMP.Table == "storage"
	exact := len(a.exceeded) > 0 && (measured || x.exact && !x.resend)
	changed = priority != x.priority || a.NoData != x.noData || x.resend || exact != x.exact || x.otherRecovery(p, item.Key, a.exceeded)
	x.priority, x.noData, x.exceeded, x.exact, x.resend = priority, a.NoData, a.exceeded, exact, false
	if !a.NoData {
		changed = changed || a.degraded != x.degraded
		x.changed, x.degraded = nil, a.degraded
	}
	return changed
}

// otherRecovery reports whether the alert now waits for other metrics to recover. A new
// leader must know that even if the priority has not changed.
func (x *problem) otherRecovery(p *Policy, key string, exceeded []string) bool {
	if slices.Equal(x.exceeded, exceeded) {
		return false
	}
	for metric, t := range p.ThresholdsOf(key) {
		if t.Recover != nil && slices.Contains(x.exceeded, metric) != slices.Contains(exceeded, metric) {
			return true
		}
	}
	return false
}

// awaitsRecovery reports whether a metric must return within its recovery limit.
func (x *problem) awaitsRecovery(metric string) bool {
	return slices.Contains(x.exceeded, metric) && !slices.Contains(x.changed, metric)
}

// signal returns the verdict that tells the alert of the problem's present state.
func (x *problem) signal() Verdict {
	v := x.last
	v.Exact = x.exact
	v.Degraded = x.degraded
	v.Exceeded = append([]string{}, x.exceeded...) // never nil
	x.message = v.Message
	if v.Labels != nil {
		x.labels = v.Labels
	}
	return v
}

// outdated reports whether the latest result has another message or other labels than the alert.
func (x *problem) outdated() bool {
	relabelled := x.last.Labels != nil && !maps.Equal(x.last.Labels, x.labels)
	return x.last.Message != x.message || relabelled
}

// ChangePolicy is called when a monitor is edited. The next result is judged afresh by each threshold that has changed.
// It returns the ends of the alerts that the new type of check cannot continue.
func (s *State) ChangePolicy(old, next *Policy) (ended []Verdict) {
	if old.Kind.oneProblem != next.Kind.oneProblem {
		return s.Retire()
	}
	for k := range s.items {
		key := s.items[k].last.Key
		for n := range s.items[k].problems {
			x := &s.items[k].problems[n]
			before, after := old.ThresholdsOf(key), next.ThresholdsOf(key)
			for _, metric := range x.exceeded {
				if !before[metric].equal(after[metric]) && x.awaitsRecovery(metric) {
					x.changed = append(x.changed, metric)
				}
			}
		}
	}
	return nil
}

// concernOfUndivided returns the problem that an alert from below cluster version 7 continues as.
// That is the one with its priority, so that the upgrade sends no message.
func (x *problem) concernOfUndivided(f finding) alert.Concern {
	ofThreshold := x.priority == f.limits.Priority || len(x.exceeded) > 0
	if ofThreshold && x.priority != f.outcome.Priority {
		return alert.Threshold
	}
	return alert.Failure
}
