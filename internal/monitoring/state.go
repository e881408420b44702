package monitoring

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/text/compiled"
)

// State is what the leader remembers about one monitor on one node. The zero value is healthy.
type State struct {
	items []itemState // sorted by key
	// hadUsage says that a device has reported its CPU or memory usage.
	hadUsage bool
	// remembered says that the state continues from a [Memory].
	remembered bool
	// measured says that the last result was up or down, and failures counts the consecutive ones that were down.
	measured bool
	failures int
	// succeeded says that some result was up.
	succeeded bool
	// responded says that the target sent a response to the last check, if only an error.
	responded bool
}

type itemState struct {
	last     Verdict
	longName string            // see [Item.LongName]
	priority alert.Priority    // as signalled
	message  string            // as signalled
	labels   map[string]string // as signalled
	exceeded []string          // metrics that keep the alert open until they recover
	streak   int               // consecutive results that were worse than signalled
	bad      uint8             // those of them that had data
	noData   bool              // as signalled
	resend   bool
	pending  bool // the last result
	held     bool // the last result only kept the alert open, and says why
	missed   bool // the latest check failed before it reached this item
	used     bool // it has been seen other than Down; a path, as a mount point
	idle     bool // it is Down, and has never been used; or it stands for an empty table of a device
	writable bool // a file system has been seen so
	readOnly bool // a file system was so in the last result
	exact    bool // see [alert.Alert.Exact]
	listed   bool // by the current result
	heldFor  int  // consecutive results that only kept the alert open
	gone     bool // one of them knew that the problem had ended
}

func (s *State) item(key string) *itemState {
	i, found := slices.BinarySearchFunc(s.items, key, func(i itemState, key string) int { return cmp.Compare(i.last.Key, key) })
	if !found {
		s.items = slices.Insert(s.items, i, itemState{last: Verdict{Key: key, Priority: alert.OK}, priority: alert.OK})
	}
	return &s.items[i]
}

// Len returns the number of items.
func (s *State) Len() int { return len(s.items) }

// Adopt continues from an alert that an earlier leader raised.
func (s *State) Adopt(p *Policy, a *alert.Alert) {
	i := s.item(a.Key)
	i.last = Verdict{Key: a.Key, Priority: a.Priority, NoData: a.NoData, Message: a.Message, Fact: adoptedFact(a)}
	i.priority, i.message, i.noData = a.Priority, a.Message, a.NoData
	if a.Easing != nil { // it was signalled last
		i.priority = a.Easing.Priority
	}
	i.exceeded = a.Exceeded
	if a.Exceeded == nil {
		i.exceeded = exceededInMessage(p, a)
	}
	i.exact, i.labels = a.Exact, a.Labels
	i.resend = false
	if !a.NoData && len(i.exceeded) == 0 && a.Priority == cmp.Or(p.Failure, alert.Critical) {
		s.measured = true
		s.failures = max(p.Confirm, 1) // an earlier leader has confirmed it
	}
	if !s.remembered { // the alert is all that is known of the item
		i.used = i.used || !p.measuresPath()
		i.writable = a.NoData
	}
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
func (s *State) Reconcile(open func(key string) bool) {
	for i := range s.items {
		item := &s.items[i]
		item.resend = item.priority != alert.OK && !open(item.last.Key)
	}
}

// Observe takes a result and returns the confirmed changes.
func (s *State) Observe(p *Policy, r Result) (changes []Verdict) {
	s.countFailure(p, r)
	renumbered := s.renumbered(r)
	r = s.withUnmounted(p, s.withVanishedParts(p, s.withVanishedUsage(p, r)))
	r = p.orEmpty(s.withRemounted(r))
	complete := r.complete()
	for _, item := range r {
		i := s.item(item.Key)
		i.longName = cmp.Or(item.LongName, i.longName)
		if exceeded, noData := i.exceeded, i.noData; i.observe(p, item) {
			v := i.last
			v.Exact = i.exact
			if v.Labels != nil {
				i.labels = v.Labels
			}
			v.Exceeded, i.message = append([]string{}, i.exceeded...), v.Message // never nil
			switch metric := p.unjudged(item, exceeded); {
			case v.Priority != alert.OK:
			case slices.Contains(renumbered, unnumbered(item.Key)):
				v.replace(alert.Removed, "one of several items of this name no longer exists")
			case noData && item.Empty && p.profiled():
				v.replace(alert.Removed, "the device has no such values, as allow_empty permits")
			case metric != "":
				v.replace(alert.Removed, metric+" is no longer measured, or has no threshold")
			}
			changes = append(changes, v)
		}
	}
	recovery := Verdict{Priority: alert.OK, Message: "the check has data again"}
	if slices.ContainsFunc(s.items, func(i itemState) bool { return i.listed && (i.priority != alert.OK || i.streak > 0) }) {
		recovery.say(alertfact.PartlyOK.New())
	}
	kept, brief := s.items[:0], compiled.Brief()
	for _, i := range s.items {
		switch key := i.last.Key; {
		case i.listed || !complete && p.keeps(brief, &i):
			i.missed, i.listed = !i.listed, false
			kept = append(kept, i)
		case i.priority == alert.OK:
		case key == "" && len(i.exceeded) == 0: // the whole check had failed, and works again
			changes = append(changes, recovery)
		case key != "" && p.lists(&i):
			changes = append(changes, Verdict{Key: key, Priority: alert.OK, Message: "the query no longer matches"})
		default:
			changes = append(changes, Verdict{Key: key, Priority: alert.Removed, Message: "the item no longer exists or is excluded"})
		}
	}
	s.items = kept
	return changes
}

func (s *State) countFailure(p *Policy, r Result) {
	var up float64
	up, s.measured = p.Up(r)
	s.responded = len(r) == 1 && r[0].responded(p)
	if up == 1 {
		s.failures = 0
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

// Answers is [State.Up], except that a target which responds with an error answers too.
func (s *State) Answers(p *Policy) *bool {
	if s.responded {
		return new(true)
	}
	return s.Up(p)
}

// responded reports whether a web server has sent a response.
func (i *Item) responded(p *Policy) bool {
	hasStatus := p.HTTP != nil && slices.ContainsFunc(i.Values, func(v Value) bool { return v.Metric == "status" })
	return i.Responded || hasStatus
}

// unjudged returns one of the metrics that was not compared with a threshold, if any.
func (p *Policy) unjudged(item Item, metrics []string) string {
	for _, metric := range metrics {
		if p.ThresholdsOf(item.Key)[metric].empty() || !slices.ContainsFunc(item.Values, func(v Value) bool { return v.Metric == metric }) {
			return metric
		}
	}
	return ""
}

// lists reports whether the check returns an item only while it is a problem, so that its
// absence is the recovery.
func (p *Policy) lists(i *itemState) bool {
	return p.PromQL != nil && len(p.ThresholdsOf(i.last.Key)) == 0 && p.keeps(compiled.Brief(), i)
}

// Open returns the items whose alerts are open, with their latest messages. It omits those that an operator has resolved.
func (s *State) Open() (list []Verdict) {
	for _, i := range s.items {
		if i.priority != alert.OK && !i.resend {
			list = append(list, Verdict{Key: i.last.Key, Priority: i.priority, NoData: i.noData, Message: i.last.Message, Fact: i.last.Fact, Labels: i.labels})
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

// Retire forgets all items, and returns the keys of those that had a problem.
func (s *State) Retire() (keys []string) {
	for i := range s.items {
		if s.items[i].priority != alert.OK {
			keys = append(keys, s.items[i].last.Key)
		}
	}
	s.items = nil
	return keys
}

// Refresh returns the open problems whose messages or labels have changed since they were signalled.
func (s *State) Refresh() (changed []Verdict) {
	for k := range s.items {
		i := &s.items[k]
		relabelled := i.last.Labels != nil && !maps.Equal(i.last.Labels, i.labels)
		unchanged := i.last.Priority != alert.OK && i.last.NoData == i.noData && !i.pending
		if i.priority != alert.OK && (unchanged || i.held) && (i.last.Message != i.message || relabelled) {
			i.message, changed = i.last.Message, append(changed, i.last)
			if relabelled {
				i.labels = i.last.Labels
			}
		}
	}
	return changed
}

func (i *itemState) observe(p *Policy, item Item) (changed bool) {
	v, exceeded := p.judge(item, i)
	if item.Estimated && i.exact && !i.resend && p.unjudged(item, i.exceeded) == "" && v.Priority.Rank() < i.priority.Rank() {
		v.Priority, v.NoData, exceeded = alert.Unknown, true, i.exceeded
		v.say(fact.Sentence("the exact value is no longer reported, so check df and resolve the alert if it is over"), v.Said())
	}
	inUse := item.Outcome != Down && item.Outcome != NoData
	if p.measuresPath() {
		inUse = item.MountPoint != nil && *item.MountPoint
	}
	i.last, i.listed, i.used = v, true, i.used || inUse
	i.idle = item.Outcome == Down && !i.used || item.Empty && p.profiled()
	i.writable = i.writable || (!item.ReadOnly && item.Outcome == "")
	i.readOnly = item.ReadOnly
	i.held = item.Unmeasured && item.Outcome == Pending
	returned := i.countHold(p, item)
	i.pending = item.Outcome == Pending || (item.Unmeasured && i.resend) // an alert that was resolved by hand is not held
	if i.pending {
		return false
	}
	if v.Priority.Rank() > i.priority.Rank() || v.NoData && !i.noData {
		if !v.NoData {
			i.bad++
		}
		i.streak++
		if i.streak < p.Confirm {
			return false
		}
	}
	if v.NoData && i.priority != alert.OK && !i.resend {
		v.Priority = i.priority // as in the alert, no data lowers nothing
	}
	measured := !v.NoData && !item.Estimated && p.SNMP != nil && p.SNMP.Table == "storage"
	exact := len(exceeded) > 0 && (measured || i.exact && !i.resend)
	changed = v.Priority != i.priority || v.NoData != i.noData || i.resend || i.otherRecovery(p, exceeded) || exact != i.exact || returned
	i.exact = exact
	if !v.NoData { // missing data does not refute the bad results before it
		i.bad = 0
	}
	i.priority, i.noData, i.exceeded, i.streak, i.resend = v.Priority, v.NoData, exceeded, int(i.bad), false
	return changed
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
	i.last.Returned = wasGone && i.priority != alert.OK && i.last.Priority != alert.OK && !i.last.NoData
	return i.last.Returned
}

// otherRecovery reports whether the alert now waits for other metrics to recover. A new
// leader must know that even if the priority has not changed.
func (i *itemState) otherRecovery(p *Policy, exceeded []string) bool {
	if slices.Equal(i.exceeded, exceeded) {
		return false
	}
	for metric, t := range p.ThresholdsOf(i.last.Key) {
		if t.Recover != nil && slices.Contains(i.exceeded, metric) != slices.Contains(exceeded, metric) {
			return true
		}
	}
	return false
}

// Verdicts returns the latest verdict of each item, confirmed or not.
func (s *State) Verdicts() []Verdict {
	list := make([]Verdict, len(s.items))
	for i := range s.items {
		list[i] = s.items[i].last
		if s.items[i].missed && list[i].Priority == alert.OK {
			list[i] = Verdict{Key: list[i].Key, Priority: alert.Unknown, NoData: true, Message: "the latest check did not reach it"}
		} else if s.items[i].missed {
			list[i].say(list[i].Said(), fact.Sentence("the latest check did not reach it"))
		} else if s.items[i].idle && list[i].Priority == alert.OK {
			list[i].Priority = alert.NotMonitored
		}
	}
	return list
}
