package resource

import (
	"context"
	"slices"
)

// obstacle is a mount that a stop has to unmount.
type obstacle struct {
	mounted
	// sharesDevice means that other mounts may show the same device, and that their users must be spared.
	// That holds for a bind mount, and any submount may be one.
	sharesDevice bool
}

// unmountOne unmounts the next mount below the group's own, or that itself once it has none.
// It returns the one that it tried.
func (m *mount) unmountOne(ctx context.Context, own mounted, options []string) (obstacle, error) {
	all, err := mountsOf("self")
	branch := lastBranch(all, own)
	leaf := branch[len(branch)-1]
	submount := len(branch) > 1
	target := obstacle{mounted: leaf, sharesDevice: submount || m.bind()}
	if err != nil {
		return target, err
	}
	// Below a bind mount, an unmount would propagate to the original, as from DISK/chroot/dev/pts to /dev/pts.
	// The group's own disk keeps its propagation, which clears the copies in other namespaces.
	if !m.bind() {
		branch = branch[1:]
	}
	if len(branch) > 1 {
		if _, err := m.run(ctx, "mount", "--make-rslave", "--", branch[0].path); err != nil {
			return target, err
		}
	}
	if submount {
		m.env.Logger.Info("unmounting a file system below the mount point", "path", leaf.path)
	}
	_, err = m.run(ctx, "umount", slices.Concat(options, []string{"--", leaf.path})...)
	return target, err
}

// lastBranch returns a mount, the latest mount on that, the latest on that one, and so on.
// The latest comes first because it may hide earlier ones.
func lastBranch(all []mounted, root mounted) []mounted {
	for _, at := range slices.Backward(all) {
		if at.parent == root.id && at.id != root.id {
			return append([]mounted{root}, lastBranch(all, at)...)
		}
	}
	return []mounted{root}
}

// unmountCopy unmounts a copy in another namespace with its submounts, without propagating that.
func (m *mount) unmountCopy(ctx context.Context, c elsewhere) error {
	namespace := "--mount=/proc/" + c.pid + "/ns/mnt"
	if _, err := m.run(ctx, "nsenter", namespace, "mount", "--make-rslave", "--", c.path); err != nil {
		return err
	}
	_, err := m.run(ctx, "nsenter", namespace, "umount", "--recursive", "--", c.path)
	return err
}
