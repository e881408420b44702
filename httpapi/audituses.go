package httpapi

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/tidwall/gjson"
)

// withChangedUses leaves out the uses that both sides of a monitor's change have. A template's monitor
// has one for each node with values of its own, and an edit of one node says nothing of the others.
func withChangedUses(before, after json.RawMessage) (_, _ json.RawMessage) {
	old, next := gjson.GetBytes(before, "uses"), gjson.GetBytes(after, "uses")
	if !old.IsArray() || !next.IsArray() {
		return before, after
	}
	return withoutUses(before, old, next), withoutUses(after, next, old)
}

// withoutUses returns a monitor without those of its own uses that another list has too.
func withoutUses(monitor json.RawMessage, own, others gjson.Result) json.RawMessage {
	shared := map[string]bool{}
	for _, use := range others.Array() {
		shared[use.Raw] = true
	}
	var kept []string
	for _, use := range own.Array() {
		if !shared[use.Raw] {
			kept = append(kept, use.Raw)
		}
	}
	return slices.Concat(monitor[:own.Index], []byte("["+strings.Join(kept, ",")+"]"), monitor[own.Index+len(own.Raw):])
}
