package hostchecks

import (
	"os"
	"path/filepath"
	"strings"
)

// readOnly reports whether the file system of a path is read-only as a whole. It is false outside Linux.
func readOnly(path string) bool {
	table, errTable := os.ReadFile("/proc/self/mountinfo")
	target, err := filepath.EvalSymlinks(path)
	return errTable == nil && err == nil && readOnlyIn(string(table), target)
}

var mountEscapes = strings.NewReplacer(`\040`, " ", `\011`, "\t", `\012`, "\n", `\134`, `\`)

// readOnlyIn reads the superblock's options, because those of the mount may be only a service's sandbox.
// Newer kernels mark ext4 with emergency_ro after an error, and leave it rw.
func readOnlyIn(mountinfo, path string) (is bool) {
	const mountPoint, superOptions = 4, 2
	longest := -1
	for line := range strings.Lines(mountinfo) {
		before, after, _ := strings.Cut(strings.TrimSpace(line), " - ")
		mount, super := strings.Split(before, " "), strings.Split(after, " ")
		if len(mount) <= mountPoint || len(super) <= superOptions {
			continue
		}
		point := strings.TrimSuffix(mountEscapes.Replace(mount[mountPoint]), "/")
		if len(point) >= longest && strings.HasPrefix(path+"/", point+"/") {
			options := "," + super[superOptions] + ","
			longest, is = len(point), strings.Contains(options, ",ro,") || strings.Contains(options, ",emergency_ro,")
		}
	}
	return is
}
