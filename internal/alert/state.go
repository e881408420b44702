package alert

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/peer"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/replica/record"
)

// Sequence orders the writes of alerts, and of the documents that are committed with their signals.
const Sequence = "alerts"

// counters number the alerts and messages.
type counters struct {
	Alerts   uint64 `json:"alerts"`
	Messages uint64 `json:"messages"`
	// Fallback is the time from which built-in alerts fall back on scoped routes.
	Fallback time.Time `json:"fallback,omitzero" since:"9"`
}

const classCounters record.Class[counters] = "alert counters"

// State is all live alerts and the outbox. Its methods collect changes, which [State.Flush]
// returns. If those are not committed, the state must be loaded again.
type State struct {
	// Version is the cluster version, which limits what may be stored.
	Version clusterversion.Version
	// ExpireFrom postpones expiry, so that a new leader's sources can report first.
	ExpireFrom time.Time
	// Senders returns the standing of one that posts alerts. It may be nil.
	Senders func(name string) peer.Standing
	// Alone says that this is one manager's own state. It has no heartbeats, and no alerts about channels.
	Alone bool

	config *Config // of the last Plan, like the next two
	traits map[string]Traits
	routed map[string]bool // the channels that routes name

	nonce      string
	counters   counters
	live       map[uint64]*Alert
	open       map[Subject]*Alert            // by [Alert.SignalledAs]
	critical   map[string]map[Subject]*Alert // by node
	conditions conditions
	// expected has until when the events of some conditions are harmless.
	expected   map[conditionKey]time.Time
	outbox     map[string]*queue // by channel
	usage      map[string]usage
	failures   map[Subject]failures
	recoveries map[Subject]recovery
	capacity   capacity

	// announced is the start of the last lost history that the channels have heard of.
	announced time.Time
	// unlisted has the message that has counted an alert for a channel, until the alert records that.
	unlisted map[summaryEntry]uint64
	// endedRules is what [State.TakeEndedRules] returns.
	endedRules []Subject

	policy    policy
	sweep     []uint64 // sorted alerts that the current sweep has yet to evaluate
	sweepWork int64    // since the last Sweep

	active map[uint64]bool // alerts that Plan must evaluate
	dirty  map[uint64]bool
	batch  record.Batch
	err    error
}

// Load reads the state. The nonce makes message IDs unique, also after a restore.
func Load(ctx context.Context, r record.Reader, nonce string) (*State, error) {
	batch, err := record.Begin(ctx, r, Sequence)
	if err != nil {
		return nil, err
	}
	s := &State{
		Version: clusterversion.Supported, nonce: nonce, batch: batch, live: map[uint64]*Alert{}, open: map[Subject]*Alert{}, critical: map[string]map[Subject]*Alert{},
		outbox: map[string]*queue{}, usage: map[string]usage{}, failures: map[Subject]failures{},
		active: map[uint64]bool{}, dirty: map[uint64]bool{}, recoveries: map[Subject]recovery{}, capacity: newCapacity(),
		conditions: conditions{},
	}
	s.counters, _, err = classCounters.Get(ctx, r, Sequence)
	used, errUsage := classUsage.Scan(ctx, r, record.Range{})
	recoveries, errRecoveries := classRecoveries.Scan(ctx, r, record.Range{})
	for _, r := range recoveries {
		s.recoveries[r.Subject] = r
	}
	errAlerts := eachDecoded(ctx, r, Live, func(a *Alert) {
		s.live[a.ID] = a
		s.conditions.add(a)
		if a.Open() {
			s.sweep = append(s.sweep, a.ID)
		} else {
			s.active[a.ID] = true // its end precedes the next alert of its subject
		}
		s.index(a)
		if i := slices.IndexFunc(a.History, func(e Entry) bool { return e.Delivery != 0 }); i >= 0 && len(a.Notified) > 0 && a.Notified[0].Delivery == 0 {
			a.toldAt = a.History[i].At
		}
		if a.Subject == failingChannel(a.Key) {
			s.queueOf(a.Key) // so that the channel's removal is noticed
		}
	})
	errOutbox := eachDecoded(ctx, r, Outbox, func(d *Delivery) {
		d.start = d.At
		if d.Error != "" {
			d.failures, d.overtaken = max(1, d.Attempts-len(d.Parts)), s.hasStuckMessages(d.Channel)
		}
		s.queueOf(d.Channel).add(d)
	})
	for _, u := range used {
		s.usage[u.Lane] = u
	}
	return s, errors.Join(err, errAlerts, errOutbox, errUsage, errRecoveries, s.loadFailures(ctx, r))
}

// Flush returns the changes since the last call, and whether there are any.
func (s *State) Flush() (b record.Batch, changed bool, err error) {
	for _, id := range slices.Sorted(maps.Keys(s.dirty)) {
		if a := s.live[id]; a != nil {
			put(s, Live, DocName(id), *a)
		}
	}
	clear(s.dirty)
	if len(s.batch.Writes)+len(s.batch.Events) == 0 {
		return b, false, s.err
	}
	put(s, classCounters, Sequence, s.counters)
	b, s.batch = s.batch, record.Batch{Sequence: Sequence, Step: s.batch.Step + 1}
	return b, true, s.err
}

// Fence makes the next Flush return a batch. Once that is committed, no earlier batch with
// an unknown outcome can be.
func (s *State) Fence() { put(s, classCounters, Sequence, s.counters) }

func put[T any](s *State, c record.Class[T], name string, v T) {
	s.err = errors.Join(s.err, c.Put(&s.batch, name, v))
}

// Accept processes an input.
func (s *State) Accept(now time.Time, in Input) {
	s.beginFallback(now)
	s.batch.Writes = append(s.batch.Writes, in.Writes...)
	s.batch.Events = append(s.batch.Events, in.Events...)
	for _, sig := range in.Signals {
		s.signal(now, sig)
	}
}

// say gives the alert a signal's message.
func (a *Alert) say(sig Signal) {
	a.Message, a.Fact, a.Session = clip(sig.Message, MaxText), fact.Bounded(sig.Fact), sig.Session
}

// label gives an alert a signal's labels. They change only if it was stored without any, or its rule was edited.
func (s *State) label(a *Alert, sig Signal) {
	s.affect(a, sig.Affects)
	s.labelScrape(a, sig.Target)
	if a.Annotations != nil && sig.Annotations != nil {
		a.Annotations = boundAnnotations(sig.Annotations, sig.Labels)
	}
	if sig.Labels == nil || maps.Equal(a.Labels, sig.Labels) {
		return
	}
	a.Labels = sig.Labels
	s.policy.forget(a)
	s.policy.fileCause(a)
}

// noteData records that an open problem has lost or regained its data, which its channels must hear.
func (s *State) noteData(a *Alert, now time.Time, lost bool) {
	if a.Priority == Unknown {
		return
	}
	a.DataChangedAt = now
	if lost {
		s.countFlap(a, now)
	}
}

// Quiet reports whether the subject is healthy, and its alert only stays open because it flaps.
func (a *Alert) Quiet() bool {
	return a.Flapping && a.Open() && a.Healthy
}

// inform records an Info signal as an alert that is never open.
func (s *State) inform(now time.Time, sig Signal) {
	if !s.admit(now, sig) {
		return
	}
	a := s.raise(now, sig.Subject)
	a.say(sig)
	a.onset = sig.Onset
	a.Origin = sig.Origin
	a.Priority, a.Detail, a.Unit, a.Event, a.ChangedAt = Info, sig.Detail, sig.Unit, sig.Event, now
	s.index(a)
	s.logSignal(a, now, string(Info), sig)
}

func (s *State) raise(now time.Time, subject Subject) *Alert {
	s.counters.Alerts++
	a := &Alert{ID: s.counters.Alerts, Subject: subject, Priority: OK, Since: now}
	s.live[a.ID] = a
	return a
}

// since returns the times after t of a sorted list.
func since(times []time.Time, t time.Time) []time.Time {
	for len(times) > 0 && !times[0].After(t) {
		times = times[1:]
	}
	return times
}

func (s *State) close(a *Alert, now time.Time, ending string, sig Signal) {
	as := OK
	if ending == Closed || ending == string(Removed) {
		as = Removed
	}
	s.notePeak(a, as)
	s.keepFailures(a, now)
	if ending == Resolved {
		s.noteRecovery(a, now)
	}
	if a.unanswered() {
		s.policy.nodeChanged(a.Node)
	}
	a.Exceeded, a.Clocks, a.Healthy, a.Ending, a.Easing = nil, nil, false, ending, nil
	a.Problem = new(a.measured())
	a.say(sig)
	a.Priority, a.NoData, a.ChangedAt, a.ExpiresAt = as, false, now, time.Time{}
	s.index(a)
	s.logSignal(a, now, string(as), sig)
}

// measured returns the problem that belongs to the alert's priority, which missing data may have replaced.
func (a *Alert) measured() Problem {
	p := a.current()
	if !a.NoData || a.Priority == Unknown {
		return p
	}
	for _, e := range slices.Backward(a.History) {
		if text, found := strings.CutPrefix(e.Text, string(a.Priority)+": "); found {
			p.Message, p.Fact = text, nil
			if e.Fact != nil {
				p.Fact = e.Fact.Cause
			}
			break
		}
	}
	return p
}

// index updates the look-up tables for a subject's newest alert.
func (s *State) index(a *Alert) {
	s.capacity.charge(a)
	if a.Priority == Info {
		return
	}
	s.open[a.SignalledAs()] = a
	if !a.Open() {
		delete(s.open, a.SignalledAs())
	}
	if (s.critical[a.Node][a.Subject] != nil) != (a.Priority == Critical) {
		s.policy.nodeChanged(a.Node)
	}
	s.policy.fileCause(a)
	s.tellPeers(a)
	if a.Priority == Critical {
		if s.critical[a.Node] == nil {
			s.critical[a.Node] = map[Subject]*Alert{}
		}
		s.critical[a.Node][a.Subject] = a
	} else {
		delete(s.critical[a.Node], a.Subject)
		if len(s.critical[a.Node]) == 0 {
			delete(s.critical, a.Node)
		}
	}
}

func (s *State) touch(a *Alert) {
	s.dirty[a.ID], s.active[a.ID] = true, true
	s.policy.noteExplainer(a)
	s.capacity.weigh(a)
}

// stateSeparator ends the state in a line of a signal. No state contains it.
const stateSeparator = ": "

// logSignal adds a signal's message to an alert's history, after the state that it has brought.
func (s *State) logSignal(a *Alert, now time.Time, state string, sig Signal) {
	var f *futago.Fact
	if sig.Fact != nil {
		f = alertfact.Line.New(fact.Sentence(state), sig.Fact)
	}
	s.logFact(a, now, state+stateSeparator+sig.Message, f).Priority = cmp.Or(sig.Priority, a.Priority)
}

// Said returns the fact of a line, or nil. A signal without a fact is stored only once, as the text after its state.
func (e *Entry) Said(source Source) *futago.Fact {
	if e.Fact != nil || e.Priority == "" {
		return e.Fact
	}
	state, message, _ := strings.Cut(e.Text, stateSeparator)
	return alertfact.Line.New(fact.Sentence(state), Said(source, message, nil))
}

// log adds a line to an alert's history, dropping the oldest but the first to make room.
func (s *State) log(a *Alert, now time.Time, text string) *Entry { return s.logFact(a, now, text, nil) }

func (s *State) logFact(a *Alert, now time.Time, text string, f *futago.Fact) *Entry {
	a.addLine(Entry{At: now, Text: text, Fact: f})
	s.touch(a)
	return &a.History[len(a.History)-1]
}

// addLine adds to the history, and drops the oldest lines after the first if it is full.
func (a *Alert) addLine(e Entry) {
	a.History = append(a.History, e)
	size := 0
	for i := len(a.History) - 1; i > 0; i-- {
		size += textSize(a.History[i].Text) + 80 + fact.Size(a.History[i].Fact)
		if size > maxHistory && i < len(a.History)-1 {
			a.History = slices.Delete(a.History, 1, i+1)
			break
		}
	}
}

// Sweep has the next Plan evaluate every alert, or continue with those for which the work of
// the last sweep did not suffice. Call it about once a second, and after a change of the configuration.
func (s *State) Sweep(now time.Time) {
	if s.sweepWork < maxSweepWork || len(s.sweep) == 0 {
		s.sweep = slices.Sorted(maps.Keys(s.live))
	}
	s.sweepWork = 0
	s.expireRecoveries(now)
	s.expireFailures(now)
	for lane, u := range s.usage {
		if len(since(u.Sent, now.Add(-maxWindow))) == 0 {
			delete(s.usage, lane)
			classUsage.Delete(&s.batch, lane)
			break
		}
	}
}

// Stats returns the numbers of open alerts and of queued messages.
func (s *State) Stats() (open, queued int) {
	for _, q := range s.outbox {
		queued += len(q.list)
	}
	return len(s.open), queued
}
