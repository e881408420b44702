package tasktest

import (
	"context"
	"errors"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/monitoring/discovery/sweep"
)

// SweepFunc stands in for the leader's probes of discovery.
type SweepFunc func(context.Context, *sweep.Request) (sweep.Reply, error)

// OnSweep sets what the leader's probes find from now on.
func (s *Sim) OnSweep(f SweepFunc) { s.sweeper.Store(&f) }

func (t *Term) probe(ctx context.Context, via futago.FacilityID, q *sweep.Request) (sweep.Reply, error) {
	if via != "" {
		return t.Monitors.Probe(ctx, via, q)
	} else if f := t.process.sim.sweeper.Load(); f != nil {
		return (*f)(ctx, q)
	}
	return sweep.Reply{}, errors.New("the test has not called OnSweep")
}
