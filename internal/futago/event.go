package futago

import (
	"net/netip"
	"time"
)

// Reason names why the judgement of a copy came out as it did. Numbers are
// stored and never reused.
type Reason uint8

// The reasons. See docs/reference/events.md for the rules that they belong to.
const (
	// ReasonFirst: no open event has this key; a new event was made.
	ReasonFirst Reason = 1
	// ReasonPaired: the other manager saw this occurrence already (exact mode).
	ReasonPaired Reason = 2
	// ReasonRepeat: a true repeat within the fold time; the count rose (exact mode).
	ReasonRepeat Reason = 3
	// ReasonWindow: a copy of an event forwarded within the window (window mode).
	ReasonWindow Reason = 4
	// ReasonInternal: one of Futago's own reports, never judged.
	ReasonInternal Reason = 5
	// ReasonReplayed: made from an event of another history. It happened long
	// ago, so nobody is to be notified of it.
	ReasonReplayed Reason = 6
)

var reasonNames = [...]string{"", "first", "paired", "repeat", "window", "internal", "replayed"}

// String returns the name used in the API and in metrics.
func (r Reason) String() string {
	if int(r) < len(reasonNames) {
		return reasonNames[r]
	}
	return "unknown"
}

// MarshalText implements [encoding.TextMarshaler].
func (r Reason) MarshalText() ([]byte, error) { return []byte(r.String()), nil }

// UnmarshalText implements [encoding.TextUnmarshaler].
func (r *Reason) UnmarshalText(b []byte) error {
	for i, n := range reasonNames {
		if i > 0 && n == string(b) {
			*r = Reason(i)
			return nil
		}
	}
	return Errorf(CodeInvalid, "unknown reason %q", b)
}

// Receipt is the proof that one manager received a trap.
type Receipt struct {
	Member MemberID `json:"member"`
	// Count is how many copies that manager received.
	Count uint64 `json:"count"`
	// First and Last are the times of arrival on that manager's clock.
	First time.Time `json:"first"`
	Last  time.Time `json:"last"`
}

// Event is one entry of the history: a trap that occurred Count times.
type Event struct {
	// ID numbers the events in the order of the log, from 1 without reuse.
	ID uint64 `json:"id"`
	// At is the arrival of the copy that made the event.
	At time.Time `json:"at"`
	// Count is the number of true occurrences: in exact mode the larger of
	// the managers' counts, in window mode 1.
	Count uint64 `json:"count"`
	// Copies is the number of copies received, over both managers.
	Copies   uint64    `json:"copies"`
	Reason   Reason    `json:"reason"` // of the last copy judged
	Key      Key       `json:"key"`
	Receipts []Receipt `json:"receipts"`
	// Facilities are the nodes that the trap is from, by the repository as it is when the
	// event is read.
	Facilities []FacilityID `json:"facilities,omitempty"`
	Trap       Trap         `json:"trap"`
	// Replayed is when the event, or a receipt of it, was brought in from another
	// history (futago replay); zero for all others.
	Replayed time.Time `json:"replayed,omitzero"`
}

// MaxPage is the largest page of events that a query may ask for.
const MaxPage = 1000

// EventQuery selects events. The zero value selects the newest.
type EventQuery struct {
	// From and To limit Event.At, From inclusive and To exclusive; zero is open.
	From, To time.Time
	Kinds    []Kind
	// MaxSeverity keeps events at least this severe (a smaller number is more
	// severe); nil keeps all.
	MaxSeverity *Severity
	// Source keeps events from addresses in the prefix; the zero prefix keeps all.
	Source netip.Prefix
	// Facilities keeps events from these nodes, and from the nodes of these scopes.
	Facilities []FacilityID
	// Host keeps events whose message names this host, compared without case.
	Host string
	// Text is a full-text search: words that must all occur, "quoted phrases", word* for a
	// beginning, *word for a part, -word to exclude, and OR between alternatives.
	Text string
	// Late selects, instead of the period's events, those that arrived after it and belong to it
	// by their sender's time. It needs To.
	Late bool
	// Before and After are cursors: event ids, both exclusive, 0 for none.
	Before, After uint64
	// Ascending gives the oldest first, for following; the default is the newest first.
	Ascending bool
	// Limit is the size of the page, 1 to MaxPage; 0 means 100.
	Limit int
	// Outline says that the caller needs only the ID, second and severity of each event.
	Outline bool
}

// EventPage is one page of events.
type EventPage struct {
	Events []Event `json:"events"`
	// Next is the cursor of the next page (Before, or After when ascending),
	// 0 when there is none.
	Next uint64 `json:"next,omitempty"`
	// Complete is false when the search ran out of time before the page was
	// full; Next continues from there.
	Complete bool `json:"complete"`
	// Reading says what the operators in the text of the search do.
	Reading []*Fact `json:"reading,omitempty"`
}

// ParsePrefix reads an address prefix, or a single address as one of full length.
func ParsePrefix(s string) (netip.Prefix, error) {
	if p, err := netip.ParsePrefix(s); err == nil {
		return p.Masked(), nil
	}
	a, err := netip.ParseAddr(s)
	if err != nil {
		return netip.Prefix{}, Errorf(CodeInvalid, "%q is not a valid address", s).WithAction("write it like 192.0.2.1 or 192.0.2.0/24")
	}
	a = a.Unmap()
	return netip.PrefixFrom(a, a.BitLen()), nil
}
