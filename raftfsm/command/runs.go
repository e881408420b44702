package command

import (
	"time"

	"github.com/futago/futago/internal/futago"
)

// OrderRuns has a batch of runs made, one on each node. It is refused with CodeConflict
// when the batch's name was used.
type OrderRuns struct {
	Meta
	Batch futago.RunBatch     `json:"batch"`
	Nodes []futago.FacilityID `json:"nodes"`
}

// StartRun carries an agent's request to start a run, which is refused with CodeConflict
// or CodeNotFound.
type StartRun struct {
	Meta
	Start futago.RunStart `json:"start"`
}

// EndRun carries a result that an agent reports. Without a node, it is the leader's word
// that a session which a job has ordered cannot be started.
type EndRun struct {
	Meta
	Result futago.RunResult `json:"result"`
}

// StopRuns stops a run, or all of a batch, by the name.
type StopRuns struct {
	Meta
	Name string `json:"name"`
	// Force does not wait for the agents.
	Force bool `json:"force,omitempty"`
	// Nodes selects some runs of the batch. The pointer keeps this type comparable.
	Nodes *[]futago.FacilityID `json:"nodes,omitzero"`
}

// TidyRuns ends the orders whose time has run out, and removes runs that were over
// before a time: at most Limit of each.
type TidyRuns struct {
	Meta
	Before time.Time `json:"before"`
	Limit  int       `json:"limit"`
}

// EntryType implements [Entry].
func (*OrderRuns) EntryType() Type { return TypeOrderRuns }

// EntryType implements [Entry].
func (*StartRun) EntryType() Type { return TypeStartRun }

// EntryType implements [Entry].
func (*EndRun) EntryType() Type { return TypeEndRun }

// EntryType implements [Entry].
func (*StopRuns) EntryType() Type { return TypeStopRuns }

// EntryType implements [Entry].
func (*TidyRuns) EntryType() Type { return TypeTidyRuns }
