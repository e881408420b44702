package hostchecks

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/futago/futago/internal/monitoring"
)

// poolUsage measures the capacity of each usable pool. The usage of a dataset leaves out the other datasets and the volumes.
func poolUsage(ctx context.Context, root fs.FS, zfs zfsCommand) (r monitoring.Result) {
	for _, name := range poolNames(root) {
		if !poolIsUsable(root, name) {
			continue
		}
		out, err := zfs(ctx, "zpool", "list", "-Hp", "-o", "size,allocated", name)
		if errors.Is(err, errNoZFSTools) {
			return nil
		}
		var size, allocated uint64
		if err == nil {
			_, err = fmt.Sscan(out, &size, &allocated)
		}
		if err != nil {
			r = append(r, monitoring.Item{Key: name, Outcome: monitoring.NoData, Message: fmt.Sprintf("%s: %v", name, err)})
			continue
		}
		item := monitoring.Item{Key: name, SizeBytes: size}
		r = append(r, item.With("used_percent", percent(allocated, size)).With("free_bytes", float64(size-allocated)))
	}
	return r
}

// destroyedMemory is how long a destroyed dataset is reported, so that a lost result does not matter.
const destroyedMemory = time.Hour

// dataset is a ZFS file system that has been mounted.
type dataset struct {
	name string
	seen time.Time
}

// datasets are by mount point.
type datasets map[string]dataset

// destroyed returns an item for each dataset that no longer exists, so that the leader does not miss its mount.
func (known datasets) destroyed(ctx context.Context, rules mountRules, zfs zfsCommand) (r monitoring.Result) {
	now := time.Now()
	for _, m := range rules.table {
		if m.kind == "zfs" && !rules.declared(m.point) {
			known[m.point] = dataset{m.source, now}
		}
	}
	existing := map[string][]string{} // by pool
	for point, d := range known {
		pool, _, _ := strings.Cut(d.name, "/")
		if now.Sub(d.seen) > destroyedMemory {
			delete(known, point)
			continue
		}
		if rules.table.holding(point).point == point || !poolIsUsable(rules.root, pool) {
			continue
		}
		if _, asked := existing[pool]; !asked {
			out, _ := zfs(ctx, "zfs", "list", "-Hr", "-t", "filesystem", "-o", "name", pool) // without a list, the mount is missed
			existing[pool] = strings.Split(out, "\n")
		}
		if slices.Contains(existing[pool], pool) && !slices.Contains(existing[pool], d.name) {
			r = append(r, noFileSystem(point))
		}
	}
	return r
}

// reclaimableCache returns the bytes that ZFS's cache gives back on demand. The kernel does not count them as available.
func reclaimableCache(root fs.FS) uint64 {
	stats := map[string]uint64{}
	for line := range strings.Lines(attribute(root, zfsStats, "arcstats")) {
		if fields := strings.Fields(line); len(fields) == 3 { // the name, the type and the value
			stats[fields[0]], _ = strconv.ParseUint(fields[2], 10, 64)
		}
	}
	if stats["size"] <= stats["c_min"] {
		return 0
	}
	const meminfo = "/proc/meminfo"
	if readMounts(root).holding(meminfo).point == meminfo { // LXC shows a container its own memory, but the host's cache
		return 0
	}
	return stats["size"] - stats["c_min"]
}
