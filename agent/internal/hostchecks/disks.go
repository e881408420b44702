package hostchecks

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/shirou/gopsutil/v4/disk"

	"github.com/futago/futago/internal/monitoring"
)

// localTypes leaves out images, which are always full, and remote file systems, which may hang.
var localTypes = []string{
	"ext2", "ext3", "ext4", "xfs", "btrfs", "zfs", "f2fs", "jfs", "bcachefs", "reiserfs", "nilfs2", "ubifs", "vxfs", "vfat", "exfat", "ntfs3", "fuseblk",
	"NTFS", "ReFS", "FAT32", "exFAT",
}

func fileSystems(c *monitoring.Disk) measurement {
	return func(ctx context.Context) (r monitoring.Result, _ error) {
		rules := readMountRules(hostFiles)
		if c.Path != "" {
			return monitoring.Result{pathUsage(ctx, c.Path, rules)}, nil
		}
		mounts, err := disk.PartitionsWithContext(ctx, true)
		if len(mounts) == 0 && err != nil {
			return nil, err
		}
		seen := map[string]bool{}
		for _, m := range mounts {
			isLocal := m.Mountpoint == "/" || slices.Contains(localTypes, m.Fstype)
			if !isLocal || !fixedDrive(m.Mountpoint) || seen[m.Device] || seen[m.Mountpoint] {
				continue
			}
			if isFile(m.Mountpoint) {
				r = append(r, monitoring.Item{Key: m.Mountpoint, Transient: true, Inapplicable: true, Absent: true})
				continue
			}
			seen[m.Device], seen[m.Mountpoint] = true, true
			r = append(r, usage(ctx, m.Mountpoint, m.Mountpoint, rules))
		}
		return r.OrUnknown("no local file system was found"), nil
	}
}

// isFile reports whether a mount point is a single file, as containers have for /etc/hosts. Such a mount is
// still listed as absent, because the leader may know it from an earlier agent, and would take it for lost.
func isFile(point string) bool {
	info, err := os.Stat(point)
	return err == nil && !info.IsDir()
}

// pathUsage also says whether the path is a mount point, so that the leader notices when it no longer is.
func pathUsage(ctx context.Context, path string, rules mountRules) monitoring.Item {
	if len(rules.table) == 0 { // on Windows, a lost volume fails
		return usage(ctx, path, path, rules)
	}
	target, err := filepath.EvalSymlinks(path)
	if err != nil {
		return usage(ctx, path, path, rules)
	}
	item := usage(ctx, path, target, rules)
	item.MountPoint = new(rules.table.holding(target).point == target)
	item.Transient = item.Transient || slices.Contains(rules.ofGroups, target)
	return item
}

// usage measures the file system of a path. target is that path without symbolic links.
func usage(ctx context.Context, path, target string, rules mountRules) monitoring.Item {
	u, err := disk.UsageWithContext(ctx, path)
	if err != nil {
		return monitoring.Item{Key: path, Outcome: monitoring.NoData, Message: fmt.Sprintf("%s: %v", path, err)}
	}
	if u.Total == 0 {
		return monitoring.Item{Key: path, Outcome: monitoring.NoData, Message: path + " is on a file system without a size"}
	}
	m := rules.table.holding(target)
	item := monitoring.Item{Key: path, ReadOnly: m.readOnly(), Transient: rules.transient(m), SizeBytes: u.Total}
	return item.With("used_percent", u.UsedPercent).With("free_bytes", float64(u.Free)).With("inodes_percent", percent(u.InodesUsed, u.InodesTotal))
}
