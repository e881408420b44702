package monitoring

import (
	"cmp"
	"slices"
	"sort"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/text/compiled"
)

// State is what the leader remembers about one monitor on one node. The zero value is healthy.
type State struct {
	// At is the time of the next result. Without it, no allowance applies.
	At time.Time

	items []itemState // sorted by key
	// hadUsage says that a device has reported its CPU or memory usage.
	hadUsage bool
	// remembered says that the state continues from a [Memory].
	remembered bool
	// measured says that the last result was up or down, and failures counts the consecutive ones that were down.
	measured bool
	failures int
	// alerted says that these failures have raised an alert. They may be too few, if a bad value began its confirmation.
	alerted bool
	// succeeded says that some result was up.
	succeeded bool
	// responded says that the target sent a response to the last check, if only an error.
	responded bool
	baseline  Baseline
	// retired is [Memory.Retired].
	retired map[string]int64
	// unreached says that the server has not answered since the last session with it.
	unreached bool
	// pauses are those of replicas, by key.
	pauses map[string]*pause
	// ports are the interfaces of a device, and vanished is how many of them the last result lacked.
	ports    []Port
	vanished int
	// batteryTest is the latest of a UPS.
	batteryTest batteryTest
	// toldStart is the start of a device that the recovery from an outage has reported.
	toldStart time.Time
	// host is from the last result that had it.
	host *HostFacts
}

type itemState struct {
	last      Verdict
	longName  string // see [Item.LongName]
	problems  []problem
	began     int64 // the Unix time of the first result of streak
	mounted   int64 // since when an undeclared file system has been there, likewise
	busySince int64 // since when a port has been beyond its threshold of usage, likewise
	streak    int   // consecutive results that were worse than signalled
	bad       uint8 // those of them that had data
	pending   bool  // the last result
	held      bool  // the last result only kept the alert open, and says why
	missed    bool  // the latest check failed before it reached this item
	used      bool  // it has been seen other than Down; a path, as a mount point
	idle      bool  // it is Down, and has never been used; or it stands for an empty table of a device
	writable  bool  // a file system has been seen so
	readOnly  bool  // a file system was so in the last result
	lost      bool  // resolving its failure accepts that
	absent    bool  // see [Item.Absent]
	listed    bool  // by the current result
	heldFor   int   // consecutive results that only kept the alert open
	gone      bool  // one of them knew that the problem had ended
	failed    bool  // the last result confirmed a new failure
}

func newItemState(key string) itemState {
	return itemState{last: Verdict{Key: key, Priority: alert.OK}}
}

// position returns where an item is or belongs. It compares in place, because items are large.
func (s *State) position(key string) (at int, found bool) {
	return sort.Find(len(s.items), func(i int) int { return cmp.Compare(key, s.items[i].last.Key) })
}

func (s *State) item(key string) *itemState {
	i, found := s.position(key)
	if !found {
		s.items = slices.Insert(s.items, i, newItemState(key))
	}
	return &s.items[i]
}

// addItems adds the new items of a result together, in time that is linear apart from sorting their keys.
func (s *State) addItems(r Result) {
	var keys []string
	for n := range r {
		if s.find(r[n].Key) == nil {
			keys = append(keys, r[n].Key)
		}
	}
	slices.Sort(keys)
	keys = slices.Compact(keys)
	old := len(s.items)
	s.items = slices.Grow(s.items, len(keys))[:old+len(keys)]
	for n, key := range slices.Backward(keys) {
		for ; old > 0 && s.items[old-1].last.Key > key; old-- {
			s.items[old+n] = s.items[old-1]
		}
		s.items[old+n] = newItemState(key)
	}
}

// find returns an item, or nil. Like that of item, the pointer is valid until an item is added.
func (s *State) find(key string) *itemState {
	i, found := s.position(key)
	if !found {
		return nil
	}
	return &s.items[i]
}

// Len returns the number of items.
func (s *State) Len() int { return len(s.items) }

// Adopt continues from an alert that an earlier leader raised. It reports false if the check cannot have such an alert.
func (s *State) Adopt(p *Policy, a *alert.Alert) bool {
	if a.Concern != "" && p.Kind.oneProblem {
		return false
	}
	x := problem{concern: a.Concern, priority: a.Priority, message: a.Message, noData: a.NoData, exceeded: a.Exceeded, exact: a.Exact, degraded: a.Degraded, labels: a.Labels}
	x.last = Verdict{Key: a.Key, Concern: a.Concern, Priority: a.Priority, NoData: a.NoData, Message: a.Message, Fact: alert.Said(a.Source, a.Message, a.Fact)}
	if a.Easing != nil { // it was signalled last
		x.priority = a.Easing.Priority
	}
	i := s.item(a.Key)
	i.setProblem(problem{priority: alert.OK}) // what [State.Remember] has assumed
	if !i.alerts() || a.Priority.Rank() > i.last.Priority.Rank() {
		i.last = x.last
	}
	i.setProblem(x)
	if !a.NoData && len(x.exceeded) == 0 && a.Priority == p.FailurePriority() && !i.lost && !p.Kind.PartOfHost {
		s.measured = true
		s.failures = max(p.Confirm, 1) // an earlier leader has confirmed it
	}
	if !s.remembered { // the alert is all that is known of the item
		i.used = i.used || !p.Kind.measuresPath
		i.writable = a.NoData
	}
	return true
}

// Used returns the keys of the items that have been seen other than Down. The empty key
// stands for a device's CPU or memory usage.
func (s *State) Used() (keys []string) {
	if s.hadUsage {
		keys = []string{""}
	}
	for i := range s.items {
		if item := &s.items[i]; item.used && item.last.Key != "" {
			keys = append(keys, item.last.Key)
		}
	}
	return keys
}

// SetUsed restores what Used returned.
func (s *State) SetUsed(keys []string) {
	for _, key := range keys {
		if key == "" {
			s.hadUsage = true
		} else {
			i := s.item(key)
			i.used, i.missed = true, true // until this leader has a result for it
		}
	}
}

// Reconcile has the next result signal each problem again that has no open alert.
func (s *State) Reconcile(open func(key string, c alert.Concern) bool) {
	for k := range s.items {
		i := &s.items[k]
		for n := range i.problems {
			i.problems[n].resend = !open(i.last.Key, i.problems[n].concern)
		}
	}
}

// Observe takes a result and returns the confirmed changes.
func (s *State) Observe(p *Policy, r Result) (changes []Verdict) {
	s.countFailure(p, r)
	renumbered := s.renumbered(r)
	r = p.orEmpty(s.recall(p, r))
	divides := !p.Kind.oneProblem
	s.addItems(r)
	for _, item := range r {
		i := s.item(item.Key)
		i.longName = cmp.Or(item.LongName, i.longName)
		s.host = cmp.Or(item.Host, s.host)
		if i.streak == 0 {
			i.began = s.At.Unix()
		}
		for _, v := range i.observe(p, item, divides, s.At) {
			if !s.At.IsZero() {
				v.Began = time.Unix(i.began, 0).UTC()
			}
			if v.Priority.Closes() && slices.Contains(renumbered, unnumbered(item.Key)) {
				v.replace(alert.Removed, "one of several items of this name no longer exists")
			}
			changes = append(changes, v)
		}
		if i.failed && s.failures > 0 {
			s.alerted = true
		}
	}
	return append(changes, s.dropUnlisted(p, r.complete())...)
}

// dropUnlisted forgets the items that no longer exist, and returns the ends of their alerts.
func (s *State) dropUnlisted(p *Policy, complete bool) (ends []Verdict) {
	partly := slices.ContainsFunc(s.items, func(i itemState) bool { return i.listed && (i.alerts() || i.streak > 0) })
	kept, brief := s.items[:0], compiled.Brief()
	for _, i := range s.items {
		if i.listed || !complete && p.keeps(brief, &i) {
			i.missed, i.listed = !i.listed, false
			kept = append(kept, i)
			continue
		}
		for _, x := range i.problems {
			end := Verdict{Key: i.last.Key, Concern: x.concern, Priority: alert.OK}
			wholeCheckFailed := end.Key == "" && len(x.exceeded) == 0
			switch {
			case wholeCheckFailed && partly:
				end.say(alertfact.PartlyOK.New())
			case wholeCheckFailed && !x.noData && p.asksTarget():
				end.say(alertfact.AnswersAgain.New())
			case wholeCheckFailed:
				end.Message = "the check has data again"
			default:
				recovery := p.Kind.missing.recovery
				hasRecovered := recovery != nil && p.keeps(brief, &i) && recovery(p, &end)
				if !hasRecovered {
					end.replace(alert.Removed, "the item no longer exists or is excluded")
				}
			}
			ends = append(ends, end)
		}
	}
	s.items = kept
	return ends
}

func (s *State) countFailure(p *Policy, r Result) {
	var up float64
	up, s.measured = p.Up(r)
	s.responded = len(r) == 1 && r[0].HasResponded(p)
	if up == 1 {
		s.failures, s.alerted = 0, false
		s.succeeded = true
	} else if s.measured {
		s.failures++
	}
}

// Up is [Policy.Up] of the last result, except that a failure counts only once it is confirmed. It is
// nil without data, and until the first success or confirmed failure.
func (s *State) Up(p *Policy) *bool {
	up := s.failures < max(p.Confirm, 1)
	if !s.measured || (up && !s.succeeded) {
		return nil
	}
	return &up
}

// LastUp is [Policy.Up] of the last result, confirmed or not.
func (s *State) LastUp() (up, known bool) { return s.failures == 0, s.measured }

// Answers is [State.Up], except that it agrees with the alert of a failure, and that a target
// which responds with an error answers too.
func (s *State) Answers(p *Policy) *bool {
	if s.responded {
		return new(true)
	}
	if s.measured && s.alerted {
		return new(false)
	}
	return s.Up(p)
}

// HasResponded reports whether a web server has sent a response.
func (i *Item) HasResponded(p *Policy) bool {
	hasStatus := p.HTTP != nil && slices.ContainsFunc(i.Values, func(v Value) bool { return v.Metric == "status" })
	return i.Responded || hasStatus
}

// unjudged returns one of the metrics that was not compared with a threshold, if any.
func (p *Policy) unjudged(item Item, metrics []string) string {
	for _, metric := range metrics {
		if p.thresholdsFor(&item)[metric].empty() || !item.has(metric) {
			return metric
		}
	}
	return ""
}

// Open returns the problems whose alerts are open, with their latest messages. It omits those that an operator has resolved.
func (s *State) Open() (list []Verdict) {
	for _, i := range s.items {
		for _, x := range i.problems {
			if !x.resend {
				list = append(list, Verdict{Key: i.last.Key, Concern: x.concern, Priority: x.priority, NoData: x.noData, Message: x.last.Message, Fact: x.last.Fact, Labels: x.labels})
			}
		}
	}
	return list
}

// Settled reports whether the last result had data for every item, and left no problem unconfirmed.
func (s *State) Settled() bool {
	return !slices.ContainsFunc(s.items, func(i itemState) bool { return i.streak > 0 || i.pending || i.missed || i.last.NoData })
}

// Forget drops an item, whose alert the caller ends.
func (s *State) Forget(key string) {
	s.items = slices.DeleteFunc(s.items, func(i itemState) bool { return i.last.Key == key })
}

// Retire forgets all items, and returns their problems without messages.
func (s *State) Retire() (ended []Verdict) {
	for _, i := range s.items {
		for _, x := range i.problems {
			ended = append(ended, Verdict{Key: i.last.Key, Concern: x.concern, Priority: alert.Removed})
		}
	}
	s.items = nil
	return ended
}

// Refresh returns the open problems whose messages or labels have changed since they were signalled.
func (s *State) Refresh() (changed []Verdict) {
	for k := range s.items {
		i := &s.items[k]
		for n := range i.problems {
			x := &i.problems[n]
			sameState := x.last.Priority != alert.OK && x.last.NoData == x.noData && !i.pending
			if (sameState || i.held) && x.outdated() {
				changed = append(changed, x.signal())
			}
		}
	}
	return changed
}

// observe takes an item of a result, and returns the confirmed changes of its problems.
func (i *itemState) observe(p *Policy, item Item, divides bool, at time.Time) (changes []Verdict) {
	f := p.judge(item, i)
	i.failed = false
	i.note(p, item, f.whole, at)
	f.whole.Returned = i.countHold(p, item)
	list := []assessment{{Verdict: f.whole, exceeded: f.exceeded}}
	if divides {
		changes = i.claim(p, f)
	}
	if divides && i.problem("").priority == alert.OK {
		list = i.divide(item, f)
	}
	for n := range i.problems {
		k := slices.IndexFunc(list, func(a assessment) bool { return a.Concern == i.problems[n].concern })
		if k >= 0 {
			i.problems[n].last = list[k].Verdict
		}
	}
	resolved := slices.ContainsFunc(i.problems, func(x problem) bool { return x.resend })
	i.pending = item.Outcome == Pending || item.Unmeasured && resolved // an alert that was resolved by hand is not held
	if i.pending {
		return changes
	}
	confirmed := i.confirm(p, list)
	for _, a := range list {
		before := i.problem(a.Concern)
		if before.worsenedBy(a) && !confirmed {
			continue
		}
		if before.worsenedBy(a) && item.Outcome == Failed && a.Concern != alert.Threshold {
			i.failed = true
		}
		hasSpread := item.spread && a.Priority != alert.OK && before.priority != alert.OK
		a.Returned = a.Returned || hasSpread || before.failsWithoutRising(a)
		x := before
		x.last = a.Verdict
		changed := x.follow(p, item, a)
		switch {
		case x.priority == alert.OK && changed:
			changes = append(changes, p.endOf(item, before, x.signal()))
		case changed || a.Returned:
			changes = append(changes, x.signal())
		}
		i.setProblem(x)
	}
	return changes
}

// note records what a result shows of an item, whatever its alerts are.
func (i *itemState) note(p *Policy, item Item, v Verdict, at time.Time) {
	inUse := item.Outcome != Down && item.Outcome != NoData
	if p.Kind.measuresPath {
		inUse = item.MountPoint != nil && *item.MountPoint
	} else if p.Kind.diskSource != "" {
		inUse = i.mustStay(item, at) && inUse
	}
	i.last, i.listed, i.used = v, true, i.used || inUse
	i.idle = item.Outcome == Down && !i.used || item.Empty && p.profiled()
	i.writable = i.writable || (!item.ReadOnly && item.Outcome == "")
	i.readOnly = item.ReadOnly
	i.idle = i.idle || item.Inapplicable
	i.lost, i.absent = item.lost, item.Absent
	if item.Transient {
		i.used, i.writable = false, false
	}
	i.held = item.Unmeasured && item.Outcome == Pending
}

// confirm counts a result, and reports whether enough consecutive ones were worse than signalled.
// Both problems count together, so that a check which is by turns slow and down is reported.
func (i *itemState) confirm(p *Policy, list []assessment) bool {
	hasData := !slices.ContainsFunc(list, func(a assessment) bool { return a.NoData })
	worse := slices.ContainsFunc(list, func(a assessment) bool { return i.problem(a.Concern).worsenedBy(a) })
	if worse {
		if hasData {
			i.bad++
		}
		i.streak++
		if i.streak < p.Confirm {
			return false
		}
	}
	if hasData { // missing data does not refute the bad results before it
		i.bad = 0
	}
	i.streak = int(i.bad)
	return true
}

// endOf explains why a problem is over. It is no recovery if the value was not judged.
func (p *Policy) endOf(item Item, before problem, v Verdict) Verdict {
	switch metric := p.unjudged(item, before.exceeded); {
	case item.Inapplicable:
		v.Priority = alert.Removed
		v.say(cmp.Or(item.Fact, alertfact.NothingToCheck.New()))
	case before.noData && item.Empty && p.profiled():
		v.replace(alert.Removed, "the device has no such values, as allow_empty permits")
	case metric != "":
		v.Priority = alert.Removed
		v.say(p.describeUnjudged(item.Key, metric))
	default:
		v.say(p.describeRecovery(item, before)...)
	}
	return v
}

// minAbsence is how long a held problem must have been missing after a gap for its return to be a new fault.
// A rate may be missing for less than that while it gathers two samples.
const minAbsence = 30 * time.Second

// countHold notes a result, and reports whether it shows a problem again that a hold has kept open in its absence.
func (i *itemState) countHold(p *Policy, item Item) (returned bool) {
	if item.Outcome == Pending {
		if i.held {
			i.heldFor++
			i.gone = i.gone || item.Gone
		}
		return false
	}
	longMissing := i.heldFor > 1 && time.Duration(i.heldFor)*p.Interval() >= minAbsence
	wasGone := i.gone || longMissing
	i.heldFor, i.gone = 0, false
	i.last.Returned = wasGone && i.alerts() && i.last.Priority != alert.OK && !i.last.NoData
	return i.last.Returned
}

// Verdicts returns the latest verdict of each item, confirmed or not.
func (s *State) Verdicts() []Verdict {
	list := make([]Verdict, len(s.items))
	for i := range s.items {
		list[i] = s.items[i].last
		if s.items[i].missed && list[i].Priority == alert.OK && !s.items[i].absent {
			list[i] = Verdict{Key: list[i].Key, Priority: alert.Unknown, NoData: true, Message: "the latest check did not reach it"}
		} else if s.items[i].missed {
			list[i].say(list[i].Said(), fact.Sentence("the latest check did not reach it"))
		} else if s.items[i].idle && list[i].Priority == alert.OK {
			list[i].Priority = alert.NotMonitored
		}
	}
	return slices.DeleteFunc(list, func(v Verdict) bool { return v.Key != "" && s.item(v.Key).absent })
}

// Absent reports whether the host lacks the subject of the check.
func (s *State) Absent() bool {
	return len(s.items) == 1 && s.items[0].last.Key == "" && s.items[0].absent
}

// Host returns what a system check has found, or nil.
func (s *State) Host() *HostFacts { return s.host }
