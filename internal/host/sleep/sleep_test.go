package sleep

import (
	"context"
	"testing"
	"testing/synctest"
	"time"
)

func TestFor(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), 3*time.Second)
		defer cancel()
		began := time.Now()
		if !For(ctx, 2*time.Second) || For(ctx, 2*time.Second) || time.Since(began) != 3*time.Second {
			t.Errorf("the waits have ended after %s", time.Since(began))
		}
	})
}
