package history

import (
	"context"
	"time"

	"github.com/futago/futago/internal/metric/timeseries"
	"github.com/futago/futago/internal/monitoring/report"
	"github.com/futago/futago/internal/task"
)

// settleInterval is how often the leader looks for hours to store.
const settleInterval = time.Minute

// Settler is the leader task that stores each check's availability day by day.
type Settler struct{ Env task.Env }

// Run works until ctx is done. It catches up with a backlog, as after an upgrade, in half of its time.
func (s Settler) Run(ctx context.Context) {
	s.Env.Loop(ctx, "availability", func(ctx context.Context, r *task.Replica) error {
		for pause := expiryInterval; ; {
			select {
			case <-time.After(pause):
			case <-r.Closed:
				return nil
			case <-ctx.Done():
				return nil
			}
			began := time.Now()
			wrote, err := s.step(ctx, r)
			if err != nil {
				return err
			}
			pause = settleInterval
			if wrote {
				pause = max(time.Since(began), task.MinWait)
			}
		}
	})
}

func (s Settler) step(ctx context.Context, r *task.Replica) (wrote bool, _ error) {
	nodes, err := r.Repository(ctx)
	if err != nil {
		return false, err
	}
	b, err := report.Settle(ctx, timeseries.Source{DB: r.Metrics, Nodes: nodes}, s.Env.Expiry())
	if err != nil || len(b.Writes) == 0 {
		return false, err
	}
	return true, s.Env.RecordLog(r).Write(ctx, b)
}
