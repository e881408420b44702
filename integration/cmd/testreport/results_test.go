package main

import (
	"bytes"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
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
		r.settle(rerun, &out)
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

func TestReport_TooManyLate(t *testing.T) {
	r := &results{passed: []name{{"p", "A"}}, late: slices.Repeat([]name{{"p", "B"}}, maxReruns+1)}
	if got := planned(r.planReruns); got != "" {
		t.Errorf("rerun %q", got)
	}
	if r.settle(&results{}, io.Discard); r.report(io.Discard) != 1 {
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
	if r.report(&out); !strings.Contains(out.String(), "FAIL  p A\n\n0 passed, 1 failed") {
		t.Error(&out)
	}
}
