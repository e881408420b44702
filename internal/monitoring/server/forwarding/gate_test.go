package forwarding

import (
	"context"
	"testing"
	"testing/synctest"
	"time"
)

func TestDrainReportsAPageInFlight(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var g Gate
		g.enter()
		time.AfterFunc(3*time.Second, g.leave)
		for _, want := range []bool{false, true} {
			ctx, cancel := context.WithTimeout(t.Context(), 2*time.Second)
			drained := g.Drain(ctx)
			if drained != want {
				t.Errorf("drained: %t, want %t", drained, want)
			}
			cancel()
		}
	})
}
