package monitors

import (
	"fmt"
	"testing"

	"github.com/futago/futago/internal/monitoring"
)

func TestSendable_LargeScrapeFails(t *testing.T) {
	r := sendable(monitoring.Selection{}, monitoring.Result{{Samples: &monitoring.Samples{Series: make([]byte, maxReport), Kept: 7}}})
	if s := r[0].Samples; r[0].Outcome != monitoring.Failed || s == nil || len(s.Series) > 0 || s.Kept != 7 {
		t.Errorf("got %s: %s", r[0].Outcome, r[0].Message)
	}
}

func TestLongNamesFitInAReport(t *testing.T) {
	for include, want := range map[monitoring.Pattern]int{"": 2000, "0x$": 200} {
		var r monitoring.Result
		for i := range 2000 {
			r = append(r, monitoring.Item{Key: fmt.Sprintf("%0900dx", i)})
		}
		if got := len(sendable(monitoring.Selection{Include: include}, r.Bounded())); got != want {
			t.Errorf("include %q: got %d items, want %d", include, got, want)
		}
	}
}
