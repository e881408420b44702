package udp

import (
	"testing"
	"time"
)

func TestLoop_PausesOnlyInAFloodWithALargeBuffer(t *testing.T) {
	for _, c := range []struct {
		buffer, arrived int
		within          time.Duration
		want            bool
	}{
		{floodBuffer, 2 * floodDatagrams, 2 * floodPause, true},
		{floodBuffer, 2*floodDatagrams - 1, 2 * floodPause, false},
		{floodBuffer, 1, floodPause / 100, false},
		{floodBuffer, 1000, time.Hour, false},
		{floodBuffer - 1, 1000, floodPause, false},
	} {
		l := &loop{c: &Conn{granted: c.buffer}, arrived: c.arrived, since: time.Now()}
		if got := l.floods(l.since.Add(c.within)); got != c.want {
			t.Errorf("%+v: %t", c, got)
		}
	}
}
