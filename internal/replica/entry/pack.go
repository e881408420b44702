package entry

import "github.com/futago/futago/internal/replica/clusterversion"

// TypePack is the entry type number of [Pack].
const TypePack = 44

// Pack is concurrent proposals in one log entry. Unlike the parts of a [Define], each is
// applied, refused and remembered on its own, as if it were an entry.
type Pack struct {
	// Parts are encoded proposals.
	Parts [][]byte `json:"parts"`
}

// Type implements [Payload].
func (Pack) Type() Number { return TypePack }

// MinVersion implements [Payload].
func (Pack) MinVersion() clusterversion.Version { return clusterversion.V3 }
