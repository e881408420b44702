package machine

import (
	"context"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/clusterversion"
)

// Version returns the committed cluster version.
func (m *Machine) Version() clusterversion.Version { return m.committedVersion.Load() }

func (m *Machine) loadVersion(ctx context.Context) error {
	b, err := m.store.State(ctx, clusterversion.StateName)
	if err == nil {
		m.version, err = clusterversion.Decode(b)
	}
	return err
}

// raiseVersion stops this member if it does not know the rules of version to.
func (t *transaction) raiseVersion(to clusterversion.Version, now time.Time) error {
	if to > clusterversion.Supported {
		return futago.Errorf(futago.CodeIncompatible, "the cluster is at version %d, and this build supports up to %d", to, clusterversion.Supported).
			WithAction("install Futago %s or newer on this member and restart it", clusterversion.Release(to))
	}
	if to <= t.m.version {
		return nil
	}
	if t.m.version < clusterversion.V5 && to >= clusterversion.V5 {
		if err := t.tx.BeginJobDays(now); err != nil {
			return err
		}
	}
	if t.m.version < clusterversion.V6 && to >= clusterversion.V6 {
		if err := t.tx.BeginBegunDays(now); err != nil {
			return err
		}
	}
	if t.m.version < clusterversion.V7 && to >= clusterversion.V7 {
		if err := t.markHeldSessions(); err != nil {
			return err
		}
	}
	t.m.version = to
	return t.tx.PutState(clusterversion.StateName, clusterversion.Encode(to))
}
