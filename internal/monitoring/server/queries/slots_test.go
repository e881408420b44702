package queries

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/futago/futago/internal/task"
)

func TestSlowQueriesLeaveASlot(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, slow := newSlots(), new(atomic.Bool)
		for range 20 {
			go func() {
				if done, err := s.await(t.Context(), slow); err == nil {
					task.Sleep(t.Context(), 5*time.Second)
					done()
				}
			}()
		}
		time.Sleep(6 * time.Second)
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		done, err := s.await(ctx, new(atomic.Bool))
		if err != nil {
			t.Fatal(err)
		}
		done()
		time.Sleep(100 * time.Second)
		if len(s.all)+len(s.slow) > 0 {
			t.Error("a slot was not released")
		}
	})
}
