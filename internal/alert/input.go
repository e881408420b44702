package alert

import (
	"context"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
)

// Signal reports the current state of a subject. OK or Removed without an open alert does nothing.
type Signal struct {
	Subject
	Priority Priority
	Message  string
	// Fact is what Message says. Without one, only the message of a built-in alert is translated.
	Fact *futago.Fact
	Kind SignalKind
	// NoData says that the state cannot be determined. It raises an unknown alert, but
	// never lowers the priority of an open one.
	NoData bool
	// Event is the ID of the event that caused the signal, if any.
	Event uint64
	// Onset is the earliest time at which the reported change can have happened, or zero if that is unknown.
	Onset time.Time
	// FirstSeen is the time of the first check that showed a new problem, or zero.
	FirstSeen time.Time
	// Expire resolves the alert after this long without another signal.
	Expire time.Duration
	// AgainAfter makes an event a further occurrence if its alert has had none for this long. That ends an acknowledgement.
	AgainAfter time.Duration
	// Exceeded, Exact and Degraded are stored in the alert; see [Alert].
	Exceeded []string
	Exact    bool
	Degraded bool
	// Detail is longer text, such as a job's last lines. Its last MaxDetail bytes are kept.
	Detail string
	// Unit is the job unit that routes and silences select by.
	Unit string
	// Affects is what they select by besides. Its empty lists leave an open alert's as they are.
	Affects Affected
	// Renews says that the problem has spread or returned, which ends the alert's acknowledgement and its own silence.
	Renews bool
	// Sender is the caller that has posted the alert, if any.
	Sender string
	// Session is the ID of the job session that the signal reports, if any.
	Session string
	// Labels are those of an alert in the manner of Prometheus. Nil leaves an open alert's as they are.
	Labels map[string]string
	// Annotations accompany Labels. Nil leaves them as they are.
	Annotations map[string]string
	// Answered and OwnHost are stored in the alert; see [Alert].
	Answered, OwnHost bool
	// Origin and RaisedBy are stored in the alert; see [Alert].
	Origin, RaisedBy Origin
	// Target is the exporter that a scrape has checked, if any.
	Target *Target
	// Explainers are the alerts that would report the same fault.
	Explainers []Explainer
	// Condition is the fault of a device's part that the signal is about, if any.
	Condition PartCondition
	// Finding says that a check which an upgrade has added or changed has found this when it first ran.
	Finding bool
	// Ties are the conditions that have the same cause.
	Ties []Tie
	// FromHost says that the node's own agent has delivered the result, so the node is up.
	FromHost bool
	// JustEnabled says that the port of a lost link was shut down until now.
	JustEnabled bool
}

// SignalKind is what a signal does to an open alert.
type SignalKind uint8

// The kinds.
const (
	// Current is the subject's state, which is notified if its priority has changed.
	Current SignalKind = iota
	// Again is a further occurrence, which is notified although the priority is unchanged.
	Again
	// Refresh only replaces the message and the labels.
	Refresh
	// Confirm only says that the subject was checked after its alert began to await that; see [Alert.AwaitsCheck].
	Confirm
	// Answer only says whether the check gets an answer now; see [Alert.Answered].
	Answer
	// Claim only says that the item's alert, which has not known its [Concern], is that of the signal's.
	Claim
	// Polled only says that a poll has found the signal's [PartCondition] over. It ends the alerts of the events up to Onset.
	Polled
	// Excused only says that a poll has found a harmless cause of the condition's events. It ends their alerts, unsent if it can.
	Excused
	// Expected only says that the condition's events are harmless for the time in Expire, unless the UPS loses its input.
	Expected
	// Seen only says that a poll has found the condition too. Its fact completes the messages of the events.
	Seen
)

// reportsProblem reports whether the signal can open an alert.
func (s Signal) reportsProblem() bool {
	return !s.Priority.Closes() && s.Priority != Info && (s.Kind == Current || s.Kind == Again)
}

// System returns the signal of a built-in alert.
func System(name, key string, p Priority, f *futago.Fact) Signal {
	return Signal{Source: FromSystem, Name: name, Key: key, Priority: p}.Saying(f)
}

// Saying returns the signal with a fact, and its sentence as the message.
func (s Signal) Saying(f *futago.Fact) Signal {
	s.Message, s.Fact = fact.Text(f), f
	return s
}

// Said returns what a message says, for translation. A message without a fact that this program
// knows is Futago's own only in a built-in alert: others may be a plugin's or a device's.
func Said(source Source, message string, f *futago.Fact) *futago.Fact {
	switch {
	case fact.Known(f):
		return f
	case source == FromSystem:
		return fact.Sentence(message)
	default:
		return fact.Output(message)
	}
}

// Input is committed atomically with the alert changes that it causes.
type Input struct {
	Signals []Signal
	// Writes and Events are the source's own, such as its cursor.
	Writes []record.Doc
	Events []record.Event
}

// Sink is the leader's alert engine as monitors and rules see it.
type Sink interface {
	// Submit returns once the input is committed. After an error it may or may not have
	// been: the source must read its state again.
	Submit(ctx context.Context, in Input) error
}
