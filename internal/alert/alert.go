// Package alert is the alert state machine: signals raise and resolve alerts, and routes
// turn alerts into messages in the outbox. It is pure. The leader feeds it signals and
// the time, and commits what it decides.
package alert

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/replica/record"
)

// Priority is how bad a state is.
type Priority string

// The priorities.
const (
	Critical Priority = "critical"
	Warning  Priority = "warning"
	Unknown  Priority = "unknown"
	OK       Priority = "ok"
	// Removed closes an alert without a recovery: what it was about is no longer monitored.
	Removed Priority = "removed"
	// Info reports something once, through the routes that list it. It opens no alert and has no recovery.
	Info Priority = "info"
)

// Closes reports whether the priority ends an alert.
func (p Priority) Closes() bool { return p == OK || p == Removed }

// MinVersion implements [clusterversion.Gated].
func (p Priority) MinVersion() clusterversion.Version {
	if p == Removed || p == Info {
		return clusterversion.V3
	}
	return clusterversion.V1
}

// Rank orders priorities from 0 for OK to 3 for Critical. Removed and Info, like an invalid one, have -1.
func (p Priority) Rank() int { return slices.Index([]Priority{OK, Unknown, Warning, Critical}, p) }

// Source is the kind of thing that raises an alert.
type Source string

// The sources.
const (
	FromMonitor Source = "monitor"
	FromRule    Source = "rule"
	FromSystem  Source = "system"
	// FromPrometheus alerts arrive through Alertmanager's API.
	FromPrometheus Source = "prometheus"
)

// MinVersion implements [clusterversion.Gated].
func (s Source) MinVersion() clusterversion.Version {
	if s == FromPrometheus {
		return clusterversion.V3
	}
	return clusterversion.V1
}

// Subject is what an alert is about. A subject has at most one open alert.
type Subject struct {
	Source Source `json:"source" enum:"monitor,rule,system,prometheus"`
	// Name is that of the monitor, rule or built-in alert.
	Name string `json:"name"`
	// Node is a node's ID, the name or address of an unregistered sender, or empty.
	Node string `json:"node"`
	// Key tells apart the items of one node, such as ports or file systems.
	Key string `json:"key"`
	// Work tells apart the alerts of one job unit.
	Work string `json:"work,omitzero" since:"4" doc:"The piece of work that has opened a job alert. While the alert is open, the API names the oldest that is still owed instead."`
	// Host tells apart the unregistered hosts whose syslog messages one node relays.
	Host string `json:"host,omitzero" since:"6" doc:"The host name in a syslog message, if it is not one of the node's."`
	// Concern tells apart the failure of a check from its thresholds.
	Concern Concern `json:"concern,omitzero" since:"7" enum:"failure,threshold" doc:"Which problem of a monitor's item it is. In a silence, the default is both."`
}

// Title names the subject for people.
func (s Subject) Title() string {
	title := s.Name
	s = s.shownWith(nil)
	if s.Key != "" {
		title += " [" + s.Key + "]"
	}
	if s.Node != "" {
		title += " on " + s.Node
	}
	return title
}

// Clipped returns the subject as it is stored: valid UTF-8 of bounded length.
func (s Subject) Clipped() Subject {
	s.Node, s.Key = clip(s.Node, maxKey), clip(s.Key, maxKey)
	s.Host = clip(s.Host, maxKey)
	return s
}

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
	// Expire resolves the alert after this long without another signal.
	Expire time.Duration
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
	// Target is the exporter that a scrape has checked, if any.
	Target *Target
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
)

// System returns the signal of a built-in alert.
func System(name, key string, p Priority, f *futago.Fact) Signal {
	return Signal{Subject: Subject{Source: FromSystem, Name: name, Key: key}, Priority: p}.Saying(f)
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

// Limits.
const (
	MaxSignals = 200    // in one Input
	MaxExtras  = 500    // Writes and Events in one Input; together at most 1 MiB
	MaxLive    = 50_000 // open alerts, and resolved ones with notifications still due
	MaxText    = 1024   // bytes of a message or comment
	MaxDetail  = 4096   // bytes

	maxEarlier = 10 // occurrences of one alert that wait for their notification
	maxKey     = 256
	maxHistory = 10 << 10 // bytes
)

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

// Alert is one incident, from the first problem of a subject to its recovery.
type Alert struct {
	// ID, Subject and Priority must precede Message; see decodeHead.
	ID uint64 `json:"id"`
	Subject
	Priority Priority     `json:"priority" enum:"critical,warning,unknown,ok,removed,info"`
	Message  string       `json:"message"`
	Fact     *futago.Fact `json:"fact,omitzero" since:"4" doc:"What the message says, for programs."`
	Session  string       `json:"session,omitzero" since:"4" doc:"The job session that the message is about."`
	// Labels are stored only if they are Prometheus's; see [Alert.AllLabels].
	Labels map[string]string `json:"labels,omitzero" since:"4" doc:"Prometheus's labels, or else alertname, node, severity and the node's variables."`
	// Annotations is nil unless the alert was raised with Labels at cluster version 5 or later.
	Annotations map[string]string `json:"annotations,omitzero" since:"5" doc:"Prometheus's annotations."`
	NoData      bool              `json:"no_data,omitempty"`
	Event       uint64            `json:"event,omitempty"`
	// EventAt shows that the node was up, whatever an older alert says.
	EventAt time.Time `json:"event_at,omitzero" since:"7" doc:"When a rule last matched an event for it."`
	// Exceeded is absent, rather than empty, if an older release wrote the alert last. Such a
	// leader drops the field when it rewrites the alert, so it is never out of date.
	Exceeded []string `json:"exceeded,omitzero" doc:"The metrics of a monitor that are beyond a threshold and have not recovered."`
	Exact    bool     `json:"exact,omitzero" since:"3" doc:"An exact value of a disk was beyond a threshold, so an estimate cannot end the alert."`
	// Count is the number of problem signals.
	Count   uint64       `json:"count"`
	Detail  string       `json:"detail,omitzero" since:"3" doc:"Longer text about the problem, such as a job's last lines."`
	Unit    string       `json:"unit,omitzero" since:"3" doc:"The job unit that the alert is about."`
	Repeats uint64       `json:"repeats,omitzero" since:"3" doc:"Further occurrences that are each notified, such as failed sessions."`
	Earlier []Occurrence `json:"earlier,omitzero" since:"3" doc:"The occurrences before the latest whose notifications may still be due."`
	Peak    *Peak        `json:"peak,omitzero" since:"3" doc:"A worse state that has passed, and whose notifications are still due."`

	Affects Affected `json:"affects,omitzero" since:"5" doc:"The nodes and outer units of a job alert, or the nodes of a pair's alert."`
	Renewed bool     `json:"renewed,omitzero" since:"5" doc:"The problem has spread since the alert was silenced, so its own silence no longer applies."`

	Answered bool    `json:"answered,omitzero" since:"6" doc:"Its check gets an answer, so the alert does not mean that its node is down."`
	OwnHost  bool    `json:"own_host,omitzero" since:"6" doc:"Its syslog message had one of the node's own names, so no relayed host can clear it."`
	Scrape   *Scrape `json:"scrape,omitzero" since:"6" doc:"Where the alert of a scrape comes from."`
	Beside   bool    `json:"beside,omitzero" since:"7" doc:"It opened beside the item's other problem, so it has the label concern and its own fingerprint."`
	Degraded bool    `json:"degraded,omitzero" since:"7" doc:"Its check reports a warning of its own, and has not failed."`
	Easing   *Easing `json:"easing,omitzero" since:"6" doc:"The lower priority that the subject of a flapping alert has now."`
	// Forwarded never changes, because labels are an alert's identity at an Alertmanager.
	Forwarded map[string]string `json:"forwarded,omitzero" since:"6" doc:"The variables and series labels that Alertmanager channels got with it."`
	// Protections is never stored; see [Protections].
	Protections []Protection `json:"protections,omitzero" doc:"The rules that delay its messages now. Only a request for one alert has them."`

	Since         time.Time `json:"since"`
	ChangedAt     time.Time `json:"changed_at"`
	DataChangedAt time.Time `json:"data_changed_at,omitzero" since:"4" doc:"When it last lost or regained its data without a change of priority."`
	// ExpiresAt is when the alert resolves unless another problem signal arrives.
	ExpiresAt time.Time `json:"expires_at,omitzero"`
	Sender    string    `json:"sender,omitzero" since:"5" doc:"Who has posted it. It does not expire while that sender is silent or refused."`
	// Problem is the last state before the recovery.
	Problem    *Problem `json:"problem,omitempty"`
	Worst      Priority `json:"worst,omitzero" since:"3" doc:"The worst priority that the alert has left for a better one while it was open."`
	Flapping   bool     `json:"flapping,omitempty"`
	Healthy    bool     `json:"healthy,omitzero" since:"3" doc:"The subject has recovered, and the alert stays open only because it flaps."`
	Ending     string   `json:"ending,omitzero" since:"3" enum:"resolved,expired,closed,removed" doc:"How the alert ended."`
	Partial    bool     `json:"partial,omitzero" since:"3" doc:"Of channel-failing: the channel still reaches some of its recipients."`
	Ack        *Ack     `json:"acknowledged,omitempty"`
	Registered bool     `json:"registered,omitzero" since:"3" doc:"Its node is a registered one, whose removal closes the alert."`
	// Note outlasts its line of the history.
	Note *Note `json:"note,omitzero" since:"4" doc:"The latest comment, whichever action carried it."`
	// Withheld says why no notification is sent now.
	Withheld     string   `json:"withheld,omitempty"`
	Hold         Hold     `json:"hold,omitzero" since:"3" enum:"silence,calendar,node-down,parent-down,parent-check,parent-recovery,cause-open,displaced,maintenance" doc:"What withholds the alert for now."`
	WithheldBy   string   `json:"withheld_by,omitzero" since:"4" doc:"The silence, the parent that is down, or the node in maintenance, if hold is one of those."`
	WithheldFrom []string `json:"withheld_from,omitzero" since:"4" doc:"The channels from which a dependency withholds it, because they know its cause."`
	// Blocked says that a dependency has found a cause; HoldUntil is the end of the wait after that.
	Blocked   bool      `json:"blocked,omitempty"`
	HoldUntil time.Time `json:"hold_until,omitzero"`
	Stale     bool      `json:"stale,omitzero" since:"3" doc:"Its monitor has had no result since the node's parents were down."`
	Delayed   string    `json:"delayed,omitzero" since:"3" doc:"Why a notification that is due waits, such as a route's limit."`
	Pending   []string  `json:"pending,omitzero" since:"3" doc:"The channels whose first message about the latest occurrence is not queued yet."`
	Clocks    []Clock   `json:"clocks,omitzero" since:"3" doc:"The time that counts for each route's escalation."`
	Relapse   uint64    `json:"relapse,omitzero" since:"4" doc:"The alert whose escalation it continues."`
	// Outcomes is never stored; see [List] and [Explain].
	Outcomes []Outcome `json:"outcomes,omitzero" doc:"What became of the latest message on each channel."`
	// Notified are the channels that were told of the problem and not yet of its end.
	Notified []Notified `json:"notified,omitempty"`
	// Closed are the channels that were told of the recovery.
	Closed  []string `json:"closed,omitempty"`
	History []Entry  `json:"history,omitempty"`

	onset    time.Time // see [Signal.Onset]; only the leader that got the signal knows it
	reposted bool      // its sender has posted it to this leader
	toldAt   time.Time // of its first message, if it was stored below version 3, without clocks
	// settlesAt ends its hold after the maintenance of its node.
	settlesAt time.Time
}

// Problem is what a resolved alert reported.
type Problem struct {
	Priority Priority     `json:"priority"`
	Message  string       `json:"message"`
	Fact     *futago.Fact `json:"fact,omitzero" since:"4"`
	Session  string       `json:"session,omitzero" since:"4"`
}

// Occurrence is what an alert reported before it occurred again.
type Occurrence struct {
	Problem
	Detail string `json:"detail,omitempty"`
	// Repeats is the alert's at that time.
	Repeats uint64 `json:"repeats"`
	// Held says that the alert was withheld when the next occurrence came.
	Held bool      `json:"held,omitempty"`
	At   time.Time `json:"at,omitzero"`
}

// Ack is an acknowledgement. It stops reminders and escalation until it expires or the
// alert gets worse.
type Ack struct {
	Owner   string    `json:"owner"`
	Comment string    `json:"comment,omitempty"`
	At      time.Time `json:"at,omitzero" since:"4"`
	ByLink  bool      `json:"by_link,omitzero" since:"4" doc:"It came from the link in a message."`
	Until   time.Time `json:"until,omitzero"`
}

// Note is what a person wrote about an alert.
type Note struct {
	By   string    `json:"by"`
	Text string    `json:"text"`
	At   time.Time `json:"at"`
}

// Notified is the last notification of an alert on one channel.
type Notified struct {
	Channel  string    `json:"channel"`
	Route    string    `json:"route"`
	Priority Priority  `json:"priority"`
	At       time.Time `json:"at"`
	NoData   bool      `json:"no_data,omitzero" since:"4"`
	Owner    string    `json:"owner,omitzero" since:"4" doc:"Who had acknowledged the alert by then."`
	Group    string    `json:"group,omitzero" since:"5" doc:"The key of its group, if the receiver keeps an incident for each."`
	// Repeats says which occurrence it was about.
	Repeats uint64 `json:"repeats,omitzero" since:"3"`
	// Delivery is the number of its message.
	Delivery uint64 `json:"delivery,omitzero" since:"3"`
	Lost     *Loss  `json:"lost,omitzero" since:"3"`
	// State outlasts the record of a message that ended as less than notified, but was not lost.
	State string `json:"state,omitzero" since:"3" enum:"did not run,partly notified"`
	// Resent says that its message replaces one that was lost.
	Resent bool `json:"resent,omitzero" since:"3"`
	// Outdated says that a rule's alert has another text now than the channel got.
	Outdated bool `json:"outdated,omitzero" since:"7"`
}

// Loss says that a message was abandoned. It is sent again when the channel has another
// revision, and once when the channel delivers again.
type Loss struct {
	Error    string `json:"error"`
	Revision string `json:"revision"`
}

// Entry is one line of an alert's history.
type Entry struct {
	At   time.Time `json:"at"`
	Text string    `json:"text"`
	// Fact is set if the line reports a message that has a fact.
	Fact *futago.Fact `json:"fact,omitzero" since:"4"`
	// Priority is set if the line reports a signal, and By if it reports an operator's action.
	Priority Priority `json:"priority,omitzero" since:"4" enum:"critical,warning,unknown,ok,removed,info"`
	By       string   `json:"by,omitzero" since:"4"`
	// Parent is the node that a line about a dependency names.
	Parent string `json:"parent,omitzero" since:"4"`
	// Delivery is the number of the message that was queued.
	Delivery uint64 `json:"delivery,omitempty"`
	// Request is the ID of the operator's request, so that a retry adds no line.
	Request string `json:"request,omitempty"`
}

// Open reports whether the alert is a problem that is neither resolved nor removed.
func (a *Alert) Open() bool { return !a.Priority.Closes() && a.Priority != Info }

// ending is the reason of the notification of a closed alert.
func (a *Alert) ending() string {
	switch {
	case a.Ending != "":
		return a.Ending
	case legacyEnding(a.Message) != "":
		return legacyEnding(a.Message)
	case a.Priority == Removed:
		return string(Removed)
	}
	return Resolved
}

// Status summarises how an alert that [List] or [Explain] returned is being handled.
func (a *Alert) Status() string {
	var parts []string
	delivery := a.deliveryStatus()
	switch {
	case a.Priority.Closes():
		parts = []string{a.ending() + " after " + a.ChangedAt.Sub(a.Since).Round(time.Second).String()}
	case a.Ack != nil:
		parts = []string{"acknowledged by " + a.Ack.Owner}
	case a.Withheld != "":
		parts = []string{"withheld: " + a.Withheld}
	}
	unsent := slices.ContainsFunc(a.Outcomes, func(o Outcome) bool { return o.State != StateNotified })
	switch {
	case delivery != "" && (parts == nil || unsent):
		parts = append(parts, delivery)
	case delivery != "" && a.Open() && a.Ack == nil:
		parts = append(parts, "notified earlier")
	case delivery == "" && a.Priority.Closes() && a.Withheld != "" && len(a.Notified)+len(a.Closed) == 0:
		parts = append(parts, "not notified")
	}
	if a.Delayed != "" {
		parts = append(parts, "delayed: "+a.Delayed)
	}
	status := cmp.Or(strings.Join(parts, ", "), StatePending)
	if !a.Open() {
		return status
	}
	if a.Flapping {
		status = "flapping, " + status
	}
	if a.NoData && a.Priority != Unknown { // what was notified is the earlier problem
		status += ", no data now"
	} else if a.NoData {
		status = "no data, " + status
	}
	return status
}

// LastProblem returns the current problem, or the last one of a resolved alert.
func (a *Alert) LastProblem() Problem {
	if a.Problem != nil {
		return *a.Problem
	}
	return a.current()
}

// current returns what the alert says now.
func (a *Alert) current() Problem { return Problem{a.Priority, a.Message, a.Fact, a.Session} }

// Message is one notification, and the default body of a webhook.
type Message struct {
	// ID is the same in every attempt, on either manager.
	ID      string    `json:"id"`
	Status  string    `json:"status" enum:"firing,resolved,removed,info"`
	Route   string    `json:"route"`
	Channel string    `json:"channel"`
	At      time.Time `json:"at"`
	// Digest says that a rate limit or a backlog has merged several notifications.
	Digest bool     `json:"digest,omitempty"`
	Alerts []Notice `json:"alerts"`
	// Done names the parts that earlier attempts finished, such as a mail's recipients.
	Done []string `json:"-"`
	// Only, if set, names the recipients of this attempt. The others await an earlier message.
	Only []string `json:"-"`
	// ValidUntil, if set, is a time before which a receiver that forgets gets its open alerts again.
	ValidUntil time.Time `json:"-"`
	// Groups is set for a channel with [Traits.Grouped].
	Groups Groups `json:"-"`
	// RenewsToken says that nothing is sent, and only the channel's refresh token is used.
	RenewsToken bool `json:"-"`
}

// The statuses of a message. It is Resolved if all its alerts are, "removed" if they are closed but not all resolved,
// and "info" if none is a problem or its end.
const (
	Firing   = "firing"
	Resolved = "resolved"
)

// The reasons of a notice whose alert ended without a recovery, besides "removed".
const (
	// Expired says that the time which its source allows for another occurrence has passed.
	Expired = "expired"
	// Closed says that an operator ended it.
	Closed = "closed"
)

// Acknowledged is the reason of a notice that only says who has taken an alert.
const Acknowledged = "acknowledged"

// Notice is an alert as a message reports it. The priority of a recovery is OK.
type Notice struct {
	ID uint64 `json:"id"`
	Subject
	Priority Priority `json:"priority"`
	// Previous is the priority that this channel was last told.
	Previous Priority     `json:"previous,omitempty"`
	Message  string       `json:"message"`
	Fact     *futago.Fact `json:"fact,omitzero" since:"4" doc:"What the message says, for programs."`
	Session  string       `json:"session,omitzero" since:"4" doc:"The job session that the message is about."`
	Since    time.Time    `json:"since"`
	Reason   string       `json:"reason" enum:"new,changed,again,reminder,escalation,acknowledged,resolved,expired,closed,removed,info"`
	NoData   bool         `json:"no_data,omitempty"`
	Flapping bool         `json:"flapping,omitempty"`
	Detail   string       `json:"detail,omitzero" since:"3"`
	Unit     string       `json:"unit,omitzero" since:"3"`
	// Labels are stored only if they are Prometheus's; see [Notice.AllLabels].
	Labels      map[string]string `json:"labels,omitzero" since:"4"`
	Annotations map[string]string `json:"annotations,omitzero" since:"5"`
	// MoreLabels are those of a scrape's series. For an Alertmanager, they are [Alert.Forwarded].
	MoreLabels map[string]string `json:"more_labels,omitzero" since:"6"`
	Beside     bool              `json:"beside,omitzero" since:"7" doc:"It opened beside the item's other problem, so it has the label concern and its own fingerprint."`
	// Reopens says that the receiver's incident may be acknowledged, although the alert no longer is.
	Reopens bool `json:"reopens,omitzero" since:"6"`
	// Group is that of [Notified].
	Group string `json:"group,omitzero" since:"5"`
	Owner string `json:"owner,omitzero" since:"4" doc:"Who has acknowledged it."`
	// ChangedAt is when the reported occurrence, change of priority or end took place; see [Notice.At].
	ChangedAt time.Time `json:"changed_at,omitzero" since:"3"`
	// EndedAt is set in a recovery or removal, and if the problem is already over.
	EndedAt time.Time `json:"ended_at,omitzero" since:"3"`
	// Onset is that of the [Signal]. It is not stored.
	Onset time.Time `json:"-"`
	// MayRepeat says that a lost part of the history may have started a job for the same change.
	MayRepeat bool `json:"-"`
	Context
}

// At is the time of what the notice reports. Since is that of the alert's first problem.
func (n Notice) At() time.Time {
	if n.ChangedAt.IsZero() {
		return n.Since
	}
	return n.ChangedAt
}

// BaseName is the name without the "@2" that numbers related rules.
func (n Notice) BaseName() string {
	if base, numbered := strings.CutSuffix(strings.TrimRight(n.Name, "0123456789"), "@"); numbered && n.Source == FromRule {
		return base
	}
	return n.Name
}

// SessionPointer precedes the session's ID at the end of a job alert's message.
const SessionPointer = "; see futago session show "

// saying replaces the notice's message.
func (n *Notice) saying(f *futago.Fact) { n.Message, n.Fact = fact.Text(f), fact.Bounded(f) }

// Label is the priority as people read it: an alert that expired, or was acknowledged or closed by hand, says so.
func (n Notice) Label() Priority {
	if n.Reason == Expired || n.Reason == Closed || n.Reason == Acknowledged {
		return Priority(n.Reason)
	}
	if n.Priority == OK && fact.Is(n.Fact, alertfact.FailedAgain) {
		return "failed again"
	}
	if n.Priority == OK && fact.Is(n.Fact, alertfact.PartlyOK) {
		return "partly ok"
	}
	return n.Priority
}

// The stored classes. Documents are named by [DocName].
const (
	// Live holds open alerts, and resolved ones with notifications still due.
	Live    record.Class[Alert] = "alert"
	Archive record.Class[Alert] = "resolved alert"
)

// DocName names a numbered document so that names sort like numbers.
func DocName(n uint64) string { return fmt.Sprintf("%016d", n) }

// clip returns valid UTF-8 that takes at most about limit bytes in JSON.
func clip(s string, limit int) string {
	s = strings.ToValidUTF8(s, "\uFFFD")
	for i, r := range s {
		limit -= jsonSize(r)
		if limit < 0 {
			return s[:i] + "…"
		}
	}
	return s
}

// clipStart is clip for text whose end matters most.
func clipStart(s string, limit int) string {
	s = strings.ToValidUTF8(s, "\uFFFD")
	for end := len(s); end > 0; {
		r, size := utf8.DecodeLastRuneInString(s[:end])
		limit -= jsonSize(r)
		if limit < 0 {
			return "…" + s[end:]
		}
		end -= size
	}
	return s
}

func jsonSize(r rune) int {
	switch {
	case strings.ContainsRune("\"\\\n\t", r):
		return 2
	case r < ' ' || strings.ContainsRune("<>&\u2028\u2029", r):
		return 6
	}
	return utf8.RuneLen(r)
}

func invalidf(format string, args ...any) *futago.Error {
	return futago.Errorf(futago.CodeInvalid, format, args...)
}
