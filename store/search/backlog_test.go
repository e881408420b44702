package search

import (
	"testing"
	"time"
)

func TestIndexingYieldsToABacklog(t *testing.T) {
	for _, c := range []struct {
		arrived uint64
		delayed bool
		want    time.Duration
	}{{5000, false, 25 * time.Millisecond}, {5000, true, 200 * time.Millisecond}, {0, true, 25 * time.Millisecond}} {
		tick := make(chan time.Time, 1)
		tick <- time.Time{}
		p := &pace{tick: tick, before: 1, delayed: func(uint64) bool { return c.delayed }}
		if got := p.after(500, 20_000, 1+c.arrived); got != c.want {
			t.Errorf("%+v: waits %v", c, got)
		}
	}
}
