package rule

import (
	"testing"
	"time"
)

func TestEveryFactIsNeeded(t *testing.T) {
	for bits := range 16 {
		f := Facts{Met: bits&1 != 0, Holder: bits&2 != 0, Current: bits&4 != 0, PeerEnded: bits&8 != 0}
		if f.MayGoAlone() != (bits == 15) || (f.Refusal("a") == nil) != (bits&7 == 7) {
			t.Errorf("%+v: alone %t, refusal %v", f, f.MayGoAlone(), f.Refusal("a"))
		}
	}
}

func TestPaused(t *testing.T) {
	before := time.Now()
	for gap, want := range map[time.Duration]bool{0: false, PauseLimit: false, PauseLimit + 1: true, -PauseLimit - 1: true} {
		wallOnly := before.Round(0).Add(gap)
		if Paused(before, wallOnly) != want || Paused(before, before.Add(gap)) != want {
			t.Errorf("a gap of %s: want paused = %t", gap, want)
		}
	}
}
