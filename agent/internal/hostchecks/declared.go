package hostchecks

import (
	"context"
	"io/fs"
	"path"
	"strconv"
	"strings"
	"time"

	"github.com/futago/futago/agent/internal/incidents"
	"github.com/futago/futago/internal/failover/unitgraph"
)

// longestMountStart is how long after a boot a mount may still be starting.
const longestMountStart = 15 * time.Minute

// unitDirs have the unit files of the administrator and of packages. Those that systemd generates are not among them.
var unitDirs = []string{"etc/systemd/system", "run/systemd/system", "usr/local/lib/systemd/system", "usr/lib/systemd/system", "lib/systemd/system"}

// mountUnits returns the mount points that have a unit file.
func mountUnits(root fs.FS) (points []string) {
	for _, dir := range unitDirs {
		files, _ := fs.Glob(root, dir+"/*.mount") // the pattern is valid
		for _, file := range files {
			points = append(points, mountPointOf(path.Base(file)))
		}
	}
	return points
}

// mountPointOf reverses the escaping of a mount unit's name, which systemd.unit(5) describes.
func mountPointOf(unit string) string {
	escaped := "/" + strings.ReplaceAll(strings.TrimSuffix(unit, ".mount"), "-", "/")
	point, err := strconv.Unquote(`"` + escaped + `"`)
	if err != nil {
		point = escaped
	}
	return path.Clean(point)
}

// startingMounts returns the mount points that systemd has yet to mount during a boot.
func startingMounts(ctx context.Context) (points []string) {
	if uptime, known := incidents.Uptime(hostFiles); !known || uptime > longestMountStart {
		return nil
	}
	for _, unit := range unitgraph.Starting(ctx) {
		if strings.HasSuffix(unit, ".mount") {
			points = append(points, mountPointOf(unit))
		}
	}
	return points
}
