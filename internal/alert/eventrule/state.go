package eventrule

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
)

const (
	maxTallies = 100_000
	// A stored time that is farAhead was written by a wrong clock.
	farAhead = time.Hour
	// maxSeparate bounds the notified matches of one subject in one flush.
	maxSeparate = 10
	// fullAt leaves capacity in an alert.Input for the hits of one more event.
	fullAt = alert.MaxSignals * 3 / 4
)

// State turns hits into signals. If what [State.Flush] returns is not committed, the state
// must be loaded again.
type State struct {
	// Skew is how far the managers' clocks may be apart.
	Skew time.Duration
	// Receipts reads the current arrivals of an event. It is nil if no event gets further copies.
	Receipts func(event uint64) (_ Arrivals, found bool)
	// Loaded has the last fault of each open alert with a condition, as [Load] has found it.
	Loaded []alert.Signal

	// Ignore, if set, is told of each sender whose recovery is refused.
	Ignore func(sender netip.Addr)

	// raisers has [alert.Alert.RaisedBy] of the open alerts.
	raisers map[alert.Subject]alert.Origin
	// ownHost has the open alerts with [alert.Alert.OwnHost].
	ownHost map[alert.Subject]bool
	// hosts has the relayed hosts with open alerts, by rule and node.
	hosts map[alert.Subject]map[string]bool

	tallies map[alert.Subject]*tally
	// open is by subject without its key, then by key.
	open   map[alert.Subject]map[string]alert.Priority
	raised int
	skips  map[string]skips // by the key of the alert

	courses  recent[alert.Subject, *course]
	contests map[alert.Subject]*contest
	// places has the groups of each source, and joined the groups on bare addresses by that of their node.
	places    recent[source, []alert.Subject]
	joined    map[alert.Subject][]alert.Subject
	namesakes namesakes
	// shutdowns is by node, host and port.
	shutdowns recent[alert.Subject, shutdown]
	// recalling says that hits change no alert and no tally; see [State.Recall].
	recalling bool
	refusals  map[futago.FacilityID]*refusal

	signals  []alert.Signal
	last     map[alert.Subject]int // position in signals
	separate map[alert.Subject]int // how many of the signals
	dirty    map[alert.Subject]bool
	urgent   bool
}

func newState() *State {
	return &State{
		tallies: map[alert.Subject]*tally{}, open: map[alert.Subject]map[string]alert.Priority{},
		last: map[alert.Subject]int{}, separate: map[alert.Subject]int{}, dirty: map[alert.Subject]bool{},
		raisers: map[alert.Subject]alert.Origin{},
		skips:   map[string]skips{}, ownHost: map[alert.Subject]bool{}, hosts: map[alert.Subject]map[string]bool{},
		contests: map[alert.Subject]*contest{}, joined: map[alert.Subject][]alert.Subject{}, refusals: map[futago.FacilityID]*refusal{},
	}
}

// Load reads the tallies and the rules' open alerts.
func Load(ctx context.Context, r record.Reader) (*State, error) {
	s := newState()
	tallies, errTallies := classTally.Scan(ctx, r, record.Range{})
	for _, t := range tallies {
		s.tallies[t.Subject] = &t
	}
	err := alert.EachOpen(ctx, r, alert.FromRule, nil, func(a *alert.Alert) {
		s.setPriority(a.Subject, a.Priority)
		s.noteOwnHost(a.Subject, a.OwnHost)
		s.raisers[a.Subject] = a.RaisedBy
		if a.Condition != "" && !a.Quiet() {
			s.Loaded = append(s.Loaded, alert.Signal{Subject: a.Subject, Priority: a.Priority, Condition: a.Condition, Onset: a.EventAt})
		}
		c := s.course(a.Subject)
		c.effective = mark{event: a.Event, priority: a.Priority, ownHost: a.OwnHost, sender: a.Origin, unread: true}
		c.effective.message = a.Message[:min(len(a.Message), maxRemembered)]
		c.newest = []mark{c.effective}
	})
	errRefusals := alert.EachOpen(ctx, r, alert.FromSystem, []string{trapsRefused}, func(a *alert.Alert) {
		s.setPriority(a.Subject, a.Priority)
		s.refusals[futago.FacilityID(a.Node)] = &refusal{refused: a.ExpiresAt.Add(-refusalLife)}
	})
	return s, errors.Join(err, errTallies, errRefusals)
}

// NoteEnded forgets the alerts that have ended without a signal, as by expiry or an operator.
func (s *State) NoteEnded(subjects []alert.Subject) {
	for _, subject := range subjects {
		_, isSignalled := s.last[subject] // that signal decides what is open next
		if !isSignalled {
			s.setPriority(subject, alert.OK)
			s.noteOwnHost(subject, false)
		}
		delete(s.namesakes, subject)
	}
}

// Pending reports whether there is anything to flush.
func (s *State) Pending() bool { return len(s.signals)+len(s.dirty) > 0 }

// Urgent reports whether a pending signal changes an alert's priority.
func (s *State) Urgent() bool { return s.urgent }

// Full reports whether the state must be flushed before the next event.
func (s *State) Full() bool { return max(len(s.signals), len(s.dirty)) >= fullAt }

// Bloated reports whether loading the state again would free much memory.
func (s *State) Bloated() bool { return s.raised > 4*alert.MaxLive }

// Flush returns the changes since the last call.
func (s *State) Flush() (in alert.Input, err error) {
	var b record.Batch
	for subject := range s.dirty {
		name := fmt.Sprintf("%s %q %q", subject.Name, subject.Node, subject.Key)
		if subject.Host != "" {
			name += fmt.Sprintf(" %q", subject.Host)
		}
		if t := s.tallies[subject]; t != nil {
			err = errors.Join(err, classTally.Put(&b, name, *t))
		} else {
			classTally.Delete(&b, name)
		}
	}
	in = alert.Input{Signals: s.signals, Writes: b.Writes}
	s.discard()
	return in, err
}

func (s *State) discard() {
	s.signals, s.urgent = nil, false
	clear(s.last)
	clear(s.separate)
	clear(s.dirty)
}

func (s *State) setPriority(subject alert.Subject, p alert.Priority) (changed bool) {
	if p.Closes() {
		delete(s.raisers, subject)
	}
	key := subject.Key
	subject.Key = ""
	old := cmp.Or(s.open[subject][key], alert.OK)
	switch {
	case old == p || old == alert.OK && p.Closes():
		return false
	case p.Closes():
		s.raised--
		delete(s.open[subject], key)
		if len(s.open[subject]) == 0 {
			delete(s.open, subject)
			s.fileHost(subject, false)
		}
		return true
	case s.open[subject] == nil:
		s.open[subject] = map[string]alert.Priority{}
		s.fileHost(subject, true)
	}
	s.open[subject][key] = p
	if old == alert.OK {
		s.raised++
	}
	return true
}

// emit queues a signal. One that changes nothing replaces the subject's previous one.
func (s *State) emit(sig alert.Signal) {
	if s.recalling {
		return
	}
	opens := !s.isOpen(sig.Subject)
	changed := sig.Priority != alert.Info && s.setPriority(sig.Subject, sig.Priority)
	s.noteRaiser(&sig, opens)
	if changed {
		s.noteOwnHost(sig.Subject, sig.OwnHost && !sig.Priority.Closes())
	}
	eachNotified := sig.Kind == alert.Again || sig.Priority == alert.Info
	switch i, queued := s.last[sig.Subject]; {
	case !changed && sig.Priority.Closes() && sig.Condition == "": // otherwise, it may end another rule's alert
	case !changed && queued && (!eachNotified || s.signals[i].Message == sig.Message || s.separate[sig.Subject] >= maxSeparate):
		if eachNotified && s.separate[sig.Subject] >= maxSeparate && s.signals[i].Message != sig.Message {
			s.separate[sig.Subject]++
			sig = sig.Saying(alertfact.EventsMerged.New(s.separate[sig.Subject]-maxSeparate+1, alert.Said(sig.Source, sig.Message, sig.Fact)))
		}
		sig.Kind = cmp.Or(sig.Kind, s.signals[i].Kind)
		s.signals[i] = sig
	default:
		s.separate[sig.Subject]++
		s.last[sig.Subject] = len(s.signals)
		s.signals, s.urgent = append(s.signals, sig), s.urgent || changed
	}
}

// edit returns a subject's tally for a change. Over the limit it is a temporary one.
func (s *State) edit(subject alert.Subject) *tally {
	if s.tallies[subject] == nil {
		t := &tally{Subject: subject}
		if len(s.tallies) >= maxTallies {
			s.emit(alert.Signal{
				Source: alert.FromSystem, Name: "too-many-rule-keys", Priority: alert.Warning, Expire: time.Hour,
				Message: fmt.Sprintf("rules track %d nodes and keys, so %s is not tracked", maxTallies, subject.Title()),
			})
			return t
		}
		s.tallies[subject] = t
	}
	s.dirty[subject] = true
	return s.tallies[subject]
}

func (s *State) forget(subject alert.Subject) {
	if s.tallies[subject] != nil {
		delete(s.tallies, subject)
		s.dirty[subject] = true
	}
}

// resolveAll resolves every key of the signal's rule and node.
func (s *State) resolveAll(sig alert.Signal) {
	for _, key := range slices.Sorted(maps.Keys(s.open[sig.Subject])) {
		sig.Key = key
		s.forget(sig.Subject)
		s.emit(sig)
	}
}

// apply gives a hit its effect on its own subject, and names it.
func (s *State) apply(h Hit) (effect string) {
	switch r := h.rule; {
	case s.recalling && r.Count != nil && h.Priority != alert.OK && !s.isOpen(h.Subject):
		return effectCounted
	case s.recalling:
	case r.mutes():
		return effectIgnored
	case r.Absent != 0:
		t := s.edit(h.Subject)
		if !h.at.After(t.Waiting) {
			return string(alert.OK)
		}
		t.Waiting, t.Overdue = h.at, false
	case h.Priority == alert.OK:
		s.forget(h.Subject)
	case r.Count != nil:
		if !s.edit(h.Subject).addHit(h) {
			return effectCounted
		}
		if r.Message == "" {
			h.Signal = h.Saying(alertfact.EventsCounted.New(r.Count.Events, r.Count.Within.D(), fact.Output(h.Message)))
		}
		if r.Clear == nil && r.Threshold == nil {
			h.Expire = cmp.Or(h.Expire, r.Count.Within.D())
		}
	}
	s.emit(h.Signal)
	return string(h.Priority)
}

// Sweep raises the alerts of absence rules and drops what no rule needs any more. Call it
// only when all events up to now are applied, and again if the state is full afterwards.
func (s *State) Sweep(set *Set, now time.Time) {
	obsolete := func(subject alert.Subject) alert.Signal {
		return alert.Signal{Subject: subject, Priority: alert.Removed}.Saying(fact.Sentence("the rule no longer applies"))
	}
	for subject := range s.open {
		if r := set.byName[subject.Name]; subject.Source == alert.FromRule && (r == nil || r.mutes() || r.Priority == alert.Info || set.left(r, subject.Node)) && !set.suspended[subject.Name] && !s.Full() {
			s.resolveAll(obsolete(subject))
		}
	}
	for subject, t := range s.tallies {
		if !t.needed(set.byName[subject.Name], now) && !set.suspended[subject.Name] && !s.Full() {
			s.forget(subject)
			if t.Overdue {
				s.emit(obsolete(subject))
			}
		}
	}
	s.awaitAll(set, now)
	s.sweepContests(set, now)
	s.sweepRefusals(now)
}

func (s *State) awaitAll(set *Set, now time.Time) {
	for _, r := range set.rules {
		if r.Absent == 0 {
			continue
		}
		hours := set.hoursOf(r, now)
		if r.On == "" {
			s.await(r, "", now, hours)
		}
		for node := range r.nodes {
			s.await(r, node, now, hours)
		}
	}
}

func (s *State) await(r *Compiled, node futago.FacilityID, now time.Time, hours openHours) {
	subject := alert.Subject{Source: alert.FromRule, Name: r.Name, Node: string(node)}
	switch t := s.tallies[subject]; {
	case s.Full():
	case t != nil && t.Waiting.Sub(now) > farAhead:
		s.edit(subject).Waiting = now
	case t != nil && t.Overdue:
	case !hours.open && hours.tooShort:
	case !hours.open: // the wait restarts when the calendar operates again
		s.forget(subject)
	case t == nil:
		s.edit(subject).Waiting = now
	case now.Sub(t.Waiting) > r.Absent.D() && hours.waited(t.Waiting, now) > r.Absent.D():
		s.edit(subject).Overdue = true
		overdue := alert.Signal{Subject: subject, Priority: r.priority(), Message: r.Message}
		if r.Message == "" {
			overdue = overdue.Saying(alertfact.NoEvent.New(t.Waiting.UTC().Format(time.RFC3339)))
		}
		s.emit(overdue)
	}
}
