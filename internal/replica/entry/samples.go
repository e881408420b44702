package entry

import (
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/replica/samples"
)

// TypeWriteSamples is the entry type of WriteSamples.
const TypeWriteSamples = 43

// WriteSamples changes the metric history if its records are accepted. Their sequence
// fences off repeats and deposed leaders.
type WriteSamples struct {
	Records record.Batch   `json:"records"`
	Change  samples.Change `json:"change"`
}

// Type implements [Payload].
func (WriteSamples) Type() Number { return TypeWriteSamples }

// MinVersion implements [Payload].
func (WriteSamples) MinVersion() clusterversion.Version { return clusterversion.V2 }
