package futago

import (
	"net/netip"
	"time"
)

// Milestone is the state after one entry of the log, as a member noted it down.
// Two histories with the same hash at an entry are the same up to there.
type Milestone struct {
	Entry uint64 `json:"entry"`
	Term  uint64 `json:"term"`
	// Hash is the running hash of everything applied up to Entry, in hexadecimal.
	Hash string `json:"hash"`
	// NextEvent is the id that the next event got.
	NextEvent uint64 `json:"next_event"`
	// At is the log's time: that of the newest proposal so far.
	At time.Time `json:"at"`
}

// Replay is how far the events of another history were brought into this one.
type Replay struct {
	// History identifies the data directory in which the other history lies;
	// Member is the manager that wrote it.
	History string   `json:"history"`
	Member  MemberID `json:"member"`
	// Through is the last event of the other history that was dealt with.
	Through uint64 `json:"through"`
	// New counts the events that were made, Known those that were here already
	// and got receipts.
	New   uint64 `json:"new"`
	Known uint64 `json:"known"`
	// First and Last are when the earliest and the latest of them arrived.
	First time.Time `json:"first,omitzero"`
	Last  time.Time `json:"last,omitzero"`
	// BeganAt and At are the times of the first and of the last step, asked for by By.
	BeganAt time.Time `json:"began_at,omitzero"`
	At      time.Time `json:"at,omitzero"`
	By      string    `json:"by,omitempty"`
	// Ended is whether everything was brought in.
	Ended bool `json:"ended"`
}

// Count adds events to New, Known, First and Last.
func (r *Replay) Count(events []ReplayedEvent) {
	span := func(first, last time.Time) {
		if r.First.IsZero() || first.Before(r.First) {
			r.First = first
		}
		if last.After(r.Last) {
			r.Last = last
		}
	}
	for i := range events {
		e := &events[i]
		if e.Into != 0 {
			r.Known++
		} else {
			r.New++
			span(e.At, e.At)
		}
		for _, c := range e.Copies {
			span(c.First, c.Last)
		}
	}
}

// ReplayBatch is one step of a replay. It takes effect once: After must be what
// [Replay.Through] is, 0 before the first step.
type ReplayBatch struct {
	History string   `json:"history"`
	Member  MemberID `json:"member"`
	// After and Through bound the events of the other history that the step deals
	// with, After exclusive. Those that are here already, with all receipts, are
	// left out of Events.
	After   uint64          `json:"after"`
	Through uint64          `json:"through"`
	Events  []ReplayedEvent `json:"events,omitempty"`
	// Summary ends the replay and is recorded as an event of Futago's own; "" in
	// all steps but the last.
	Summary string `json:"summary,omitempty"`
}

// Copies is a [Receipt] on its way into a history.
type Copies Receipt

// ReplayedEvent is an event of another history.
type ReplayedEvent struct {
	// Into is the event of this history that stands for the same occurrence: it
	// gets the copies, and the rest is left out. 0 makes a new event.
	Into     uint64     `json:"into,omitempty"`
	Copies   []Copies   `json:"copies,omitempty"`
	At       time.Time  `json:"at,omitzero"`
	Key      Key        `json:"key"`
	Kind     Kind       `json:"kind,omitempty"`
	Severity Severity   `json:"severity,omitempty"`
	Source   netip.Addr `json:"source,omitzero"`
	// Once says that it counts as one occurrence, however many copies there are.
	Once bool `json:"once,omitempty"`
	// Trap is the trap as the log codes it.
	Trap []byte `json:"trap,omitempty"`
}
