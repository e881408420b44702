package manager

import (
	"context"

	"github.com/futago/futago/httpapi"
	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/futago"
)

// checkBindingEdit keeps an operator from editing a binding approval away.
func (s backend) checkBindingEdit(ctx context.Context, a httpapi.Actor, id futago.JobID) error {
	if access.IsAdmin(ctx) {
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

func (s backend) checkBindingOperation(ctx context.Context, a httpapi.Actor, op futago.JobOperation) error {
	ses, err := s.m.session()
	if err != nil {
		return err
	}
	v, err := ses.store.Session(ctx, op.Session)
	// A standby or a new leader may not have applied the start yet.
	for tries := 10; futago.CodeOf(err) == futago.CodeNotFound && tries > 0; tries-- {
		if ses.raft.Acting() {
			tries = 0
		} else {
			sleep(ctx, changePause)
		}
		v, err = ses.store.Session(ctx, op.Session)
	}
	if err != nil {
		return err
	}
	return access.CheckOperation(&v.Start, v.Jobs, op, a.Name)
}
