package agent

import (
	"context"
	"io"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/futago/futago/agent/runs"
	"github.com/futago/futago/internal/client"
)

func TestReporter_PollsWhenTheManagerAsks(t *testing.T) {
	for problem, want := range map[string]time.Duration{
		`"detail": "any wording", "fact": {"code": "poll-first"}`:       time.Second,
		`"detail": "any wording", "fact": {"code": "lost-history-run"}`: time.Second,
		`"detail": "not now", "action": "ask the other manager"`:        runs.Patience,
	} {
		body := strings.NewReader(`{"status": 503, "code": "unavailable", ` + problem + `}`)
		_, refusal := client.Refused(&http.Response{StatusCode: http.StatusServiceUnavailable, Body: io.NopCloser(body)})
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), runs.Patience)
			defer cancel()
			r := reporter{unseen: make(chan struct{})}
			time.AfterFunc(time.Second, func() { r.note(refusal) })
			began := time.Now()
			r.untilPollWanted(ctx, func(ctx context.Context) { <-ctx.Done() })
			if took := time.Since(began); took != want {
				t.Errorf("%s: the next poll came after %s, want %s", problem, took, want)
			}
		})
	}
}
