package history

import (
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/futago/futago/internal/task"
)

func TestFlushWarnsOfUncommittedSamples(t *testing.T) {
	for _, c := range []struct {
		name   string
		queued bool
		age    time.Duration
	}{
		{name: "idle", age: maxStall},
		{name: "slow", queued: true},
		{name: "stalled", queued: true, age: maxStall},
	} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var log strings.Builder
				env := task.Env{Now: time.Now, Log: slog.New(slog.NewTextHandler(&log, nil))}
				r := NewRecorder(t.Context(), env, nil, Counter(prometheus.NewRegistry()))
				if c.queued {
					r.Add(sample("n1", "", time.Now(), 1))
				}
				time.Sleep(c.age)
				r.Flush(t.Context())
				warned := strings.Contains(log.String(), "may be lost")
				if warned != c.queued {
					t.Errorf("a sample is queued: %t; the log has %q", c.queued, &log)
				}
			})
		})
	}
}
