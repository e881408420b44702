package host

import (
	"github.com/futago/futago/internal/fact/groupfact"
	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/failover/owned"
	"github.com/futago/futago/internal/futago"
)

// writeOwned tells the agent on this host which units and mounts it must leave to the groups.
// A failure only costs a needless alert, so it stops nothing.
func (h *Host) writeOwned() {
	var definitions []futago.Group
	for _, g := range h.all() {
		g.mu.Lock()
		definitions = append(definitions, g.def, g.order.Group) // they differ until a change is applied
		g.mu.Unlock()
	}
	resources := owned.Resources{
		Units:  groupdef.NamesOf(groupfact.OwnedUnit, definitions),
		Mounts: groupdef.NamesOf(groupfact.OwnedMountPoint, definitions),
	}
	h.journal.mu.Lock()
	err := resources.Write(h.journal.dir)
	h.journal.mu.Unlock()
	if err != nil {
		h.again.error("cannot list the groups' units and mounts for the agent", "err", err)
	}
}
