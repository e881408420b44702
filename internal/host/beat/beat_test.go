package beat

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestWaitsEndOnTheBeat(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const ms = time.Millisecond
		time.Sleep(30 * ms)
		for wait, want := range map[time.Duration]time.Duration{10 * ms: 10 * ms, 70 * ms: 70 * ms, 100 * ms: 70 * ms, 275 * ms: 270 * ms} {
			got := Shorten(wait, 100*ms)
			if got != want {
				t.Errorf("a wait of %s became %s, want %s", wait, got, want)
			}
		}
		start := time.Now()
		<-After(100 * ms)
		<-After(100 * ms)
		if time.Since(start) != 170*ms {
			t.Errorf("two beats took %s", time.Since(start))
		}
	})
}
