package hostchecks

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/shirou/gopsutil/v4/disk"

	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/host/filesystem"
	"github.com/futago/futago/internal/monitoring"
)

// localTypes leaves out images, which are always full, and remote file systems, which may hang.
var localTypes = []string{
	"ext2", "ext3", "ext4", "xfs", "btrfs", "zfs", "f2fs", "jfs", "bcachefs", "reiserfs", "nilfs2", "ubifs", "vxfs", "vfat", "exfat", "ntfs3", "fuseblk",
	"NTFS", "ReFS", "FAT32", "exFAT",
}

func fileSystems(c *monitoring.Disk) measurement {
	known := datasets{}
	return func(ctx context.Context) (monitoring.Result, error) {
		starting := startingMounts(ctx) // first, so that a mount which appears meanwhile is in one of the lists
		rules := readMountRules(hostFiles)
		if c.Path != "" {
			return monitoring.Result{pathUsage(ctx, c.Path, rules, starting)}, nil
		}
		r, err := localUsage(ctx, c, rules)
		if err != nil {
			return nil, err
		}
		for _, point := range starting {
			if !slices.ContainsFunc(r, func(item monitoring.Item) bool { return item.Key == point }) {
				r = append(r, awaitedMount(point))
			}
		}
		ctx, cancel := withShare(ctx, 0.5) // ZFS's programs may hang
		defer cancel()
		r = append(r, known.destroyed(ctx, rules, runZFS)...)
		if monitoring.IsOn(c.Pools) {
			r = append(r, poolUsage(ctx, hostFiles, runZFS)...)
		}
		return r.OrUnknown("no local file system was found"), nil
	}
}

// localUsage measures each local file system once.
func localUsage(ctx context.Context, c *monitoring.Disk, rules mountRules) (r monitoring.Result, _ error) {
	mounts, err := disk.PartitionsWithContext(ctx, true)
	if len(mounts) == 0 && err != nil {
		return nil, err
	}
	seen := map[string]bool{}
	for _, m := range mounts {
		isTmp := monitoring.IsOn(c.Tmp) && m.Mountpoint == "/tmp" && m.Fstype == "tmpfs"
		isLocal := m.Mountpoint == "/" || slices.Contains(localTypes, m.Fstype)
		isNew := !seen[m.Mountpoint] && (isTmp || !seen[m.Device]) // each tmpfs has the same device
		isDisk := isLocal || isTmp
		if !isDisk || !isNew || !fixedDrive(m.Mountpoint) {
			continue
		}
		if isFile(m.Mountpoint) {
			r = append(r, noFileSystem(m.Mountpoint))
			continue
		}
		seen[m.Device], seen[m.Mountpoint] = true, true
		item := usage(ctx, m.Mountpoint, m.Mountpoint, rules)
		item.Undeclared = len(rules.table) > 0 && !rules.declared(m.Mountpoint)
		if item.Undeclared && rules.table.holding(m.Mountpoint).isReadOnlyOnPurpose(hostFiles) {
			item.Transient = true
		}
		r = append(r, item)
	}
	return r, nil
}

// noFileSystem has the leader forget a mount point.
func noFileSystem(point string) monitoring.Item {
	return monitoring.Item{Key: point, Transient: true, Inapplicable: true, Absent: true}
}

func awaitedMount(path string) monitoring.Item {
	return monitoring.Item{Key: path, Outcome: monitoring.Pending}.Saying(alertfact.MountStarting.New(path))
}

// isFile reports whether a mount point is a single file, as containers have for /etc/hosts. Such a mount is
// still listed as absent, because the leader may know it from an earlier agent, and would take it for lost.
func isFile(point string) bool {
	info, err := os.Stat(point)
	return err == nil && !info.IsDir()
}

// pathUsage also says whether the path is a mount point, so that the leader notices when it no longer is.
func pathUsage(ctx context.Context, path string, rules mountRules, starting []string) monitoring.Item {
	if slices.ContainsFunc(starting, func(point string) bool { return mount{point: point}.covers(path) }) {
		return awaitedMount(path)
	}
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
	m := rules.table.holding(target)
	item := monitoring.Item{Key: path, ReadOnly: m.readOnly(), Transient: rules.transient(m)}
	if err := filesystem.Failure(path); err != nil {
		item.Outcome, item.ReadOnly = monitoring.Failed, false // unlike a remount, it cannot be accepted
		if errors.Is(err, filesystem.ErrStopped) {
			return item.Saying(alertfact.FileSystemStopped.New(path))
		}
		return item.Saying(alertfact.FileSystemFailed.New(path, err))
	}
	u, err := disk.UsageWithContext(ctx, path)
	if err != nil {
		return monitoring.Item{Key: path, Outcome: monitoring.NoData, Message: fmt.Sprintf("%s: %v", path, err)}
	}
	if u.Total == 0 {
		return monitoring.Item{Key: path, Outcome: monitoring.NoData, Message: path + " is on a file system without a size"}
	}
	item.SizeBytes = u.Total
	if m.hasErrors(hostFiles) {
		item = item.Saying(alertfact.FileSystemErrors.New(path))
		item.Outcome = monitoring.Degraded
	}
	return item.With("used_percent", u.UsedPercent).With("free_bytes", float64(u.Free)).With("inodes_percent", percent(u.InodesUsed, u.InodesTotal))
}
