package groupdef

import (
	"github.com/futago/futago/internal/futago"
)

// MayOverlap reports whether a resource does no harm if it outlasts its lease. The kernel silences an
// address then, and with it a virtual service. For a program, its definition has to say so.
func MayOverlap(r *futago.GroupResource) bool {
	return r.Address != nil || r.VirtualService != nil || r.MayOverlap
}

// AllMayOverlap reports whether a group may start on one host while the other is still stopping it.
func AllMayOverlap(g *futago.Group) bool {
	for i := range g.Resources {
		if !MayOverlap(&g.Resources[i]) {
			return false
		}
	}
	return len(g.Resources) > 0
}
