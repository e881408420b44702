package drill

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/sleep"
)

func TestPauseIsMeasuredToItsEnd(t *testing.T) {
	for _, c := range []struct {
		outage, target time.Duration
		want           string
	}{
		{2 * time.Second, 2500 * time.Millisecond, "2s [] true"},
		{4 * time.Second, 2500 * time.Millisecond, "4s [] false"},
		{time.Hour, 0, "11s [address 192.0.2.1, switching back] false"},
	} {
		synctest.Test(t, func(t *testing.T) {
			address, start := &marks{}, time.Now()
			w := &watcher{floating: map[string]*marks{"192.0.2.1": address}}
			go func() {
				for ; t.Context().Err() == nil; sleep.For(t.Context(), every) {
					w.writes.add(time.Now())
					if time.Since(start) >= c.outage {
						address.add(time.Now())
					}
				}
			}()
			time.Sleep(after)
			r := Report{BackPromise: futago.Duration(c.target), Redundant: 1}
			r.measureBack(t.Context(), w, start)
			if got := fmt.Sprint(r.BackMeasures[1].Pause.D(), r.Unavailable, r.Pass()); got != c.want {
				t.Errorf("an outage of %s: %s, want %s", c.outage, got, c.want)
			}
		})
	}
}
