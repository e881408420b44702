// Package entry declares the payloads of log entries added after the first release.
//
// command.Of(payload) makes the entry. To add a payload, give it a number
// here, a line in raftfsm/command/of.go and a case [Of] in the state machine.
package entry

import (
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/replica/record"
)

// Number identifies an entry type in the log.
type Number uint8

// Entry type numbers continue those of package command. Append only.
const (
	TypeRaiseVersion = 39
	TypeWriteRecords = 40
	TypeExpire       = 41
)

// Payload is the content of an entry. Its methods have value receivers.
type Payload interface {
	clusterversion.Gated
	// Type returns the entry type number.
	Type() Number
}

// Of is an entry with a payload of type P.
type Of[P Payload] interface{ Content() P }

// RaiseVersion raises the cluster version. It never lowers it.
type RaiseVersion struct {
	To clusterversion.Version `json:"to"`
}

// Type implements [Payload].
func (RaiseVersion) Type() Number { return TypeRaiseVersion }

// MinVersion implements [Payload]. A member stops at a version that it does not support.
func (r RaiseVersion) MinVersion() clusterversion.Version { return max(clusterversion.V2, r.To) }

// WriteRecords writes a batch of documents.
type WriteRecords record.Batch

// Type implements [Payload].
func (WriteRecords) Type() Number { return TypeWriteRecords }

// MinVersion implements [Payload].
func (w WriteRecords) MinVersion() clusterversion.Version { return record.Batch(w).MinVersion() }

// These name the revisions of objects that have entry types of their own.
const (
	Triggers = "trigger"
	Nodes    = "node or scope"
)
