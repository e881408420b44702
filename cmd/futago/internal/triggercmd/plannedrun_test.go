package triggercmd

import (
	"testing"
	"time"

	"github.com/futago/futago/internal/fact/runfact"
	"github.com/futago/futago/internal/futago"
)

func TestMovedRunHasOneZone(t *testing.T) {
	due := time.Date(2027, 1, 7, 1, 30, 0, 0, time.FixedZone("", 9*3600))
	for _, at := range []time.Time{due, due.Add(time.Hour)} {
		p := futago.PlannedStart{At: at, Due: due, MovedTo: due.Add(time.Hour)}
		changes := []*futago.Fact{runfact.Moved.New("2027-01-07 01:30 JST", "2027-01-07 02:30 JST"), runfact.Held.New("")}
		p.ChangeFact = runfact.Changed.New(changes, "admin", "")
		if got, want := changeIn(p, time.UTC), "moved from 2027-01-06 16:30 UTC to 2027-01-06 17:30 UTC, held by admin"; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
