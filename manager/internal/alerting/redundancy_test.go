package alerting

import (
	"testing"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/alert"
)

func TestRedundancyRelapseHasNoGrace(t *testing.T) {
	w := &watch{open: map[alert.Subject]alert.Priority{}}
	const full, low = futago.RedundancyFull, futago.RedundancyNoSpare
	for _, step := range []struct {
		at   int64
		is   futago.Redundancy
		open int
	}{{0, low, 0}, {15, low, 1}, {20, full, 0}, {25, low, 1}, {60, low, 1}, {65, full, 0}, {200, low, 0}} {
		if w.cluster(futago.ClusterStatus{Redundancy: step.is}, time.Unix(step.at, 0)); len(w.open) != step.open {
			t.Errorf("%+v: open are %v", step, w.open)
		}
	}
}

func TestRedundancyMessageFollowsFindings(t *testing.T) {
	w := &watch{open: map[alert.Subject]alert.Priority{}}
	for i, finding := range []string{"old", "old", "old", "new", "new"} {
		w.cluster(futago.ClusterStatus{Redundancy: futago.RedundancyNoSpare, Findings: []string{finding}}, time.Unix(int64(60*i), 0))
	}
	if s := w.signals; len(s) != 2 || s[0].Refresh || !s[1].Refresh || s[1].Message != "redundancy is NO-SPARE: new" {
		t.Errorf("signals: %+v", s)
	}
}
