package groupdef

import "time"

// Host is what the leader knows of a host besides its reports. Each time is when the leader first
// saw that condition, and is zero while the condition does not hold.
type Host struct {
	Maintenance time.Time
	// NetworkFault is a failing network check that the other host does not share.
	NetworkFault time.Time
	// Healthy means that no self-check fails.
	Healthy time.Time
}

// Quorum is what a leader needs.
type Quorum int

// The quorums.
const (
	// AnyTwo is the usual one: two of the managers and the third vote.
	AnyTwo Quorum = iota
	// BothManagers means that the third vote does not answer.
	BothManagers
	// OneManager is that of a cluster on one host.
	OneManager
	// LastManager means that the witness or share names only the leader, so that the other manager
	// cannot lead before it has this log.
	LastManager
)

// Takeover is a forced takeover by a manager whose log may be incomplete.
type Takeover struct {
	// ID is random, or empty for no takeover.
	ID string `json:"id"`
	// Off means that the operator has confirmed the other host to be powered off.
	Off bool `json:"off,omitempty"`
	// At is when it was forced. Complete means that the log lacks nothing all the same.
	At       time.Time `json:"at,omitzero"`
	Complete bool      `json:"complete,omitempty"`
}
