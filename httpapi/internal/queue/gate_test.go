package queue

import (
	"context"
	"errors"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

func TestGate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var g Gate
		var all sync.WaitGroup
		began := time.Now()
		for range 3 * gateWidth {
			all.Go(func() {
				leave, err := g.Enter(t.Context(), "greedy")
				if err != nil {
					t.Error(err)
					return
				}
				time.Sleep(time.Second)
				leave()
			})
		}
		synctest.Wait()
		impatient, cancel := context.WithTimeout(t.Context(), time.Millisecond)
		defer cancel()
		if _, err := g.Enter(impatient, "greedy"); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("one too many: %v", err)
		}
		leave, err := g.Enter(t.Context(), "other")
		if err != nil || time.Since(began) >= time.Second {
			t.Fatalf("another had to wait for %s, %v", time.Since(began), err)
		}
		leave()
		all.Wait()
		if took := time.Since(began); took != 3*time.Second || len(g.lines) != 0 {
			t.Errorf("all were served after %s, and %d lines are left", took, len(g.lines))
		}
	})
}
