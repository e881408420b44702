package monitoring

import (
	"slices"
	"time"

	"github.com/futago/futago/internal/fact/alertfact"
)

// findsFileSystems declares a check whose items are file systems. A fixed disk fails if it is no longer mounted, or has become read-only.
func (t *Type) findsFileSystems(source string) {
	t.diskSource = source
	t.resource = "disk"
	t.shows = diskUsage
	t.thresholdAdvice = "disk"
	t.remembers = true
	t.rewrite = (*State).withRemounted
	t.missing = missing{standIn: unmountedItem, identity: mountOf, permanent: fixedDisk}
}

// settledMount is how long a mount that its host does not declare must last before it has to stay.
const settledMount = 7 * 24 * time.Hour

// mustStay notes a file system, and reports whether it would be missed.
func (i *itemState) mustStay(item Item, now time.Time) bool {
	if item.Outcome == Pending {
		return false
	}
	if !item.Undeclared || item.Transient || i.used {
		i.mounted = 0
		return !item.Undeclared
	}
	if i.mounted == 0 {
		i.mounted = now.Unix()
	}
	return now.Sub(time.Unix(i.mounted, 0)) >= settledMount
}

func unmountedItem(key string) Item {
	return Item{Key: key}.lostSaying(alertfact.Unmounted.New(key))
}

// ForgetMounts is for a monitor whose [Type.DiskSource] has changed.
func (s *State) ForgetMounts() {
	for k := range s.items {
		s.items[k].used = false
	}
}

// withRemounted fails the file systems that were writable and are read-only now, as
// after a disk error. Resolving that alert accepts it.
func (s *State) withRemounted(_ *Policy, r Result) Result {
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
