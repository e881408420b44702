package work

import (
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
)

// Series is the retry of several pieces of a unit's work, one after another. The leader plans
// each retry when its turn comes, and stops at the first one that does not succeed.
type Series struct {
	// ID is that of the request.
	ID      string       `json:"id"`
	Unit    futago.JobID `json:"unit"`
	User    string       `json:"user"`
	Comment string       `json:"comment,omitempty"`
	Unknown bool         `json:"unknown,omitempty"`

	// Left are the pieces that have yet to succeed, and Total is their number at the start.
	Left  []string `json:"left,omitempty"`
	Total int      `json:"total"`
	// Session retries the first of Left. It is recorded before its start.
	Session string `json:"session,omitempty"`

	StartedAt time.Time `json:"started_at"`
	EndedAt   time.Time `json:"ended_at,omitzero"`
	// Stopped is why it has ended with work left.
	Stopped *futago.Fact `json:"stopped,omitzero"`
}

// StoredSeries has the latest series of each unit, by the unit's ID.
const StoredSeries record.Class[Series] = "work series"

// SeriesSequence orders the changes of [StoredSeries].
const SeriesSequence = "work series"

// IsActive reports whether the leader still works on it.
func (s Series) IsActive() bool { return s.ID != "" && s.EndedAt.IsZero() }

// Position is the number of the piece whose turn it is, from 1.
func (s Series) Position() int { return min(s.Total-len(s.Left)+1, s.Total) }
