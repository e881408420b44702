// Package objectdiff compares two versions of a configuration object.
package objectdiff

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/rogpeppe/go-internal/diff"

	"github.com/futago/futago/internal/resource/yamljson"
)

// Lines returns the hunks of a unified diff of two objects as YAML. Either may be nil.
// The heading of a hunk within an item of a list ends with that item's first line, which names it.
func Lines(before, after json.RawMessage) []string {
	old := asYAML(before)
	_, hunks, found := strings.Cut(string(diff.Diff("a", old, "b", asYAML(after))), "+++ b\n")
	if !found {
		return nil
	}
	lines, oldLines := strings.Split(strings.TrimSuffix(hunks, "\n"), "\n"), strings.Split(string(old), "\n")
	for i, line := range lines {
		var first int
		if _, err := fmt.Sscanf(line, "@@ -%d", &first); err == nil {
			lines[i] = strings.TrimSpace(line + " " + itemAround(oldLines[:first]))
		}
	}
	return lines
}

// itemAround returns the first line of the innermost item that began before the last line and contains it, or "".
func itemAround(lines []string) string {
	depth := math.MaxInt
	for i, line := range slices.Backward(lines) {
		text := strings.TrimLeft(line, " ")
		indent := len(line) - len(text)
		name, isItem := strings.CutPrefix(text, "- ")
		if isItem && indent < depth && i < len(lines)-1 {
			return name
		}
		if text != "" {
			depth = min(depth, indent)
		}
	}
	return ""
}

func asYAML(doc json.RawMessage) []byte {
	var b bytes.Buffer
	if doc == nil || yamljson.Write(&b, []json.RawMessage{doc}) != nil {
		return doc
	}
	return b.Bytes()
}
