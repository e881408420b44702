package work_test

import (
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/work"
)

// A nested session has no file of its own, so its parent's decides whether the lost time may have run it.
func TestNestedWorkArrivesWithItsParent(t *testing.T) {
	snapshot := time.Date(2027, 1, 4, 0, 0, 0, 0, time.UTC)
	revert := work.Revert{From: snapshot, Until: snapshot.Add(time.Hour)}
	nested := &futago.JobSession{ID: "inner", Trigger: futago.JobTrigger{Run: "outer~s~1"}}
	for after, want := range map[time.Duration]bool{-time.Minute: true, 2 * time.Hour: false} {
		parent := &futago.JobWork{ID: "outer", Arrived: snapshot.Add(after)}
		w := work.Identify(nested, nil, parent)
		got := revert.MayHaveRun(w, nested.Trigger)
		if got != want {
			t.Errorf("the file arrived %s after the snapshot: may have run: %t, want %t", after, got, want)
		}
	}
}
