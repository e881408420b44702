package groupdef

import (
	"slices"
	"strings"

	"github.com/futago/futago/internal/futago"
)

// Observable reports whether a host can be asked if a resource runs there.
func Observable(r *futago.GroupResource) bool { return r.Exec == nil || r.Exec.Status != "" }

// exclusiveAgents are the OCF agents that mount a disk, activate one, or run a virtual machine.
var exclusiveAgents = []string{"Filesystem", "LVM", "LVM-activate", "Raid1", "mdraid", "ZFS", "VirtualDomain", "Xen"}

// Exclusive reports whether a second copy of a resource would destroy data.
func Exclusive(r *futago.GroupResource) bool {
	return r.Mount != nil || r.DRBD != nil || r.VM != nil || slices.Contains(exclusiveAgents, agentName(r))
}

func agentName(r *futago.GroupResource) string {
	if r.OCF == nil {
		return ""
	}
	return r.OCF.Agent[strings.LastIndex(r.OCF.Agent, ":")+1:]
}

// Before returns the resources that start before r, directly or through others.
func Before(g *futago.Group, r *futago.GroupResource) (before []*futago.GroupResource) {
	for names := slices.Clone(r.After); len(names) > 0; names = names[1:] {
		i := slices.IndexFunc(g.Resources, func(o futago.GroupResource) bool { return o.Name == names[0] })
		if i >= 0 && !slices.Contains(before, &g.Resources[i]) {
			before = append(before, &g.Resources[i])
			names = append(names, g.Resources[i].After...)
		}
	}
	return before
}

// MountPoint returns the directory on which a resource mounts a file system, or "".
func MountPoint(r *futago.GroupResource) string {
	switch {
	case r.Mount != nil:
		return r.Mount.Path
	case agentName(r) == "Filesystem":
		return r.OCF.Params["directory"]
	}
	return ""
}
