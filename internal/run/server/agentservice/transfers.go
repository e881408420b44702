package agentservice

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/run/fleet"
	"github.com/futago/futago/internal/run/server/agents"
)

// granted returns the step of a transfer that a run is. Nobody but the
// agent that was granted the run may take it, and only while it runs.
func (s Service) granted(ctx context.Context, a futago.Agent, run, step string) (*futago.JobTransfer, error) {
	replica, err := s.Env.Replica()
	if err != nil {
		return nil, err
	}
	if !replica.Raft.Acting() { // it may not know of the grant yet
		return nil, s.OfLeader(agents.ErrNotLeading)
	}
	r, err := replica.Store.Run(ctx, run)
	if err != nil {
		return nil, err
	}
	var task futago.JobTask
	if r.Batch.Order.Task != nil {
		err = json.Unmarshal(r.Batch.Order.Task, &task)
	}
	if err != nil || r.State != futago.RunStateGranted || r.Agent != a.ID || task.Transfer == nil || task.Transfer.Step != step {
		return nil, futago.Errorf(futago.CodeForbidden, "agent %s has no run %s in progress that would %s files", a.Name, run, step)
	}
	return task.Transfer, nil
}

func (s Service) PutAgentFile(ctx context.Context, a futago.Agent, run, part string, size, whole int64, data io.Reader) error {
	_, err := s.granted(ctx, a, run, futago.JobSend)
	if err != nil {
		return err
	}
	if err := s.Transfers.Put(run, part, size, whole, data); err != nil {
		return fmt.Errorf("manager %s: %w", s.Env.Member, err)
	}
	if s.Alone() {
		return nil
	}
	return s.Transfers.Replicate(ctx, run, part, size, whole)
}

func (s Service) AgentFile(ctx context.Context, a futago.Agent, run, part string) (io.ReadCloser, int64, error) {
	t, err := s.granted(ctx, a, run, futago.JobReceive)
	if err != nil {
		return nil, 0, err
	}
	if d, served := fleet.DeliveryOf(t); served {
		return s.Packages.Part(d, part)
	}
	f, err := s.Transfers.Open(t.Sender, part)
	if futago.CodeOf(err) == futago.CodeNotFound {
		if err = s.Transfers.Fetch(ctx, t.Sender, part); err == nil {
			f, err = s.Transfers.Open(t.Sender, part)
		}
	}
	peer := s.Env.Member.Peer()
	switch code := futago.CodeOf(err); {
	case code == futago.CodeNotFound:
		err = futago.Errorf(code, "the managers no longer have the files of run %s", t.Sender).WithAction("restart the whole transfer")
	case code == futago.CodeUnavailable && s.Alone():
		err = futago.Errorf(futago.CodeNotFound, "the files of run %s can only be on manager %s, which is unreachable", t.Sender, peer).
			WithAction("start that manager, or restart the whole transfer")
	}
	if err != nil {
		return nil, 0, err
	}
	info, err := f.Stat()
	if err != nil {
		return nil, 0, errors.Join(err, f.Close())
	}
	return f, info.Size(), nil
}
