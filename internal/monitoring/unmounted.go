package monitoring

import (
	"slices"

	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/text/compiled"
)

// DiskSource identifies how a check finds file systems. It is empty for other checks.
func (c *Check) DiskSource() string {
	if c.Disk != nil {
		return "agent " + c.Disk.Path
	}
	if resource := c.remoteResource(); resource == "storage" || resource == "disk" {
		return resource
	}
	return ""
}

// measuresPath reports whether the check's only item is a path, which need not be a mount point.
func (c *Check) measuresPath() bool { return c.Disk != nil && c.Disk.Path != "" }

// ForgetMounts is for a monitor whose [Check.DiskSource] has changed.
func (s *State) ForgetMounts() {
	for k := range s.items {
		s.items[k].used = false
	}
}

// withUnmounted fails the fixed disks that a check has found before and omits now.
// Resolving that alert retires the disk.
func (s *State) withUnmounted(p *Policy, r Result) Result {
	empty := len(r) == 1 && r[0].Empty
	switch {
	case p.DiskSource() == "" || !empty && !r.complete():
		return r
	case p.measuresPath():
		return s.withUnmountedPath(r)
	}
	mounted, brief := make(map[string]bool, len(r)), compiled.Brief()
	for n := range r {
		mounted[mountOf(r[n].Key)] = true
	}
	var gone Result
	for _, earlier := range []bool{true, false} { // the limit must not displace an open alert
		for k := range s.items {
			i := &s.items[k]
			key, resolved := i.last.Key, i.unmountAccepted()
			if (i.last.NoData || i.lost) == earlier && i.used && !resolved && len(gone) < maxVanished && !mounted[mountOf(key)] && fixedDisk(key) && p.keeps(brief, i) {
				gone = append(gone, unmountedItem(key))
			}
		}
	}
	if empty && len(gone) > 0 {
		return gone
	}
	return append(slices.Clip(r), gone...)
}

// withUnmountedPath keeps the file system beneath a former mount point from standing in for it.
func (s *State) withUnmountedPath(r Result) Result {
	if len(r) != 1 || r[0].MountPoint == nil || *r[0].MountPoint || r[0].Transient {
		return r
	}
	if i := s.item(r[0].Key); i.unmountAccepted() {
		i.used = false
	} else if i.used {
		return Result{unmountedItem(r[0].Key)}
	}
	return r
}

// unmountAccepted reports whether a person has resolved a disk's alert, unless that said it was read-only.
func (i *itemState) unmountAccepted() bool { return i.lossAccepted() && !i.readOnly }

func unmountedItem(key string) Item {
	return Item{Key: key}.lostSaying(alertfact.Unmounted.New(key))
}

// withRemounted fails the file systems that were writable and are read-only now, as
// after a disk error. Resolving that alert accepts it.
func (s *State) withRemounted(r Result) Result {
	for n, item := range r {
		if !item.ReadOnly || item.Transient {
			continue
		}
		i := s.item(item.Key)
		if i.lossAccepted() {
			i.writable = false
		}
		if i.writable {
			r = slices.Clone(r)
			r[n] = item.lostSaying(alertfact.BecameReadOnly.New(item.Key))
		}
	}
	return r
}
