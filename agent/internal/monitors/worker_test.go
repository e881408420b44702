package monitors

import (
	"testing"

	"github.com/futago/futago/internal/monitoring"
)

func TestSendable_LargeScrapeFails(t *testing.T) {
	r := sendable(monitoring.Result{{Samples: &monitoring.Samples{Series: make([]byte, maxReport), Kept: 7}}})
	if s := r[0].Samples; r[0].Outcome != monitoring.Failed || s == nil || len(s.Series) > 0 || s.Kept != 7 {
		t.Errorf("got %s: %s", r[0].Outcome, r[0].Message)
	}
}
