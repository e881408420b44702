package monitoring

import (
	"strings"

	"github.com/futago/futago/internal/text/lazy"
)

var (
	memoryMount = lazy.MustCompile(`^((/var)?/(run|lock)|/dev|/sys|/proc)(/|$)|^/var/lib/(docker|containers)/.*/shm$`)
	// transientMount matches what sessions, removable media, packages, snapshots and containers mount and unmount.
	transientMount = lazy.MustCompile(`^/(run/media|media|cdrom|Volumes|mnt/(cdrom|dvd|usb)\d*)(/|$)|^(/var)?/(tmp|snap)/|` +
		`^/var/lib/(snapd|docker|containerd|containers|kubelet|rancher|k0s|lxc|lxd|incus|machines|schroot)/|` +
		`/(kubelet/(pods|plugins)|overlay2?|containers/storage|\.zfs/snapshot|packages/mnt)/`)
	driveLetter = lazy.MustCompile(`^[A-Za-z]:`)
)

// InMemory reports whether a mount point is by convention that of a memory file system. SNMP gives tmpfs no type of its own.
func InMemory(mount string) bool {
	return memoryMount.MatchString(mount) && !strings.HasPrefix(mount, "/run/media/")
}

// mountOf returns the mount point or drive in an item's key, or "". SNMP agents add devices and labels, which may change.
func mountOf(key string) string {
	if _, mount, found := strings.Cut(key, "mounted on: "); found {
		return mount
	}
	if strings.HasPrefix(key, "/") {
		return key
	}
	return driveLetter().FindString(key)
}

// fixedDisk reports whether an item is a file system that should stay mounted.
func fixedDisk(key string) bool {
	mount := mountOf(key)
	return mount != "" && key == unnumbered(key) && !InMemory(mount) && !transientMount.MatchString(mount)
}
