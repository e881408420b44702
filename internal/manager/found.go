package manager

import (
	"github.com/futago/futago/internal/futago"
)

// Watches implements [agents.Runs].
func (o orders) Watches(nodes []futago.FacilityID) (w futago.WatchOrder, known bool) {
	if r := o.m.triggerRunner(); r != nil {
		return r.Watches(nodes)
	}
	return w, false
}
