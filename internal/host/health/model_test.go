package health

import (
	"context"
	"errors"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/futago/futago/internal/futago"
)

// TestCount_Model: the state is that of the newest run of equal results that was
// long enough, whatever came between.
func TestCount_Model(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		failures := rapid.IntRange(1, 5).Draw(t, "failures")
		results := rapid.SliceOf(rapid.Bool()).Draw(t, "well")
		h := New(Options{Checks: []Check{{Interval: 1, Failures: failures}}})
		want, changes := futago.CheckUnknown, 0
		for i := range results {
			var err error
			if !results[i] {
				err = errors.New("bad")
			}
			h.count(h.checks[0], err, 1)

			equal := i+1 >= failures
			for j := max(i-failures+1, 0); j < i; j++ {
				equal = equal && results[j] == results[i]
			}
			state := futago.CheckFailing
			if results[i] {
				state = futago.CheckOK
			}
			if equal && state != want {
				want = state
				changes++
			}
			if got := h.Statuses()[0].State; got != want || len(h.changes) != changes {
				t.Fatalf("after %v: %s and %d changes, want %s and %d", results[:i+1], got, len(h.changes), want, changes)
			}
		}
	})
}

// BenchmarkLook is what a look costs beside what it does.
func BenchmarkLook(b *testing.B) {
	h := New(Options{Checks: []Check{{Interval: time.Second, Look: func(context.Context) error { return nil }}}})
	for b.Loop() {
		l := h.look(b.Context(), h.checks[0])
		<-l.done
		h.result(h.checks[0], l, l.err)
	}
}
