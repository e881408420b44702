package main

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/futago/futago/internal/test/tier"
)

// sample builds testdata/sample and returns a function that runs some of its tests.
func sample(t *testing.T) func(pattern string, env ...string) *results {
	t.Helper()
	dir := t.TempDir()
	bin, test2json := filepath.Join(dir, "sample"), filepath.Join(dir, "test2json")
	// go tool would compile it, and the standard library, with other flags than the build cache has.
	if out, err := exec.CommandContext(t.Context(), "go", "build", "-o", test2json, "cmd/test2json").CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	if out, err := exec.CommandContext(t.Context(), "go", "test", "-vet=off", "-c", "-o", bin, "./testdata/sample").CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return func(pattern string, env ...string) *results {
		cmd := exec.CommandContext(t.Context(), test2json, "-p", "p", bin, "-test.v=test2json", "-test.run", pattern)
		cmd.Env = slices.Concat(os.Environ(), []string{"FUTAGO_TEST_TIER=", "FUTAGO_TEST_RERUN="}, env)
		log, runErr := cmd.Output() // some samples fail
		r, err := read(bytes.NewReader(log), io.Discard)
		if err != nil || len(r.packages) != 1 {
			t.Fatalf("%v, %v: %s", runErr, err, log)
		}
		return r
	}
}

// planned returns the pattern of a plan for package p.
func planned(plan func(io.Writer)) string {
	var out strings.Builder
	plan(&out)
	return strings.TrimSpace(strings.TrimPrefix(out.String(), "p "))
}

func TestReport_RerunsOnlyDeadlines(t *testing.T) {
	goTest := sample(t)
	for test, want := range map[string]struct {
		rerun  bool
		status int
	}{
		"TestLateOnce": {true, 0}, "TestLateAlways": {true, 1},
		"TestFault": {false, 1}, "TestFaultThenLate": {false, 1}, "TestLateThenFault": {false, 1},
		"TestViolation": {false, 1}, "TestStrict": {false, 1},
		"TestGuestLateOnce": {true, 0}, "TestGuestLateAlways": {true, 1}, "TestGuestFault": {false, 1},
	} {
		r, rerun := goTest(test+"$", "FUTAGO_TEST_RERUN=yes"), &results{}
		pattern := planned(r.planReruns)
		if pattern != "" {
			rerun = goTest(pattern)
		}
		var out strings.Builder
		r.settle(rerun, false, &out)
		status := r.report(&out)
		if (pattern != "") != want.rerun || status != want.status || strings.Contains(out.String(), "RERUN") != (status == 0) {
			t.Errorf("%s: rerun %q, status %d:\n%s", test, pattern, status, &out)
		}
	}
}

func TestReport_EachTestInOneTier(t *testing.T) {
	goTest := sample(t)
	quick := goTest("TestTiers", "FUTAGO_TEST_TIER=quick")
	lab := goTest(planned(quick.planLab))
	lab.expect(quick.deferred, io.Discard)
	if len(quick.deferred) != 2 || lab.report(io.Discard) != 0 || slices.Contains(lab.passed, name{"p", "TestTiers/quick"}) {
		t.Errorf("deferred %v; in the lab %v passed and %v failed", quick.deferred, lab.passed, lab.failed)
	}
	partial := goTest("TestTiers_Lab")
	if partial.expect(quick.deferred, io.Discard); partial.report(io.Discard) != 1 {
		t.Error("a test that ran in neither tier is accepted")
	}
}

func TestReport_LongTier(t *testing.T) {
	goTest := sample(t)
	quick := goTest("TestLong", "FUTAGO_TEST_TIER=quick")
	long := goTest(planned(quick.planLong), "FUTAGO_TEST_TIER=long")
	long.expect(quick.long, io.Discard)
	if len(quick.long) != 1 || long.report(io.Discard) != 0 || !slices.Contains(long.passed, name{"p", "TestLong/long"}) {
		t.Errorf("left %v; in the long tier %v passed and %v failed", quick.long, long.passed, long.failed)
	}
	if got := planned(long.planLab); got != "^TestLong$/^lab$" {
		t.Errorf("the long tier leaves %q to the lab", got)
	}
}

func TestReport_SkipNeedsAReason(t *testing.T) {
	goTest := sample(t)
	for test, want := range map[string]int{"TestSkipsPlainly": 1, "TestLacks": 0, "TestElsewhere": 0} {
		var out strings.Builder
		if status := goTest(test).report(&out); status != want {
			t.Errorf("%s: status %d:\n%s", test, status, &out)
		}
	}
}

func TestReport_SaysWhetherStallsExplainARerun(t *testing.T) {
	const log = `{"Action":"run","Package":"p","Test":"A","Time":"2027-01-01T00:00:10Z"}
{"Action":"output","Package":"p","Test":"A","Time":"2027-01-01T00:00:20Z","Output":"[missed deadline] %s"}
{"Action":"skip","Package":"p","Test":"A"}
{"Action":"stall","Time":"2027-01-01T00:00:%sZ","Elapsed":%g}`
	for _, c := range []struct {
		marker, second string
		stall          float64
		says           string
		strictStatus   int
	}{
		{"", "01", 5, "no stall was measured", 1},
		{"", "25", 5, "no stall was measured", 1},
		{"", "15", 0.04, "stalls took 40ms of its 10s, too little", 1},
		{"", "08", 5, "stalls took 3s of its 10s", 0},
		{tier.StallMarker, "01", 0, "it measured a stall", 0},
	} {
		for strict, want := range map[bool]int{false: 0, true: c.strictStatus} {
			r, err := read(strings.NewReader(fmt.Sprintf(log, c.marker, c.second, c.stall)), io.Discard)
			if err != nil {
				t.Fatal(err)
			}
			var out strings.Builder
			r.settle(&results{passed: r.late}, strict, &out)
			if status := r.report(&out); status != want || !strings.Contains(out.String(), c.says) {
				t.Errorf("%+v, strict %t: status %d:\n%s", c, strict, status, &out)
			}
		}
	}
}

func TestReport_TooManyLate(t *testing.T) {
	r := &results{passed: []name{{"p", "A"}}, late: slices.Repeat([]name{{"p", "B"}}, maxReruns+1)}
	if got := planned(r.planReruns); got != "" {
		t.Errorf("rerun %q", got)
	}
	if r.settle(&results{}, false, io.Discard); r.report(io.Discard) != 1 {
		t.Error("a late test passes without a rerun")
	}
}

func TestReport_TruncatedLog(t *testing.T) {
	r, err := read(strings.NewReader(`{"Action":"start","Package":"p"}
{"Action":"pass","Package":"p","Test":"A"}`), io.Discard)
	if err != nil || r.report(io.Discard) != 1 {
		t.Errorf("an unfinished package is accepted: %v", err)
	}
}

func TestReport_FailuresLast(t *testing.T) {
	r := &results{failed: []name{{"p", "A"}}, skipped: []name{{"p", "B"}}}
	var out strings.Builder
	if r.report(&out); !strings.Contains(out.String(), "FAIL  p A\nFAIL  p B\n\n0 passed, 2 failed") {
		t.Error(&out)
	}
}
