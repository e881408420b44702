package hostchecks

import (
	"context"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/monitoring"
)

// attribute returns the text of a file in /sys or /proc, or "" if the kernel has none.
func attribute(root fs.FS, name ...string) string {
	text, _ := fs.ReadFile(root, path.Join(name...))
	return strings.TrimSpace(string(text))
}

// numberIn is attribute for a count. It is 0 for a word, such as "none".
func numberIn(root fs.FS, name ...string) int {
	n, _ := strconv.Atoi(attribute(root, name...))
	return n
}

// redundancy checks the software RAID arrays and the ZFS pools.
func redundancy(root fs.FS) measurement {
	members := map[string]map[int]string{}
	return func(ctx context.Context) (r monitoring.Result, _ error) {
		arrays, err := fs.Glob(root, "sys/block/md*")
		if err != nil {
			return nil, err
		}
		for _, dir := range arrays {
			name := path.Base(dir)
			a, exists := readArray(root, name)
			if exists {
				members[name] = a.remember(members[name])
				r = append(r, a.judge(members[name]))
			}
		}
		return append(r, pools(ctx, root, runZFS)...).OrNothingToCheck(), nil
	}
}

// array is a Linux software RAID, as Documentation/admin-guide/md.rst describes it in sysfs.
type array struct {
	name, state string
	// slots is how many members it should have, and missing how many of them are not in sync.
	slots, missing int
	// working and rebuilding are members by their slot.
	working, rebuilding map[int]string
	faulty              []string
	// done is the share of a rebuild that is complete, or "".
	done string
}

// readArray reports false for what holds no data: an unused device, or the container of a firmware RAID.
func readArray(root fs.FS, name string) (a array, exists bool) {
	dir := path.Join("sys/block", name, "md")
	a = array{name: name, state: attribute(root, dir, "array_state"), missing: numberIn(root, dir, "degraded"), working: map[int]string{}, rebuilding: map[int]string{}}
	_, _ = fmt.Sscan(attribute(root, dir, "raid_disks"), &a.slots) // during a reshape, the earlier number follows
	devices, _ := fs.Glob(root, dir+"/dev-*")                      // the pattern is valid
	for _, device := range devices {
		member := strings.TrimPrefix(path.Base(device), "dev-")
		flags := strings.Split(attribute(root, device, "state"), ",")
		slot, err := strconv.Atoi(attribute(root, device, "slot"))
		switch {
		case slices.Contains(flags, "faulty"):
			a.faulty = append(a.faulty, member)
		case err != nil: // an idle spare, or a journal
		case slices.Contains(flags, "in_sync"):
			a.working[slot] = member
		case !slices.Contains(flags, "replacement"):
			a.rebuilding[slot] = member
		}
	}
	if attribute(root, dir, "degraded") == "" { // a level without redundancy has no such count
		a.missing = max(0, a.slots-len(a.working))
	}
	var done, total float64
	if n, _ := fmt.Sscanf(attribute(root, dir, "sync_completed"), "%f / %f", &done, &total); n == 2 && total > 0 {
		a.done = fmt.Sprintf("%d%%", int(100*done/total))
	}
	version := attribute(root, dir, "metadata_version")
	isContainer := version == "external:imsm" || version == "external:ddf"
	return a, len(devices) > 0 && a.state != "clear" && !isContainer
}

// remember returns the last member that each slot has had. The kernel forgets a disk that has vanished.
func (a array) remember(earlier map[int]string) map[int]string {
	members := map[int]string{}
	for slot := range a.slots {
		members[slot] = earlier[slot]
		if a.working[slot] != "" {
			members[slot] = a.working[slot]
		}
	}
	return members
}

// lost names the members that are missing, and that no other replaces.
func (a array) lost(known map[int]string) (names []string) {
	var empty []int
	for slot := range a.slots {
		if a.working[slot] == "" && a.rebuilding[slot] == "" {
			empty = append(empty, slot)
		}
	}
	unplaced := slices.DeleteFunc(slices.Clone(a.faulty), func(name string) bool {
		return slices.ContainsFunc(empty, func(slot int) bool { return known[slot] == name })
	})
	for _, slot := range empty {
		switch {
		case known[slot] != "":
			names = append(names, known[slot])
		case len(unplaced) > 0:
			names, unplaced = append(names, unplaced[0]), unplaced[1:]
		default:
			names = append(names, fmt.Sprintf("RaidDevice=%d", slot)) // as mdadm --detail calls it
		}
	}
	return names
}

func (a array) judge(known map[int]string) monitoring.Item {
	item := monitoring.Item{Key: a.name, Outcome: monitoring.Failed}.With("missing", float64(a.missing))
	lost := strings.Join(a.lost(known), ", ")
	switch {
	case a.state == "":
		return monitoring.Item{Key: a.name, Outcome: monitoring.NoData, Message: a.name + ": its state cannot be read"}
	case a.state == "inactive":
		return item.Saying(alertfact.ArrayDown.New(a.name, a.state, ""))
	case a.state == "broken":
		return item.Saying(alertfact.ArrayDown.New(a.name, a.state, lost))
	case a.missing == 0:
		item.Outcome = ""
		return item.Saying(alertfact.ArrayComplete.New(a.name))
	case len(a.rebuilding) < a.missing:
		return item.Saying(alertfact.ArrayDegraded.New(a.name, lost))
	}
	item.Outcome = monitoring.Degraded
	return item.Saying(alertfact.ArrayRebuilding.New(a.name, strings.Join(slices.Sorted(maps.Values(a.rebuilding)), ", "), a.done))
}
