package agentservice

import (
	"cmp"
	"context"
	"crypto/sha256"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/run/fleet"
	"github.com/futago/futago/internal/site/service"
)

const tokenSequence = "enrolment tokens"

func (s Service) AgentPackages() fleet.Files { return s.Packages }

func (s Service) ClusterCA() []byte { return s.CA() }

func (s Service) EnrolmentTokens(ctx context.Context) ([]fleet.EnrolmentToken, error) {
	c, err := s.Catalog()
	if err != nil {
		return nil, err
	}
	return fleet.ListTokens(ctx, c.Reader, s.Env.Now())
}

// StoreToken returns the ID of a new token, which a request that can be repeated has chosen. Below cluster version 3 it stores nothing, because
// the other manager would ignore a revocation.
func (s Service) StoreToken(ctx context.Context, t futago.AgentToken) (string, error) {
	replica, err := s.Env.Replica()
	if err != nil {
		return "", err
	}
	t.ID = cmp.Or(t.ID, fleet.NewTokenID())
	actor := service.Actor{Name: t.CreatedBy, Local: true} // so a standby issues tokens too
	sum := sha256.Sum256([]byte(t.ID))
	copy(actor.Proposal[:], sum[:])
	// Apply remembers the proposals of this sequence, so a repeated request cannot undo a revocation.
	return t.ID, s.WriteRecords(ctx, actor, record.Configuration, func(b *record.Batch) error {
		return fleet.AddToken(ctx, replica.Records(), b, t, s.Env.Expiry())
	})
}

// hasToken answers only on the leader, whose replica is up to date.
func (s Service) hasToken(ctx context.Context, id string) (bool, error) {
	replica, err := s.Env.Replica()
	if err = cmp.Or(s.Leads(), err); err == nil {
		err = replica.Raft.VerifyRead(ctx)
	}
	if err != nil {
		return false, err
	}
	_, found, err := fleet.Tokens.Get(ctx, replica.Records(), id)
	return found, err
}

// CheckRevocation refuses an enrolment token that was revoked.
func (s Service) CheckRevocation(ctx context.Context, t futago.AgentToken) error {
	if !fleet.Stored(t) {
		return nil
	}
	if found, err := s.hasToken(ctx, t.ID); found || err != nil {
		return err
	}
	return futago.Errorf(futago.CodeUnauthorized, "token %s was revoked", t.ID).WithAction("issue another (futago token agent)")
}

func (s Service) RevokeEnrolmentToken(ctx context.Context, a service.Actor, id string) error {
	replica, err := s.Env.Replica()
	if err != nil {
		return err
	}
	if repeated, err := replica.Store.Remembered(ctx, a.Proposal); repeated || err != nil {
		return err
	}
	return s.WriteRecords(ctx, a, tokenSequence, func(b *record.Batch) error {
		if _, found, err := fleet.Tokens.Get(ctx, replica.Records(), id); !found {
			return cmp.Or[error](err, futago.Errorf(futago.CodeNotFound, "enrolment token %q does not exist, or is already revoked or expired", id).WithAction("see futago agent tokens"))
		}
		fleet.Tokens.Delete(b, id)
		return nil
	})
}
