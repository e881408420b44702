// Package objectdiff compares two versions of a configuration object.
package objectdiff

import (
	"bytes"
	"encoding/json"
	"strings"

	"github.com/rogpeppe/go-internal/diff"

	"github.com/futago/futago/internal/resource/yamljson"
)

// Lines returns the hunks of a unified diff of two objects as YAML. Either may be nil.
func Lines(before, after json.RawMessage) []string {
	_, hunks, found := strings.Cut(string(diff.Diff("a", asYAML(before), "b", asYAML(after))), "+++ b\n")
	if !found {
		return nil
	}
	return strings.Split(strings.TrimSuffix(hunks, "\n"), "\n")
}

func asYAML(doc json.RawMessage) []byte {
	var b bytes.Buffer
	if doc == nil || yamljson.Write(&b, []json.RawMessage{doc}) != nil {
		return doc
	}
	return b.Bytes()
}
