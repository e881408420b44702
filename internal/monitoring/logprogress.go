package monitoring

import (
	"encoding/json"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource"
)

// LogClaimPath is where an agent claims the position in a node's log files.
//
// One agent at a time holds it. Its changes commit together with the records before them, and the
// leader drops the records of a former holder, because the next one reads them again.
const LogClaimPath = "/agent/v1/monitors/claim"

// Limits of a position.
const (
	MaxLogParts     = 5000
	MaxLogPartBytes = 4 << 10
)

// LogReader identifies one agent's turn at a log.
type LogReader struct {
	// Log is the [Log.Key].
	Log string `json:"log"`
	// Epoch grows with each change of holder. It is 0 without a claim.
	Epoch uint64 `json:"epoch"`
}

// Key identifies the position of a check. It stays the same through any edit but that of the directory. The journal has none.
func (l *Log) Key() string { return resource.Revision([]byte(l.directory())) }

// LogClaim asks for a position, and names the epoch of the agent's own copy.
type LogClaim struct {
	Monitor string            `json:"monitor"`
	Node    futago.FacilityID `json:"node"`
	LogReader
}

// LogProgress answers a [LogClaim]. The agent's copy is current if the epoch is the claimed one.
type LogProgress struct {
	Epoch uint64                     `json:"epoch"`
	Parts map[string]json.RawMessage `json:"parts,omitempty"`
}

// LogPart is a part of a position, such as the offset in one file. An empty value deletes it.
type LogPart struct {
	Key   string          `json:"key"`
	Value json.RawMessage `json:"value,omitempty"`
}

// LogGap is what a node's new host left unread, or what the journal has deleted before it was read.
type LogGap struct {
	File  string `json:"file"`
	Bytes int64  `json:"bytes"`
	// Rotated says that the journal no longer has the position.
	Rotated bool `json:"rotated,omitempty"`
}
