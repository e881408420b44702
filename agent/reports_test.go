package agent

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/agent/runs"
)

func TestReporter_PollsWhenTheManagerAsks(t *testing.T) {
	for action, want := range map[string]time.Duration{"poll first, then repeat this": time.Second, "ask the other manager": runs.Patience} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), runs.Patience)
			defer cancel()
			r := reporter{unseen: make(chan struct{})}
			time.AfterFunc(time.Second, func() { r.note(futago.Errorf(futago.CodeUnavailable, "not now").WithAction("%s", action)) })
			began := time.Now()
			r.untilPollWanted(ctx, func(ctx context.Context) { <-ctx.Done() })
			if took := time.Since(began); took != want {
				t.Errorf("%s: the next poll came after %s, want %s", action, took, want)
			}
		})
	}
}
