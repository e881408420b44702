package jobservice

import (
	"context"
	"time"

	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/site/service"
	"github.com/futago/futago/internal/task"
)

// applyPause is the time between two reads of a job session that this manager does not have yet.
const applyPause = 100 * time.Millisecond

// checkBindingEdit keeps an operator from editing a binding approval away.
func (s Service) checkBindingEdit(ctx context.Context, a service.Actor, id futago.JobID) error {
	if a.Admin {
		return nil
	}
	u, err := s.sealedUnit(ctx, id)
	if futago.CodeOf(err) == futago.CodeNotFound {
		return nil
	} else if err != nil {
		return err
	}
	return access.CheckApprover(&u, a.Name, "change this job unit, besides admins")
}

func (s Service) checkBindingOperation(ctx context.Context, a service.Actor, op futago.JobOperation) error {
	replica, err := s.Env.Replica()
	if err != nil {
		return err
	}
	v, err := replica.Store.Session(ctx, op.Session)
	// A standby or a new leader may not have applied the start yet.
	for tries := 10; futago.CodeOf(err) == futago.CodeNotFound && tries > 0; tries-- {
		if s.Term() != nil {
			tries = 0
		} else {
			task.Sleep(ctx, applyPause)
		}
		v, err = replica.Store.Session(ctx, op.Session)
	}
	if err != nil {
		return err
	}
	return access.CheckOperation(&v.Start, v.Jobs, op, a.Name)
}
