package hostchecks

import (
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/futago/futago/internal/failover/owned"
)

// mountRules say which file systems of a host are expected to come and go.
type mountRules struct {
	root  fs.FS
	table mountTable
	// fstab has the options of each mount point in that file.
	fstab map[string][]string
	// ofUnits are the mount points that have a unit file.
	ofUnits  []string
	ofGroups []string
}

func readMountRules(root fs.FS) mountRules {
	rules := mountRules{root: root, table: readMounts(root), fstab: map[string][]string{}, ofUnits: mountUnits(root), ofGroups: owned.Read(owned.DefaultDir).Mounts}
	for line := range strings.Lines(attribute(root, "etc/fstab")) {
		const point, options = 1, 3
		fields := append(strings.Fields(line), "defaults") // the options may be left out
		if len(fields) > options && !strings.HasPrefix(fields[0], "#") {
			rules.fstab[path.Clean(mountEscapes.Replace(fields[point]))] = strings.Split(fields[options], ",")
		}
	}
	return rules
}

// declared reports whether the host's configuration has a mount point.
func (r mountRules) declared(point string) bool {
	return point == "/" || r.fstab[point] != nil || slices.Contains(r.ofUnits, point)
}

// transient reports whether a file system may vanish or become read-only without an alert.
func (r mountRules) transient(m mount) bool {
	options, declared := r.fstab[m.point]
	_, automounted := r.table.automounter(m.point)
	switch {
	case m.point == "/" || m.point == "":
		return false
	case automounted, slices.Contains(options, "noauto"), slices.Contains(r.ofGroups, m.point):
		return true
	}
	return !declared && r.detachable(m)
}

// detachable reports whether a device is removable, a snapshot of LVM as backups mount one, or a mirror that moves between hosts.
func (r mountRules) detachable(m mount) bool {
	link := path.Join("sys/dev/block", m.device)
	target, err := fs.ReadLink(r.root, link)
	if err != nil {
		return false
	}
	device := path.Join("sys/dev/block", target)
	removable := attribute(r.root, device, "removable") == "1" || attribute(r.root, path.Dir(device), "removable") == "1"
	if removable || strings.Contains(target, "/usb") || strings.HasPrefix(path.Base(target), "drbd") {
		return true
	}
	below, _ := fs.Glob(r.root, device+"/slaves/*/dm/name") // a device's name is a valid pattern
	return slices.ContainsFunc(below, func(name string) bool { return strings.HasSuffix(attribute(r.root, name), "-cow") })
}
