// Package tier lets a test tell integration/test.sh which tier it belongs to, and
// that it missed a deadline. Under plain go test, every test runs and a missed
// deadline is an ordinary failure. See docs/testing.md.
package tier

import (
	"flag"
	"os"
	"testing"
)

// The markers that integration/cmd/testreport finds in a test's output.
const (
	LabMarker      = "[lab tier]"
	DeadlineMarker = "[missed deadline]"
)

// Lab assigns a test or subtest to make test-lab. Call it first in a test that
// needs root, namespaces, a third-party server, a virtual machine or a long time.
func Lab(tb testing.TB) {
	tb.Helper()
	if Quick() || testing.Short() {
		tb.Skip(LabMarker)
	}
}

// Quick reports whether make test is running this process.
func Quick() bool { return os.Getenv("FUTAGO_TEST_TIER") == "quick" }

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
