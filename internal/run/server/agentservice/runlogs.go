package agentservice

import (
	"context"
	"io"

	"github.com/futago/futago/internal/futago"
)

// RunLog returns the packed log of a run that has ended, or why there is none.
func (s Service) RunLog(ctx context.Context, run *futago.Run) (io.ReadCloser, *futago.Fact) {
	return s.Logs.Open(ctx, run)
}

// PutRunLog stores the log of a run that has ended. Only the agent that was granted the run may send it.
func (s Service) PutRunLog(ctx context.Context, a futago.Agent, name string, size int64, packed io.Reader) error {
	if s.Term() == nil { // it may not know of the run yet
		return s.NotLeading()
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
	return s.Logs.Receive(ctx, &run, size, packed)
}
