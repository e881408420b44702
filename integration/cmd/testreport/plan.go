package main

import (
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
)

// maxReruns is the most missed deadlines that a busy machine explains.
const maxReruns = 12

// pattern selects exactly this test with go test -run.
func (n name) pattern() string {
	return "^" + strings.ReplaceAll(regexp.QuoteMeta(n.Test), "/", "$/^") + "$"
}

// planReruns prints the package and pattern of each test that missed a deadline.
// After any other failure it prints nothing, because the run has already failed.
func (r *results) planReruns(out io.Writer) {
	if len(r.failed) > 0 || len(r.late) > maxReruns {
		return
	}
	for _, n := range r.late {
		fmt.Fprintln(out, n.Package, n.pattern())
	}
}

// planLab prints each package that has lab tests, with a pattern for all of them.
// Skipped tests are among them, because the lab may have what they missed.
func (r *results) planLab(out io.Writer) { plan(slices.Concat(r.deferred, r.skipped), out) }

// planLong is planLab for the long tier.
func (r *results) planLong(out io.Writer) { plan(r.long, out) }

func plan(tests []name, out io.Writer) {
	var packages []string // in the order of the log, which starts with the slow ones
	patterns := map[string][]string{}
	for _, n := range tests {
		if patterns[n.Package] == nil {
			packages = append(packages, n.Package)
		}
		patterns[n.Package] = append(patterns[n.Package], n.pattern())
	}
	for _, p := range packages {
		fmt.Fprintln(out, p, strings.Join(patterns[p], "|"))
	}
}

// settle passes the late tests that passed their rerun, and fails the others.
// With strict, it also fails those that no stall explains.
func (r *results) settle(rerun *results, strict bool, out io.Writer) {
	r.failed = append(r.failed, rerun.failed...)
	for _, n := range r.late {
		stalls, explained := r.explain(n)
		passedAlone := slices.Contains(rerun.passed, n)
		if passedAlone {
			fmt.Fprintf(out, "RERUN %s missed a deadline, then passed alone; %s\n", n, stalls)
		}
		forgiven := explained || !strict
		switch {
		case passedAlone && forgiven:
			r.passed = append(r.passed, n)
		case !slices.Contains(r.failed, n):
			r.failed = append(r.failed, n)
		}
	}
}

// expect fails each of the tests that has no result.
func (r *results) expect(tests []name, out io.Writer) {
	ran := slices.Concat(r.passed, r.failed, r.skipped, r.late, r.deferred)
	for _, n := range tests {
		if !slices.Contains(ran, n) {
			fmt.Fprintf(out, "%s ran in no tier\n", n)
			r.failed = append(r.failed, n)
		}
	}
}
