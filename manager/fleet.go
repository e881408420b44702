package manager

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/httpapi"
	"github.com/futago/futago/internal/private"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/run/fleet"
)

// fleetService serves the agents' packages and keeps their enrolment tokens.
type fleetService struct{ base service }

const tokenSequence = "enrolment tokens"

func (s fleetService) AgentPackages() fleet.Files { return fleet.FilesOf(s.base.m.cfg.DataDir) }

func (s fleetService) ClusterCA() []byte { return s.base.m.dir.Keys().CACertPEM() }

func (s fleetService) EnrolmentTokens(ctx context.Context) ([]fleet.EnrolmentToken, error) {
	c, err := s.base.catalog()
	if err != nil {
		return nil, err
	}
	return fleet.ListTokens(ctx, c.Reader, s.base.m.now())
}

// storeToken returns the ID of a new token, which a request that can be repeated has chosen. Below cluster version 3 it stores nothing, because
// the other manager would ignore a revocation.
func (s fleetService) storeToken(ctx context.Context, t futago.AgentToken) (string, error) {
	const maxIrrevocable = 7 * 24 * time.Hour
	m := s.base.m
	ses, err := m.session()
	if err != nil {
		return "", err
	}
	if ses.machine.Version(private.Key{}) < clusterversion.V3 && t.ExpiresAt.Sub(m.now()) <= maxIrrevocable {
		return rand.Text(), nil
	}
	if err := m.requireVersion(ctx, clusterversion.V3); err != nil {
		return "", err
	}
	t.ID = cmp.Or(t.ID, fleet.NewTokenID())
	actor := httpapi.Actor{Name: t.CreatedBy, Local: true} // so a standby issues tokens too
	sum := sha256.Sum256([]byte(t.ID))
	copy(actor.Proposal[:], sum[:])
	// Apply remembers the proposals of this sequence, so a repeated request cannot undo a revocation.
	return t.ID, s.base.writeRecords(ctx, actor, record.Configuration, func(b *record.Batch) error {
		return fleet.AddToken(ctx, ses.replica.Records(), b, t, m.taskEnv().Expiry())
	})
}

// hasToken answers only on the leader, whose replica is up to date.
func (s fleetService) hasToken(ctx context.Context, id string) (bool, error) {
	c, err := s.base.catalog()
	if err = cmp.Or(s.base.leads(), err); err == nil {
		err = s.base.VerifyRead(ctx)
	}
	if err != nil {
		return false, err
	}
	_, found, err := fleet.Tokens.Get(ctx, c.Reader, id)
	return found, err
}

func (s fleetService) checkRevocation(ctx context.Context, t futago.AgentToken) error {
	if !fleet.Stored(t) {
		return nil
	}
	if found, err := s.hasToken(ctx, t.ID); found || err != nil {
		return err
	}
	return futago.Errorf(futago.CodeUnauthorized, "token %s was revoked", t.ID).WithAction("issue another (futago token agent)")
}

func (s fleetService) RevokeEnrolmentToken(ctx context.Context, a httpapi.Actor, id string) error {
	ses, err := s.base.m.session()
	if err != nil {
		return err
	}
	if repeated, err := ses.store.Remembered(ctx, private.Key{}, a.Proposal); repeated || err != nil {
		return err
	}
	return s.base.writeRecords(ctx, a, tokenSequence, func(b *record.Batch) error {
		if _, found, err := fleet.Tokens.Get(ctx, ses.replica.Records(), id); !found {
			return cmp.Or[error](err, futago.Errorf(futago.CodeNotFound, "enrolment token %q does not exist, or is already revoked or expired", id).WithAction("see futago agent tokens"))
		}
		fleet.Tokens.Delete(b, id)
		return nil
	})
}
