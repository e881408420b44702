package queue

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"
)

func TestTurns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		all := make(Turns, 2)
		take := func(patience time.Duration) (func(), error) {
			ctx, cancel := context.WithTimeout(t.Context(), patience)
			defer cancel()
			return all.Take(ctx)
		}
		first, err := take(time.Second)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := take(time.Second); err != nil {
			t.Fatal(err)
		}
		if _, err := take(time.Second); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("a third one did not wait: %v", err)
		}
		time.AfterFunc(time.Second, first)
		if _, err := take(2 * time.Second); err != nil {
			t.Errorf("nobody followed the first: %v", err)
		}
	})
}
