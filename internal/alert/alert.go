// Package alert is the alert state machine: signals raise and resolve alerts, and routes
// turn alerts into messages in the outbox. It is pure. The leader feeds it signals and
// the time, and commits what it decides.
package alert

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
)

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

// Alert is one incident, from the first problem of a subject to its recovery.
type Alert struct {
	// ID, Subject and Priority must precede Message; see decodeHead.
	ID uint64 `json:"id"`
	Subject
	Priority Priority     `json:"priority" enum:"critical,warning,unknown,ok,removed,info"`
	Message  string       `json:"message"`
	Fact     *futago.Fact `json:"fact,omitzero" doc:"What the message says, for programs."`
	Session  string       `json:"session,omitzero" doc:"The job session that the message is about."`
	// Labels are stored only if they are Prometheus's; see [Alert.AllLabels].
	Labels map[string]string `json:"labels,omitzero" doc:"Prometheus's labels, or else alertname, node, severity and the node's variables."`
	// Annotations is nil unless the alert was raised with Labels at cluster version 5 or later.
	Annotations map[string]string `json:"annotations,omitzero" doc:"Prometheus's annotations."`
	NoData      bool              `json:"no_data,omitempty"`
	Event       uint64            `json:"event,omitempty"`
	// EventAt shows that the node was up, whatever an older alert says.
	EventAt time.Time `json:"event_at,omitzero" doc:"When a rule last matched an event for it."`
	// Exceeded is stored also when it is empty, because releases up to 0.8.0 read a missing one from the message.
	Exceeded []string `json:"exceeded,omitzero" doc:"The metrics of a monitor that are beyond a threshold and have not recovered."`
	Exact    bool     `json:"exact,omitzero" doc:"An exact value of a disk was beyond a threshold, so an estimate cannot end the alert."`
	// Count is the number of problem signals.
	Count   uint64       `json:"count"`
	Detail  string       `json:"detail,omitzero" doc:"Longer text about the problem, such as a job's last lines."`
	Unit    string       `json:"unit,omitzero" doc:"The job unit that the alert is about."`
	Repeats uint64       `json:"repeats,omitzero" doc:"Further occurrences that are each notified, such as failed sessions."`
	Earlier []Occurrence `json:"earlier,omitzero" doc:"The occurrences before the latest whose notifications may still be due."`
	Peak    *Peak        `json:"peak,omitzero" doc:"A worse state that has passed, and whose notifications are still due."`

	Affects Affected `json:"affects,omitzero" doc:"The nodes and outer units of a job alert, or the nodes of a pair's alert."`
	Renewed bool     `json:"renewed,omitzero" doc:"The problem has spread since the alert was silenced, so its own silence no longer applies."`

	Answered bool    `json:"answered,omitzero" doc:"Its check gets an answer, so the alert does not mean that its node is down."`
	OwnHost  bool    `json:"own_host,omitzero" doc:"Its syslog message had one of the node's own names, so no relayed host can clear it."`
	Origin   Origin  `json:"origin,omitzero" since:"9" doc:"The sender of its latest event: accepted, or the address of one that is not."`
	RaisedBy Origin  `json:"raised_by,omitzero" since:"9" doc:"The same for the event that has opened it. An address here can also end it."`
	Scrape   *Scrape `json:"scrape,omitzero" doc:"Where the alert of a scrape comes from."`
	Beside   bool    `json:"beside,omitzero" doc:"It opened beside the item's other problem, so it has the label concern and its own fingerprint."`
	Degraded bool    `json:"degraded,omitzero" doc:"Its check reports a warning of its own, and has not failed."`
	Easing   *Easing `json:"easing,omitzero" doc:"The lower priority that the subject of a flapping alert has now."`
	// Forwarded never changes, because labels are an alert's identity at an Alertmanager.
	Forwarded  map[string]string `json:"forwarded,omitzero" doc:"The variables and series labels that Alertmanager channels got with it."`
	Explainers []Explainer       `json:"explainers,omitzero" doc:"The alerts that would report the same fault. It is withheld from the channels that get one of them."`
	Condition  PartCondition     `json:"condition,omitzero" doc:"The fault of a device's part that it is about. A node's alerts with the same condition are one problem."`
	Ties       []Tie             `json:"ties,omitzero" since:"9" doc:"The other ports that fail with its own. Their alerts are told as one."`
	ReportedBy uint64            `json:"reported_by,omitzero" doc:"The alert with the same condition that stands for this one."`
	// Protections is never stored; see [Protections].
	Protections []Protection `json:"protections,omitzero" doc:"The rules that delay its messages now. Only a request for one alert has them."`

	Since         time.Time `json:"since"`
	FirstSeen     time.Time `json:"first_seen,omitzero" doc:"The first check that showed the problem, if that was earlier."`
	ChangedAt     time.Time `json:"changed_at"`
	DataChangedAt time.Time `json:"data_changed_at,omitzero" doc:"When it last lost or regained its data without a change of priority."`
	FoundAt       time.Time `json:"found_at,omitzero" since:"9" doc:"When an upgrade brought it to light. Such alerts share one message, and do not escalate."`
	// ExpiresAt is when the alert resolves unless another problem signal arrives.
	ExpiresAt time.Time `json:"expires_at,omitzero"`
	Sender    string    `json:"sender,omitzero" doc:"Who has posted it. It does not expire while that sender is silent or refused."`
	// Problem is the last state before the recovery.
	Problem    *Problem `json:"problem,omitempty"`
	Worst      Priority `json:"worst,omitzero" doc:"The worst priority that the alert has left for a better one while it was open."`
	Flapping   bool     `json:"flapping,omitempty"`
	Healthy    bool     `json:"healthy,omitzero" doc:"The subject has recovered, and the alert stays open only because it flaps."`
	Ending     string   `json:"ending,omitzero" enum:"resolved,expired,closed,removed" doc:"How the alert ended."`
	Partial    bool     `json:"partial,omitzero" doc:"Of channel-failing: the channel still reaches some of its recipients."`
	Ack        *Ack     `json:"acknowledged,omitempty"`
	Registered bool     `json:"registered,omitzero" doc:"Its node is a registered one, whose removal closes the alert."`
	// Note outlasts its line of the history.
	Note *Note `json:"note,omitzero" doc:"The latest comment, whichever action carried it."`
	// Withheld says why no notification is sent now.
	Withheld     string   `json:"withheld,omitempty"`
	Hold         Hold     `json:"hold,omitzero" enum:"silence,calendar,node-down,parent-down,parent-check,parent-recovery,cause-open,displaced,maintenance,planned" doc:"What withholds the alert for now."`
	WithheldBy   string   `json:"withheld_by,omitzero" doc:"The silence, the parent that is down, or the node in maintenance, if hold is one of those."`
	WithheldFrom []string `json:"withheld_from,omitzero" doc:"The channels from which a dependency withholds it, because they know its cause."`
	// Blocked says that a dependency has found a cause; HoldUntil is the end of the wait after one has ended.
	Blocked   bool      `json:"blocked,omitempty"`
	Causes    int       `json:"causes,omitzero" doc:"How many causes its dependencies have found."`
	HoldUntil time.Time `json:"hold_until,omitzero"`
	Stale     bool      `json:"stale,omitzero" doc:"Its monitor has had no result since the node's parents were down."`
	Delayed   string    `json:"delayed,omitzero" doc:"Why a notification that is due waits, such as a route's limit."`
	Pending   []string  `json:"pending,omitzero" doc:"The channels whose first message about the latest occurrence is not queued yet."`
	Clocks    []Clock   `json:"clocks,omitzero" doc:"The time that counts for each route's escalation."`
	Relapse   uint64    `json:"relapse,omitzero" doc:"The alert whose escalation it continues."`
	// Outcomes is never stored; see [ArchiveIndex.List] and [Explain].
	Outcomes []Outcome `json:"outcomes,omitzero" doc:"What became of the latest message on each channel."`
	// Notified are the channels that were told of the problem and not yet of its end.
	Notified []Notified `json:"notified,omitempty"`
	// Closed are the channels that were told of the recovery.
	Closed  []string `json:"closed,omitempty"`
	History []Entry  `json:"history,omitempty"`

	onset    time.Time // see [Signal.Onset]; only the leader that got the signal knows it
	fromHost bool      // see [Signal.FromHost]
	reposted bool      // its sender has posted it to this leader
	toldAt   time.Time // of its first message, if it was stored below version 3, without clocks
	// settlesAt ends its hold after the maintenance of its node.
	settlesAt time.Time
}

// Problem is what a resolved alert reported.
type Problem struct {
	Priority Priority     `json:"priority"`
	Message  string       `json:"message"`
	Fact     *futago.Fact `json:"fact,omitzero"`
	Session  string       `json:"session,omitzero"`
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
	By      string    `json:"by,omitzero" doc:"Who acknowledged it for the owner, if that was another user. It is read from the history, and never stored."`
	Comment string    `json:"comment,omitempty"`
	At      time.Time `json:"at,omitzero"`
	ByLink  bool      `json:"by_link,omitzero" doc:"It came from the link in a message."`
	Until   time.Time `json:"until,omitzero"`
}

// Author is who has acknowledged.
func (a Ack) Author() string { return cmp.Or(a.By, a.Owner) }

// NameAcknowledger sets [Ack.By], if the history still has the line of the acknowledgement.
func (a *Alert) NameAcknowledger() {
	if a.Ack == nil || a.Ack.ByLink {
		return
	}
	i := slices.IndexFunc(a.History, func(e Entry) bool { return e.By != "" && e.At.Equal(a.Ack.At) })
	if i >= 0 && a.History[i].By != a.Ack.Owner {
		named := *a.Ack
		named.By = a.History[i].By
		a.Ack = &named
	}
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
	NoData   bool      `json:"no_data,omitzero"`
	Owner    string    `json:"owner,omitzero" doc:"Who had acknowledged the alert by then."`
	Group    string    `json:"group,omitzero" doc:"The key of its group, if the receiver keeps an incident for each."`
	// Repeats says which occurrence it was about.
	Repeats uint64 `json:"repeats,omitzero"`
	// Delivery is the number of its message.
	Delivery uint64 `json:"delivery,omitzero"`
	Lost     *Loss  `json:"lost,omitzero"`
	// State outlasts the record of a message that ended as less than notified, but was not lost.
	State string `json:"state,omitzero" enum:"did not run,partly notified"`
	// Resent was written by releases up to 0.8.0.
	Resent bool `json:"resent,omitzero"`
	// Outdated says that a rule's alert has another text now than the channel got.
	Outdated bool `json:"outdated,omitzero"`
}

// Loss says that the receiver refuses a message for its content. It is sent again when the channel has
// another revision, or passes a test.
type Loss struct {
	Error    string `json:"error"`
	Revision string `json:"revision"`
}

// Entry is one line of an alert's history.
type Entry struct {
	At   time.Time `json:"at"`
	Text string    `json:"text"`
	// Fact is set if the line reports a message that has a fact.
	Fact *futago.Fact `json:"fact,omitzero"`
	// Priority is set if the line reports a signal, and By if it reports an operator's action.
	Priority Priority `json:"priority,omitzero" enum:"critical,warning,unknown,ok,removed,info"`
	By       string   `json:"by,omitzero"`
	// Parent is the node that a line about a dependency names.
	Parent string `json:"parent,omitzero"`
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
	case a.Priority == Removed:
		return string(Removed)
	}
	return Resolved
}

// Status summarises how an alert that [ArchiveIndex.List] or [Explain] returned is being handled.
func (a *Alert) Status() string { return a.Handling().String() }

// LastProblem returns the current problem, or the last one of a resolved alert.
func (a *Alert) LastProblem() Problem {
	if a.Problem != nil {
		return *a.Problem
	}
	return a.current()
}

// current returns what the alert says now.
func (a *Alert) current() Problem { return Problem{a.Priority, a.Message, a.Fact, a.Session} }

// The stored classes. Documents are named by [DocName].
const (
	// Live holds open alerts, and resolved ones with notifications still due.
	Live    record.Class[Alert] = "alert"
	Archive record.Class[Alert] = "resolved alert"
)

// DocName names a numbered document so that names sort like numbers.
func DocName(n uint64) string { return fmt.Sprintf("%016d", n) }

func invalidf(format string, args ...any) *futago.Error {
	return futago.Errorf(futago.CodeInvalid, format, args...)
}
