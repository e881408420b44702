package serve

import (
	"context"
	"io"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/run/runlog"
)

// RunLog returns the packed log of a run that has ended, or why there is none.
func (s Agents) RunLog(ctx context.Context, run *futago.Run) (io.ReadCloser, *futago.Fact) {
	packed, missing := s.Logs().Open(ctx, run)
	if packed == nil {
		return nil, missing
	}
	masked, err := s.maskUnsealed(ctx, run.Name, packed)
	if err != nil {
		_ = packed.Close() // it was only read
		return nil, fact.Of(err)
	}
	return masked, missing
}

// maskUnsealed reads the order again, because the caller has it only with its secrets masked.
func (s Agents) maskUnsealed(ctx context.Context, name string, packed io.ReadCloser) (io.ReadCloser, error) {
	replica, err := s.Env.Replica()
	if err != nil {
		return nil, err
	}
	stored, err := replica.Store.Run(ctx, name)
	if err != nil {
		return nil, err
	}
	return runlog.UnsealedOf(&stored.Batch.Order).MaskLog(packed)
}

// PutRunLog stores the log of a run that has ended. Only the agent that was granted the run may send it.
func (s Agents) PutRunLog(ctx context.Context, a futago.Agent, name string, size int64, packed io.Reader) error {
	if s.Term() == nil { // it may not know of the run yet
		return s.notLeading()
	}
	replica, err := s.Env.Replica()
	if err != nil {
		return err
	}
	run, err := replica.Store.Run(ctx, name)
	if err != nil {
		return err
	}
	if run.Agent != a.ID || !run.State.Over() {
		return futago.Errorf(futago.CodeForbidden, "agent %s has not finished run %s", a.Name, name)
	}
	return s.Logs().Receive(ctx, &run, size, packed)
}
