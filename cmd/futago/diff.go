package main

import (
	"encoding/json"
	"fmt"
	"io"

	"github.com/futago/futago/internal/site/objectdiff"
)

// writeDiff prints the hunks of a unified diff of two objects as YAML. Either may be nil.
func writeDiff(w io.Writer, before, after json.RawMessage) {
	for _, line := range objectdiff.Lines(before, after) {
		fmt.Fprintln(w, printable(line))
	}
}
