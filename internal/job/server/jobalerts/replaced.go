package jobalerts

import (
	"context"

	"github.com/futago/futago/internal/fact/workfact"
	"github.com/futago/futago/internal/job/server/ledger"
	"github.com/futago/futago/internal/job/work"
)

// noteReplaced marks the unfinished work whose file has been replaced, so that its alert advises no retry.
func (r *round) noteReplaced(ctx context.Context) error {
	for _, x := range r.where(func(x *work.Record) bool { return x.IsArrival() && x.Unfinished() && !x.LacksFile() }) {
		file, err := r.ledger().FileState(ctx, x)
		if err != nil || r.full() {
			return err
		}
		if file != ledger.FileReplaced {
			continue
		}
		err = r.update(ctx, x, nil, func() error {
			x.Obstacle = workfact.Replaced.New()
			return nil
		})
		if err != nil {
			return err
		}
	}
	return nil
}
