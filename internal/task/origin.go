package task

import (
	"context"

	"github.com/futago/futago/internal/event/origin"
	"github.com/futago/futago/internal/replica/record"
)

// OriginGate returns what judges the origins of events now, or nil if that does not apply yet.
func (r *Replica) OriginGate(ctx context.Context) (*origin.Gate, error) {
	applies, err := record.Migrated(ctx, r.Records(), origin.Migration)
	if err != nil || !applies {
		return nil, err
	}
	nodes, err := r.Repository(ctx)
	return &origin.Gate{Nodes: nodes, Settings: r.Machine.Settings()}, err
}
