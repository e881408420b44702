package monitorservice

import (
	"testing"
	"time"

	"github.com/futago/futago/internal/monitoring"
)

func TestCorrectReport(t *testing.T) {
	now := time.Now()
	// From an agent that is an hour ahead: a new result, one from its outbox, and one from a time when it was further ahead.
	r := monitoring.Report{Entries: []monitoring.Entry{{At: now.Add(time.Hour)}, {At: now}, {At: now.AddDate(1, 0, 0)}}}
	correctReport(r, time.Hour, now)
	for i, want := range []time.Time{now, now.Add(-time.Hour), now} {
		if got := r.Entries[i].At; !got.Equal(want) {
			t.Errorf("entry %d is dated %s from now", i, got.Sub(now))
		}
	}
}
