package tier

import (
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
)

func TestOnlyAStallDuringTheSilenceCounts(t *testing.T) {
	const heartbeat = 200 * time.Millisecond
	fault := time.Now()
	change := futago.Switch{At: fault.Add(350 * time.Millisecond), Detect: futago.Duration(300 * time.Millisecond), Elect: futago.Duration(50 * time.Millisecond)}
	for began, want := range map[time.Duration]time.Duration{
		-5 * time.Second:        0,
		-450 * time.Millisecond: 50 * time.Millisecond,
		0:                       100 * time.Millisecond,
		300 * time.Millisecond:  0,
	} {
		from := fault.Add(began)
		s := Stalls{stalls: []Period{{from, from.Add(100 * time.Millisecond)}}}
		got := s.longest(Silence(change, heartbeat))
		if got != want {
			t.Errorf("a stall that began %s after the fault counts for %s, want %s", began, got, want)
		}
	}
}
