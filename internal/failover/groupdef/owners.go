package groupdef

import (
	"net/netip"
	"path"
	"slices"
	"strings"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/groupfact"
	"github.com/futago/futago/internal/futago"
)

// Thing is a disk, mount point, address, unit or virtual machine. On one pair, it belongs to one group.
type Thing struct {
	kind *fact.Kind
	// name is the same for all spellings.
	name string
}

// Fact names the thing.
func (t Thing) Fact() *futago.Fact { return t.kind.New(t.name) }

// IsAddress reports whether the thing is an address, which a host takes only if no other answers for it.
func (t Thing) IsAddress() bool { return t.kind == groupfact.OwnedAddress }

// Duplicate is a thing that two groups have, although both can run on one host. Group sorts before Other.
type Duplicate struct {
	Group, Other string
	Thing        Thing
}

// Duplicates returns those among groups, in the order of the list.
func Duplicates(all []futago.Group) (list []Duplicate) {
	type owner struct {
		group      *futago.Group
		mayOverlap bool
	}
	owners := map[Thing][]owner{}
	found := map[Duplicate]bool{}
	for i := range all {
		g := &all[i]
		for j := range g.Resources {
			r := &g.Resources[j]
			for _, t := range thingsOf(r) {
				mayOverlap := r.MayOverlap && t.kind == groupfact.OwnedUnit
				for _, o := range owners[t] {
					d := Duplicate{min(g.Name, o.group.Name), max(g.Name, o.group.Name), t}
					harmless := o.group == g || mayOverlap && o.mayOverlap || !ShareAHost(g, o.group)
					if !harmless && !found[d] {
						found[d] = true
						list = append(list, d)
					}
				}
				owners[t] = append(owners[t], owner{g, mayOverlap})
			}
		}
	}
	return list
}

// ShareAHost reports whether some host may run both groups. A group without hosts has both of its pair.
func ShareAHost(a, b *futago.Group) bool {
	inB := func(h futago.MemberID) bool { return slices.Contains(b.Hosts, h) }
	return a.Pair == b.Pair && (len(a.Hosts) == 0 || len(b.Hosts) == 0 || slices.ContainsFunc(a.Hosts, inB))
}

// Things returns all that a group owns.
func Things(g *futago.Group) (list []Thing) {
	for i := range g.Resources {
		list = append(list, thingsOf(&g.Resources[i])...)
	}
	return list
}

// NamesOf returns the sorted names of the things of one kind that groups own, such as [groupfact.OwnedUnit].
func NamesOf(kind *fact.Kind, groups []futago.Group) (names []string) {
	for i := range groups {
		for _, thing := range Things(&groups[i]) {
			if thing.kind == kind {
				names = append(names, thing.name)
			}
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

func thingsOf(r *futago.GroupResource) (list []Thing) {
	add := func(kind *fact.Kind, name string) {
		if name != "" {
			list = append(list, Thing{kind, name})
		}
	}
	switch {
	case r.Address != nil:
		add(groupfact.OwnedAddress, r.Address.Address.Addr().String())
	case r.Mount != nil:
		add(groupfact.OwnedDevice, blockDevice(r.Mount.Device))
	case r.Unit != nil:
		add(groupfact.OwnedUnit, unitName(r.Unit.Unit))
	case r.VM != nil:
		add(groupfact.OwnedMachine, r.VM.Domain)
	case agentName(r) == "Filesystem":
		add(groupfact.OwnedDevice, blockDevice(r.OCF.Params["device"]))
	case agentName(r) == "IPaddr2", agentName(r) == "IPaddr":
		address, err := netip.ParseAddr(r.OCF.Params["ip"])
		if err == nil {
			add(groupfact.OwnedAddress, address.String())
		}
	}
	if MountPoint(r) != "" {
		add(groupfact.OwnedMountPoint, path.Clean(MountPoint(r)))
	}
	return list
}

// unitName drops the suffix that systemctl adds by default.
func unitName(unit string) string { return strings.TrimSuffix(unit, ".service") }

// deviceTags are the tags that mount accepts in place of a device.
var deviceTags = []string{"UUID", "LABEL", "PARTUUID", "PARTLABEL", "ID"}

// deviceFolders are the folders directly below /dev that hold block devices, and are no volume group.
var deviceFolders = []string{"mapper", "md", "drbd", "zvol", "block", "cciss", "etherd", "shm"}

// blockDevice returns the path of a mount's device, or "" for a share, a directory or a virtual file system.
// Only a host can tell that a label and a kernel name are one disk.
func blockDevice(device string) string {
	tag, value, tagged := strings.Cut(device, "=")
	if tagged && slices.Contains(deviceTags, tag) {
		return "/dev/disk/by-" + strings.ToLower(tag) + "/" + strings.Trim(value, `"`)
	}
	rest, isDevice := strings.CutPrefix(path.Clean(device), "/dev/")
	if !isDevice {
		return ""
	}
	parts := strings.Split(rest, "/")
	isLogicalVolume := len(parts) == 2 && !slices.Contains(deviceFolders, parts[0])
	if isLogicalVolume {
		escape := strings.NewReplacer("-", "--").Replace
		return "/dev/mapper/" + escape(parts[0]) + "-" + escape(parts[1])
	}
	return "/dev/" + rest
}
