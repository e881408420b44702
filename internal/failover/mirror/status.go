package mirror

import (
	"slices"
	"strings"

	"github.com/futago/futago/internal/fact/groupfact"
	"github.com/futago/futago/internal/futago"
)

// Copy is one copy of a mirror, as it is shown to people.
type Copy struct {
	Host futago.MemberID
	// State is "current", "outdated" or "unknown".
	State string
	// DRBD has the role, the disk state and the connection state that the host reports.
	DRBD string
	// Faults is empty if the host reports that the mirror is in sync.
	Faults []*futago.Fact
}

// Copies describes both copies of a group's mirror. It returns nil for a group without one.
func Copies(g *futago.GroupStatus) (list []Copy) {
	if Of(&g.Group) == "" {
		return nil
	}
	var differs uint64
	for _, h := range slices.Sorted(slices.Values(g.HostList())) {
		list = append(list, describe(g, h))
		differs = max(differs, On(g, h).DiffersKiB)
	}
	if differs > 0 {
		standby := &list[len(list)-1]
		if g.State.Host == standby.Host {
			standby = &list[0]
		}
		standby.Faults = append(standby.Faults, groupfact.MirrorDiffers.New(differs, Of(&g.Group)))
	}
	return list
}

// On returns a host's report of its copy, or the zero value.
func On(g *futago.GroupStatus, h futago.MemberID) futago.MirrorCopy {
	for _, on := range g.On {
		if on.Host == h && on.Mirror.Resource == Of(&g.Group) {
			return on.Mirror
		}
	}
	return futago.MirrorCopy{}
}

// Peer returns the host that has the other copy.
func Peer(g *futago.GroupStatus, h futago.MemberID) futago.MemberID {
	for _, other := range g.HostList() {
		if other != h {
			return other
		}
	}
	return ""
}

func describe(g *futago.GroupStatus, h futago.MemberID) Copy {
	r, c := g.State.Mirror, On(g, h)
	d := Copy{Host: h, State: "current"}
	if c.Disk != "" {
		d.DRBD = c.Role + ", " + c.Disk + ", " + c.Connection
	}
	obstacle := Obstacle(r, h, c)
	if obstacle != nil {
		d.State = "unknown"
		d.Faults = append(d.Faults, obstacle)
	}
	if r.Outdated == h || r.Lost || reverted(r, h, c) || c.Disk == Outdated || c.Disk == Inconsistent {
		d.State = "outdated"
	}
	switch {
	case r.Outdated == h && c.Problem != nil:
		d.Faults = append(d.Faults, c.Problem)
	case r.Outdated == h && c.Disk == Diskless:
		d.Faults = append(d.Faults, groupfact.MirrorDisk.New(h, c.Disk))
	case r.Outdated == h && c.Stalled.D() >= StallLimit:
		d.Faults = append(d.Faults, groupfact.MirrorStalled.New(h))
	case c.Suspended:
		d.Faults = append(d.Faults, groupfact.MirrorSuspended.New())
	case c.Disk == Inconsistent && Resynchronises(c):
		d.Faults = append(d.Faults, groupfact.MirrorResync.New(c.Percent))
	case c.Disk != "" && c.Connection != Connected:
		d.Faults = append(d.Faults, groupfact.MirrorDisconnected.New())
	}
	if Contested(r, h, c) && c.Note.Alone {
		d.Faults = append(d.Faults, groupfact.MirrorProtected.New(g.Name, h, Peer(g, h)))
	}
	if c.NoteProblem != nil {
		d.Faults = append(d.Faults, groupfact.MirrorUnnoted.New(h, c.NoteProblem))
	}
	return d
}

// Resynchronises reports whether one copy is being updated from the other.
func Resynchronises(c futago.MirrorCopy) bool { return strings.Contains(c.Replication, "Sync") }
