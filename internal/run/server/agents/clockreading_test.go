package agents

import (
	"testing"
	"time"
)

func TestClockReadingIgnoresDelays(t *testing.T) {
	const ms = time.Millisecond
	var reading clockReading
	now := time.Date(2027, 1, 4, 0, 0, 0, 0, time.UTC)
	for _, poll := range []struct {
		what                  string
		after, measured, want time.Duration
	}{
		{"the first", 0, -40 * ms, -40 * ms},
		{"a faster poll", time.Second, -2 * ms, -2 * ms},
		{"a delayed poll", time.Second, -300 * ms, -2 * ms},
		{"a drift", readingLife, -9 * ms, -9 * ms},
		{"a step back", time.Second, -3 * time.Second, -3 * time.Second},
		{"a step forward", time.Second, time.Minute, time.Minute},
	} {
		now = now.Add(poll.after)
		reading.add(poll.measured, now)
		if reading.offset != poll.want {
			t.Errorf("after %s: got %s, want %s", poll.what, reading.offset, poll.want)
		}
	}
}
