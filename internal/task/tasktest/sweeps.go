package tasktest

import (
	"context"
	"errors"

	"github.com/futago/futago/internal/monitoring/discovery/sweep"
)

// SweepFunc stands in for the leader's probes of discovery.
type SweepFunc func(context.Context, *sweep.Request) (sweep.Reply, error)

// OnSweep sets what the leader's probes find from now on.
func (s *Sim) OnSweep(f SweepFunc) { s.sweeper.Store(&f) }

func (s *Sim) sweep(ctx context.Context, q *sweep.Request) (sweep.Reply, error) {
	f := s.sweeper.Load()
	if f == nil {
		return sweep.Reply{}, errors.New("the test has not called OnSweep")
	}
	return (*f)(ctx, q)
}
