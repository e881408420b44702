package tier

import (
	"errors"
	"fmt"
	"os"
	"sync"
	"testing"
)

// lateTests is the set of tests that have called [Latef].
var lateTests sync.Map

// FailedOrLate reports whether a test failed or missed a deadline, so that its logs are needed.
func FailedOrLate(tb testing.TB) bool {
	_, late := lateTests.Load(tb)
	return late || tb.Failed()
}

// Latef is Errorf for a correct result that took too long.
//
// On the runner's first attempt it only logs a marker. The test's own status
// therefore shows whether anything else failed, earlier, later or in a cleanup.
func Latef(tb testing.TB, format string, args ...any) {
	tb.Helper()
	lateTests.Store(tb, struct{}{})
	_ = os.TempDir() // it differs in each run of make test, so go test does not reuse this result
	tb.Log(DeadlineMarker, fmt.Sprintf(format, args...))
	if !willRerun() {
		tb.Fail()
	}
}

// Missedf is Fatalf for a wait that timed out. Do not use it where the timeout
// could mean lost data or a wrong explanation.
func Missedf(tb testing.TB, format string, args ...any) {
	tb.Helper()
	Latef(tb, format, args...)
	tb.SkipNow() // a failed test stays failed
}

// Strict calls a waiting helper and makes its timeout a failure that is not rerun.
func Strict(tb testing.TB, wait func()) {
	tb.Helper()
	returned := false
	defer func() {
		if !returned {
			tb.Fail()
		}
	}()
	wait()
	returned = true
}

var errViolation = errors.New("invariant violated")

// Violation marks the error of a polled condition as one that [Expired] must not
// attribute to a slow machine. It returns nil for nil.
func Violation(err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%w: %w", errViolation, err)
}

// Expired ends a test whose polling timed out with the error last. That is a missed
// deadline unless last wraps a [Violation].
func Expired(tb testing.TB, what string, last error) {
	tb.Helper()
	if errors.Is(last, errViolation) {
		tb.Fatalf("%s: %v", what, last)
	}
	Missedf(tb, "%s: %v", what, last)
}
