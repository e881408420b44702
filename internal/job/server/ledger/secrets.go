package ledger

import (
	"context"

	"github.com/futago/futago/internal/job/work"
)

// HideSecrets applies [work.Record.HideSecrets] to the records that need it.
func (l Ledger) HideSecrets(ctx context.Context, records ...*work.Record) error {
	for _, r := range records {
		if len(r.LooksSecret()) == 0 {
			continue
		}
		u, err := l.Store.JobUnit(ctx, r.Unit)
		if err := ignoreNotFound(err); err != nil {
			return err
		}
		r.HideSecrets(&u)
	}
	return nil
}
