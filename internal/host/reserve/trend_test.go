package reserve

import (
	"testing"
	"time"
)

func TestTrend(t *testing.T) {
	var trend Trend
	want := map[int64]int{0: 0, 1: 10, 48: 8, 60: 16, 72: 0}
	for hour := range int64(73) { // one unit an hour, for two days
		got := trend.Observe(time.Unix(hour*3600, 0), 240-min(hour, 48))
		if days, ok := want[hour]; ok && got != days {
			t.Errorf("hour %d: %d days, want %d", hour, got, days)
		}
	}
}
