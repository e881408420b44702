package monitors

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/futago/futago/manager/internal/task"
)

func TestSlowQueriesLeaveASlot(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e, slow := New(t.Context(), task.Env{}, Options{}), &definition{}
		for range 20 {
			go func() {
				if done, err := e.awaitQuery(t.Context(), slow); err == nil {
					task.Sleep(t.Context(), 5*time.Second)
					done()
				}
			}()
		}
		time.Sleep(6 * time.Second)
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		done, err := e.awaitQuery(ctx, &definition{})
		if err != nil {
			t.Fatal(err)
		}
		done()
		time.Sleep(100 * time.Second)
		if len(e.queries)+len(e.slowQueries) > 0 {
			t.Error("a slot was not released")
		}
	})
}
