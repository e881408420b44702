package groupdef

import (
	"slices"

	"github.com/futago/futago/internal/futago"
)

// SharedDisk returns a resource whose data two hosts would destroy by running it together: the mount of a
// block device, or a virtual machine. It returns "" if there is none, or a mirror keeps the hosts' copies apart.
func SharedDisk(g *futago.Group) string {
	if slices.ContainsFunc(g.Resources, func(r futago.GroupResource) bool { return r.DRBD != nil }) {
		return ""
	}
	for i := range g.Resources {
		r := &g.Resources[i]
		if r.VM != nil || r.Mount != nil && blockDevice(r.Mount.Device) != "" {
			return r.Name
		}
	}
	return ""
}
