package controller

import (
	"testing"
	"time"

	"github.com/futago/futago/internal/host/controllerlink"
)

func TestLapses(t *testing.T) {
	var l lapses
	for _, step := range []struct {
		term    uint64
		at, gap int
	}{
		{2, 1, 0},
		{2, 2, 0},
		{2, 7, 3},
		{2, 20, 0},  // too soon after the last event
		{3, 100, 0}, // a failover
		{3, 103, 1},
	} {
		now := controllerlink.Instant(0).After(time.Duration(step.at) * time.Second)
		if got := l.renewed(step.term, now, now.After(2*time.Second)); got != time.Duration(step.gap)*time.Second {
			t.Errorf("%+v: %s", step, got)
		}
	}
}
