package manager

import (
	"context"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/run/server/agents"
)

// FileFound implements [agents.Runs].
func (o orders) FileFound(ctx context.Context, _ futago.Agent, f futago.FileFound) error {
	s := o.m.triggerRunner()
	if s == nil {
		return agents.ErrNotLeading
	}
	return s.FileFound(ctx, f)
}

// Watches implements [agents.Runs].
func (o orders) Watches(nodes []futago.FacilityID) (w futago.WatchOrder, known bool) {
	if r := o.m.triggerRunner(); r != nil {
		return r.Watches(nodes)
	}
	return w, false
}
