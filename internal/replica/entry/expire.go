package entry

import "github.com/futago/futago/internal/replica/clusterversion"

// MaxExpireSpan is how many consecutive event IDs one [Expire] may cover.
const MaxExpireSpan = 2048

// Expire deletes history. Repeating it has no further effect.
type Expire struct {
	// Events are ascending ranges of IDs, both ends included.
	Events [][2]uint64 `json:"events,omitempty"`
	// Milestones is the log index up to which milestones are deleted.
	Milestones uint64 `json:"milestones,omitempty"`
}

// Type implements [Payload].
func (Expire) Type() Number { return TypeExpire }

// MinVersion implements [Payload].
func (Expire) MinVersion() clusterversion.Version { return clusterversion.V2 }
