package main

import (
	"cmp"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"

	"github.com/futago/futago/internal/test/tier"
)

// logged matches a message of t.Log or t.Skip: its first line, and the indent of a second.
var logged = regexp.MustCompile(`(?m)^ {4}\S+\.go:\d+: (.*)$(\n {8})?`)

// skipReason finds the message of t.Skip in a test's output. It prefers the last message
// of one line, because a script logs its transcript and environment after it has skipped.
func skipReason(output string) string {
	var single, last string
	for _, m := range logged.FindAllStringSubmatch(output, -1) {
		last = m[1]
		if m[2] == "" && last != "" {
			single = last
		}
	}
	return cmp.Or(single, last, "no reason given")
}

// reportSkips lists the skipped tests. It fails each one that names neither what this machine
// lacks nor the command that runs it, because no tier would run that test.
func (r *results) reportSkips(out io.Writer) {
	slices.SortFunc(r.skipped, func(a, b name) int { return strings.Compare(a.String(), b.String()) })
	var excused []name
	for _, n := range r.skipped {
		output := r.text(n)
		fmt.Fprintf(out, "SKIP  %s: %s\n", n, skipReason(output))
		if strings.Contains(output, tier.LacksMarker) || strings.Contains(output, tier.ElsewhereMarker) {
			excused = append(excused, n)
			continue
		}
		fmt.Fprintln(out, "      no tier runs it: see tier.Lab, tier.Lacks and tier.Elsewhere in docs/development/testing.md")
		r.failed = append(r.failed, n)
	}
	r.skipped = excused
}
