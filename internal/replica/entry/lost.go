package entry

import (
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/clusterversion"
)

// TypeLoseHistory is the entry type of LoseHistory.
const TypeLoseHistory = 45

// LoseHistory says that a forced takeover, or the choice between two histories, has left acknowledged entries behind;
// see package lost.
// Repeating it has no further effect.
type LoseHistory struct {
	// Takeover identifies it, and At is when the operator forced it.
	Takeover string    `json:"takeover"`
	At       time.Time `json:"at"`
	// Parted is set for an abandoned history, and is when the two parted. At is then when it ended.
	Parted time.Time `json:"parted,omitzero"`
	// Reverted says that an agent has shown the loss from Parted until At. It concerns only the work of Units.
	Reverted bool           `json:"reverted,omitzero"`
	Units    []futago.JobID `json:"units,omitzero"`
}

// Type implements [Payload].
func (LoseHistory) Type() Number { return TypeLoseHistory }

// MinVersion implements [Payload].
func (l LoseHistory) MinVersion() clusterversion.Version {
	if l.Reverted {
		return clusterversion.V7
	}
	return clusterversion.V6
}
