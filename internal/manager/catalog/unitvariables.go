package catalog

import (
	"context"
	"reflect"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/secretvar"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/raftfsm/command"
)

// SealUnitVariables seals the variables of stored units that are secrets by their names.
// The task that seals start variables then finds the values that are passed to them.
var SealUnitVariables = task.Migration{Name: "named secrets of units", Version: clusterversion.V9, Run: sealUnitVariables}

func sealUnitVariables(ctx context.Context, m task.Migrating) error {
	units, err := m.Replica.Store.JobUnits(ctx)
	if err != nil {
		return err
	}
	for _, stored := range units {
		u, err := secretvar.Declared(stored).WithSecrets(func(v *futago.JobVariable) (string, error) {
			if futago.Secret(*v.Value).Sealed() {
				return *v.Value, nil
			}
			sealed, err := m.Keys.Seal(kinds.JobSecretPrefix + *v.Value)
			return sealed.Reveal(), err
		})
		if err == nil && !reflect.DeepEqual(u, stored) {
			err = m.Env.Propose(ctx, m.Replica, task.NewID(), &command.PutJobUnit{Unit: u})
		}
		if err != nil {
			return err
		}
	}
	return nil
}
