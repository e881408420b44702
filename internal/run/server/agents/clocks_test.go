package agents

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestSkewIsMeasuredAgainstTheManagersTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld()
		l := w.list()
		var behind time.Duration
		l.o.Now = func() time.Time { return time.Now().Add(-behind) }
		l.Begin()
		h := newHost(t, w, l, "hosta", "192.0.2.1")
		for _, c := range [][2]time.Duration{{time.Hour, time.Hour}, {-time.Hour, -time.Hour}, {5 * time.Second, 0}} {
			behind, h.poll.Now = c[0], time.Now()
			h.must()
			if got, found := l.Skews()["hosta"]; !found || got != c[1] {
				t.Errorf("an agent that is %s ahead has the skew %s", c[0], got)
			}
		}
	})
}
