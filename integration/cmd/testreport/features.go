package main

import (
	"fmt"
	"slices"
	"strings"
)

const module = "github.com/futago/futago/"

// keepListed drops the lab tests that a list does not name. A line of the list is a package's
// folder and some of its tests or subtests, and # starts a comment.
func (r *results) keepListed(list string) error {
	labTests := slices.Concat(r.deferred, r.skipped)
	r.deferred = nil
	r.skipped = nil
	for line := range strings.Lines(list) {
		line, _, _ = strings.Cut(line, "#")
		folder, tests, _ := strings.Cut(strings.TrimSpace(line), " ")
		for test := range strings.FieldsSeq(tests) {
			listed := name{module + folder, test}
			if !slices.ContainsFunc(labTests, listed.overlaps) {
				return fmt.Errorf("%s is listed, but is not a lab test", listed)
			}
			r.deferred = append(r.deferred, listed)
		}
	}
	return nil
}

// overlaps reports whether two tests are the same, or one is a subtest of the other.
func (n name) overlaps(other name) bool {
	a, b := n.Test+"/", other.Test+"/"
	return n.Package == other.Package && (strings.HasPrefix(a, b) || strings.HasPrefix(b, a))
}
