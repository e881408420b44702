package coordinator

import (
	"slices"
	"time"

	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/failover/placement"
	"github.com/futago/futago/internal/futago"
)

// concludeOrders returns the steps that record the outcomes of a pair's starts, stops and moves,
// so that a later change of the group does not alter them. The caller holds mu.
func (c *Coordinator) concludeOrders(p *pair, now time.Time) (steps []placement.Step) {
	var heard *Status
	for _, state := range p.world.States {
		order, isPending := groupdef.Pending(&state)
		i := slices.IndexFunc(p.world.Groups, func(g futago.Group) bool { return isPending && g.Name == state.Group })
		if i < 0 {
			continue
		}
		if heard == nil {
			heard = new(c.statusOf(p))
		}
		g := futago.GroupStatus{Group: p.world.Groups[i], State: state}
		if !p.OfManagers() {
			nodes := p.Hosts()
			g.Nodes = nodes[:]
		}
		heard.Fill(&g)
		if groupdef.Conclude(&state, order.Judge(&g, now.Sub(groupdef.PhaseSince(&g)))) {
			state.Step++
			steps = append(steps, placement.Step{Group: &state})
		}
	}
	return steps
}
