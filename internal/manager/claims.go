package manager

import (
	"context"

	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/site/service"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/raftfsm/command"
)

// claimSequence has the batches that only carry a claim.
const claimSequence = "claims"

// recordsClaims reports whether every member knows claims. Until then, only the proposal's ID makes a repetition harmless.
func (s *session) recordsClaims() bool { return s.machine.Version() >= clusterversion.V9 }

// Claimed implements [service.Cluster].
func (s clusterService) Claimed(ctx context.Context, key command.ID, current bool) (*command.Claim, error) {
	ses, _ := s.m.session() // without one, the change reports why
	if ses == nil || !ses.recordsClaims() {
		return nil, nil //nolint:nilnil // the key is free
	}
	mayLag := !ses.raft.Acting() && ses.halted.Load() == nil
	if current && mayLag {
		if err := awaitCurrent(ctx, s.m, false); err != nil {
			return nil, err
		}
	}
	return ses.store.Claim(ctx, key)
}

// RecordClaim implements [service.Cluster].
func (s clusterService) RecordClaim(ctx context.Context, a service.Actor) error {
	ses, err := s.m.session()
	if err != nil || !ses.recordsClaims() {
		return err
	}
	a.Proposal = task.NewID()
	return s.m.services.WriteRecords(ctx, a, claimSequence, func(*record.Batch) error { return nil })
}
