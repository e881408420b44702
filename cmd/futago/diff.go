package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"strings"

	"github.com/rogpeppe/go-internal/diff"

	"github.com/futago/futago/yamljson"
)

// writeDiff prints the hunks of a unified diff of two objects as YAML. Either may be nil.
func writeDiff(w io.Writer, before, after json.RawMessage) {
	asYAML := func(doc json.RawMessage) []byte {
		var b bytes.Buffer
		if doc == nil || yamljson.Write(&b, []json.RawMessage{doc}) != nil {
			return doc
		}
		return b.Bytes()
	}
	_, hunks, _ := strings.Cut(string(diff.Diff("a", asYAML(before), "b", asYAML(after))), "+++ b\n")
	for line := range strings.Lines(hunks) {
		fmt.Fprintln(w, printable(strings.TrimSuffix(line, "\n")))
	}
}
