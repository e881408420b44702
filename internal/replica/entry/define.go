package entry

import (
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/replica/record"
)

// TypeDefine is the entry type of Define.
const TypeDefine = 42

// Define applies encoded PutJobUnit, PutTrigger and PutGroup entries, all or none.
type Define struct {
	Parts [][]byte `json:"parts"`
	// DryRun only reports whether they would be accepted.
	DryRun bool `json:"dry_run,omitempty"`
	// Records is applied with the parts, and makes them a step of its sequence. The parts
	// may then set or remove objects of any kind.
	Records *record.Batch `json:"records,omitzero"`
	// Beside is a step of another sequence, which is applied with Records.
	Beside *record.Batch `json:"beside,omitzero"`
}

// Type implements [Payload].
func (Define) Type() Number { return TypeDefine }

// MinVersion implements [Payload].
func (Define) MinVersion() clusterversion.Version { return clusterversion.V2 }
