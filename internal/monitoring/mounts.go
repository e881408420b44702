package monitoring

import (
	"regexp"
	"strings"
)

var memoryMount = regexp.MustCompile(`^((/var)?/(run|lock)|/dev|/sys|/proc)(/|$)|^/var/lib/(docker|containers)/.*/shm$`)

// InMemory reports whether a mount point is by convention that of a memory file system. SNMP gives tmpfs no type of its own.
func InMemory(mount string) bool {
	return memoryMount.MatchString(mount) && !strings.HasPrefix(mount, "/run/media/")
}
