// Package controllerlink is what a controller and the manager process that it started
// say to each other, over a pair of sockets that the process inherits. Nobody
// else can take part, and either end sees the other's death at once.
package controllerlink

import (
	"time"

	"github.com/futago/futago/internal/futago"
)

// Instant is a moment on this host's monotonic clock, which all its processes
// share: nanoseconds since some moment before the start of the host. 0 is never.
type Instant int64

// Now returns the present moment.
func Now() Instant {
	t := monotonic()
	return Instant(t.Nano())
}

// Before returns the instant that was age ago at the instant i.
func (i Instant) Before(age time.Duration) Instant { return i - Instant(age) }

// After returns the instant d after i.
func (i Instant) After(d time.Duration) Instant { return i + Instant(d) }

// Sub returns the time from o to i.
func (i Instant) Sub(o Instant) time.Duration { return time.Duration(i - o) }

// SettingsFile, in the data directory, has the intake settings that the manager has
// applied last. Its controller receives traps also while there is no manager.
const SettingsFile = "intake-settings.json"

// Message has exactly one field set.
type Message struct {
	// From the manager.

	Pulse *Pulse `json:"pulse,omitempty"`
	// Settings: the intake settings in the data directory have this revision now.
	Settings *uint64 `json:"settings,omitempty"`
	// Switched: the leadership changed.
	Switched *Switched `json:"switched,omitempty"`
	Ask      *Ask      `json:"ask,omitempty"`
	Drill    *Drill    `json:"drill,omitempty"`

	// From the controller.

	// Beat is its sign of life, as often as a manager's pulse.
	Beat     bool      `json:"beat,omitempty"`
	Campaign *Campaign `json:"campaign,omitempty"`
	HandOver *HandOver `json:"hand_over,omitempty"`
	Taken    *Taken    `json:"taken,omitempty"`
	Report   *Report   `json:"report,omitempty"`
	Answer   *Answer   `json:"answer,omitempty"`
}

// Pulse is a manager's sign of life, many times in a heartbeat time-out, and what
// its controller must know of its leadership. Moments that are not known are 0.
type Pulse struct {
	Term   uint64          `json:"term"`
	Leader futago.MemberID `json:"leader,omitempty"`
	// Acting: this manager leads Term and is past its barrier.
	Acting bool `json:"acting,omitempty"`
	// Fit: this manager could lead now: it follows a leader and is nearly caught up.
	Fit bool `json:"fit,omitempty"`

	// Elected is when this manager won Term.
	Elected Instant `json:"elected,omitempty"`
	// Heard is when the last request of the other manager as a leader came in,
	// of whatever term; the start of the process when none has.
	Heard Instant `json:"heard,omitempty"`
	// ByPeer and ByThird are the starts of the youngest proofs that this manager
	// leads Term: a request that the other manager answered in Term, and a look at
	// the third vote, or being the only holder by its record, which is a proof
	// at any moment.
	ByPeer  Instant `json:"by_peer,omitempty"`
	ByThird Instant `json:"by_third,omitempty"`

	// Writing and Applying are when the write of the log, and the change of the
	// database, began that have not ended yet.
	Writing  Instant `json:"writing,omitempty"`
	Applying Instant `json:"applying,omitempty"`

	// Instance is the name by which the other manager knows this process.
	Instance uint64 `json:"instance,omitempty"`
}

// Next returns the time until the pulse after this one, given the usual interval. An idle standby
// has no lease to renew and no write to watch, so it sends half as many.
func (p *Pulse) Next(self futago.MemberID, interval time.Duration) time.Duration {
	standby := p.Leader != "" && p.Leader != self
	if standby && p.Writing == 0 && p.Applying == 0 {
		return 2 * interval
	}
	return interval
}

// Switched is a change of leadership that this host has learned of.
type Switched struct {
	At    Instant      `json:"at"`
	Cause futago.Cause `json:"cause"`
}

// Campaign says that the process of the other manager, Leader, is dead, which was in
// Term. If it led, this manager stands for election at once; it heeds that only while
// it follows that leader in that term, and Raft and the third vote decide the rest. If
// this manager leads, it need not wait for the other one any more.
type Campaign struct {
	Term   uint64          `json:"term"`
	Leader futago.MemberID `json:"leader"`
	Cause  futago.Cause    `json:"cause"`
	Detail string          `json:"detail,omitempty"`
	// Drill says that a drill ended the process.
	Drill bool `json:"drill,omitzero"`
	// Died is when, on this host's clock, as far as the controllers can tell.
	Died Instant `json:"died"`
	// Instance is that of the dead process's last pulse.
	Instance uint64 `json:"instance,omitempty"`
}

// HandOver asks the leading manager to give leadership to the other one.
type HandOver struct {
	Cause  futago.Cause `json:"cause"`
	Detail string       `json:"detail,omitempty"`
}

// Taken tells the manager that this host has the floating addresses since At, for
// its leadership of Term.
type Taken struct {
	Term uint64  `json:"term"`
	At   Instant `json:"at"`
}

// Drill asks the controller to strike this very manager process, which leads, for an
// admin of the cluster practises a failover. Planned ones need no controller.
type Drill struct {
	Kind futago.DrillKind `json:"kind"`
	By   string           `json:"by"`
}

// Report is an event of the controller's, for the history.
type Report struct {
	Topic    string          `json:"topic"`
	Severity futago.Severity `json:"severity"`
	Message  string          `json:"message"`
	At       time.Time       `json:"at"`
	Fact     *futago.Fact    `json:"fact,omitzero"`
}

// Ask is a question for the controller's status. ID comes back in the answer.
type Ask struct {
	ID uint64 `json:"id"`
	// Fresh makes the controller probe its network and name resolution before it answers.
	Fresh bool `json:"fresh,omitempty"`
	// NetworkOnly spares a fresh look the wait for name servers.
	NetworkOnly bool `json:"network_only,omitempty"`
}

// Answer is what the controller knows now.
type Answer struct {
	ID        uint64                  `json:"id"`
	Host      futago.HostStatus       `json:"host"`
	Spool     futago.SpoolStatus      `json:"spool"`
	Receivers []futago.ReceiverStatus `json:"receivers,omitempty"`
	Queues    []futago.QueueStatus    `json:"queues,omitempty"`
	// Settings is the revision of the intake settings that traps are read by.
	Settings uint64 `json:"settings"`
}
