// Package tier lets a test tell integration/test.sh which tier it belongs to, and
// that it missed a deadline. Under plain go test, every test runs and a missed
// deadline is an ordinary failure. See docs/development/testing.md and integration/README.md.
package tier

import (
	"flag"
	"fmt"
	"os"
	"testing"
)

// The markers that integration/cmd/testreport finds in a test's output.
const (
	LongMarker      = "[long tier]"
	LabMarker       = "[lab tier]"
	LacksMarker     = "[this machine lacks]"
	ElsewhereMarker = "[runs elsewhere]"
	DeadlineMarker  = "[missed deadline]"
	// StallMarker follows [DeadlineMarker] if the test has itself measured a stall that explains it.
	StallMarker = "[stalled]"
)

// Long assigns a test or subtest to make test-long. Call it first in a simulation, model check or
// property test that takes seconds of CPU time, and needs only what make test has.
func Long(tb testing.TB) {
	tb.Helper()
	if current() == "quick" || testing.Short() {
		tb.Skip(LongMarker)
	}
}

// Lab assigns a test or subtest to make test-lab. Call it first in a test that
// needs root, namespaces, a third-party server, a virtual machine or minutes of real time.
func Lab(tb testing.TB) {
	tb.Helper()
	if Quick() || testing.Short() {
		tb.Skip(LabMarker)
	}
}

// Lacks skips a test because this machine lacks some hardware or a feature of its system, which no
// installation provides. The summary fails on a skip that is neither this nor [Elsewhere].
func Lacks(tb testing.TB, format string, args ...any) {
	tb.Helper()
	tb.Skip(LacksMarker, fmt.Sprintf(format, args...))
}

// Elsewhere skips a test that no tier runs, and names the command or test that does.
func Elsewhere(tb testing.TB, command string) {
	tb.Helper()
	tb.Skip(ElsewhereMarker, command)
}

// Quick reports whether make test or make test-long is running this process.
func Quick() bool { return current() == "quick" || current() == "long" }

func current() string { return os.Getenv("FUTAGO_TEST_TIER") }

// willRerun reports whether the runner reads this process's output and reruns
// missed deadlines. A test's child process inherits the variable but not the flag.
func willRerun() bool {
	v := flag.Lookup("test.v")
	if v == nil {
		return false
	}
	rerun, verbose := os.Getenv("FUTAGO_TEST_RERUN"), v.Value.String()
	return rerun == "yes" && verbose == "test2json" || rerun == "guest" && verbose == "true"
}

// GuestEnv is the environment for tests that run with -test.v in a virtual machine.
// The caller logs their output, so that the runner sees their missed deadlines.
func GuestEnv() []string {
	if willRerun() {
		return []string{"FUTAGO_TEST_RERUN=guest"}
	}
	return nil
}
