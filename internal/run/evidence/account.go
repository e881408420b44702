// Package evidence is what an agent remembers of its recent runs and of the files that it has
// reported. After a lost history, that is all that is known of the lost time.
//
// The agent keeps a [Journal]. When the leader names a lost period, the agent sends an [Account] of it.
// A missing record proves nothing, because the agent may have been reverted too.
package evidence

import (
	"time"

	"github.com/futago/futago/internal/futago"
)

// Path is the route of the agents' API that takes an [Account].
const Path = "/agent/v1/account"

// Limits of one [Account].
const (
	MaxRecords      = 200
	MaxAccountBytes = 4 << 20

	maxName = 512
	maxPath = 16 << 10
)

// Slack is how far an agent's corrected clock may differ from that of the lost history.
const Slack = 2 * time.Minute

// Run is one start that a leader has granted.
type Run struct {
	futago.RunReceipt
	Node futago.FacilityID `json:"node,omitempty"`
	// End is empty while it runs, and if it was stopped or its result says nothing certain.
	End      futago.RunEnd `json:"end,omitempty"`
	ExitCode int           `json:"exit_code,omitempty"`
	Signal   string        `json:"signal,omitempty"`
	// EndedAt is by the agent's clock. It is zero while the run lasts.
	EndedAt time.Time `json:"ended_at,omitzero"`
}

// File is one arrival that a leader has taken.
type File struct {
	futago.FileFound
	// At is when, by the agent's clock.
	At time.Time `json:"at"`
}

// Account is a part of what an agent remembers of a lost period, the oldest first.
type Account struct {
	Lost futago.Period `json:"lost"`
	// Now is the agent's clock.
	Now   time.Time `json:"now"`
	Runs  []Run     `json:"runs,omitempty"`
	Files []File    `json:"files,omitempty"`
	// Complete marks the last part, if the journal began before the period and has lost no line since.
	Complete bool `json:"complete,omitempty"`
}

// Check refuses an account that is over the limits.
func (a *Account) Check() error {
	valid := len(a.Runs)+len(a.Files) <= MaxRecords
	for i := range a.Runs {
		r := &a.Runs[i]
		valid = valid && max(len(r.Run), len(r.Request), len(r.Work), len(r.Signal), len(r.End)) <= maxName
	}
	for i := range a.Files {
		f := &a.Files[i]
		valid = valid && f.Path != "" && len(f.Path) <= maxPath && len(f.Journal) <= maxName
	}
	if !valid {
		return futago.Errorf(futago.CodeInvalid, "the account of a lost history is malformed or too large")
	}
	return nil
}
