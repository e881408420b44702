package cli

import (
	"encoding/json"
	"fmt"
	"io"

	"github.com/futago/futago/internal/site/objectdiff"
)

// WriteDiff prints the hunks of a unified diff of two objects as YAML. Either may be nil.
func WriteDiff(w io.Writer, before, after json.RawMessage) {
	for _, line := range objectdiff.Lines(before, after) {
		fmt.Fprintln(w, Printable(line))
	}
}
