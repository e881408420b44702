package main

import (
	"bufio"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/test/tier"
)

// event is one line of go test -json (see go doc test2json).
type event struct {
	Action, Package, Test, Output string
	Time                          time.Time
	Elapsed                       float64
}

// name is a test of a package; that of the package as a whole has no Test.
type name struct{ Package, Test string }

func (n name) String() string { return strings.TrimSpace(n.Package + " " + n.Test) }

// results are those of one run.
type results struct {
	output                  map[name]*strings.Builder
	passed, failed, skipped []name
	late                    []name  // missed a deadline, and failed in no other way
	long                    []name  // left to the long tier
	deferred                []name  // left to the lab tier
	packages                []event // that finished
	// waits has the time from each test's start to its first missed deadline.
	waits  map[name]tier.Period
	stalls []tier.Period
}

// read parses a log. It prints failures and package times to out as they arrive.
func read(in io.Reader, out io.Writer) (*results, error) {
	r := &results{output: map[name]*strings.Builder{}, waits: map[name]tier.Period{}}
	var running []name
	sc := bufio.NewScanner(in)
	sc.Buffer(nil, 16<<20)
	for sc.Scan() {
		var e event
		if json.Unmarshal(sc.Bytes(), &e) != nil {
			fmt.Fprintln(out, sc.Text()) // a build's own words
			continue
		}
		n := name{e.Package, e.Test}
		r.noteTime(e)
		switch e.Action {
		case "start", "run":
			running = append(running, n)
		case "output":
			if r.output[n] == nil {
				r.output[n] = &strings.Builder{}
			}
			r.output[n].WriteString(e.Output)
		case "build-output":
			fmt.Fprint(out, e.Output)
		case "pass", "fail", "skip":
			running = slices.DeleteFunc(running, func(o name) bool { return o == n })
			r.finish(e, out)
		}
	}
	for _, n := range running {
		fmt.Fprintf(out, "FAIL  %s did not finish\n%s", n, r.text(n))
		r.failed = append(r.failed, n)
	}
	return r, sc.Err()
}

// finish records the result of a test or package.
func (r *results) finish(e event, out io.Writer) {
	n := name{e.Package, e.Test}
	marked := func(marker string) bool { return r.output[n] != nil && strings.Contains(r.output[n].String(), marker) }
	if e.Test == "" && e.Action != "skip" {
		r.packages = append(r.packages, e)
	}
	switch {
	case e.Action == "fail":
		r.failed = append(r.failed, n)
		fmt.Fprintf(out, "FAIL  %s %.1fs\n%s", n, e.Elapsed, r.text(n))
	case marked(tier.DeadlineMarker):
		r.late = append(r.late, n)
		fmt.Fprintf(out, "LATE  %s %.1fs\n%s", n, e.Elapsed, r.text(n))
	case e.Test == "":
		if e.Action == "pass" {
			fmt.Fprintf(out, "ok    %s %.1fs\n", n, e.Elapsed)
		}
	case e.Action == "pass":
		r.passed = append(r.passed, n)
	case marked(tier.LongMarker):
		r.long = append(r.long, n)
	case marked(tier.LabMarker):
		r.deferred = append(r.deferred, n)
	default:
		r.skipped = append(r.skipped, n)
	}
}

// text is the end of what a test has printed.
func (r *results) text(n name) string {
	const lines = 200
	b := r.output[n]
	if b == nil {
		return ""
	}
	all := strings.SplitAfter(b.String(), "\n")
	return strings.Join(all[max(0, len(all)-lines):], "")
}

// report prints everything that is not as it should be, and returns the exit status.
func (r *results) report(out io.Writer) int {
	slices.SortFunc(r.packages, func(a, b event) int { return cmp.Compare(b.Elapsed, a.Elapsed) })
	for _, p := range r.packages[:min(5, len(r.packages))] {
		fmt.Fprintf(out, "slowest: %s %.1fs\n", p.Package, p.Elapsed)
	}
	r.reportSkips(out)
	// Failures come last, where a truncated log still has them.
	failed := 0
	for _, n := range r.failed {
		fmt.Fprintf(out, "FAIL  %s\n", n)
		if n.Test != "" {
			failed++
		}
	}
	fmt.Fprintf(out, "\n%d passed, %d failed, %d skipped, %d late, %d left to make test-long, %d to make test-lab\n",
		len(r.passed), failed, len(r.skipped), len(r.late), len(r.long), len(r.deferred))
	if len(r.failed) > 0 || len(r.passed)+len(r.long)+len(r.deferred)+len(r.skipped) == 0 {
		return 1
	}
	return 0
}
