package hostchecks

import (
	"cmp"
	"context"
	"io/fs"
	"os/exec"
	"path"
	"slices"
	"strings"

	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/monitoring"
)

// zpoolStatus returns the output of zpool status, or "" if it fails.
func zpoolStatus(ctx context.Context, pool string) string {
	program, _ := exec.LookPath("zpool") // a user's PATH may lack sbin
	out, _ := execute(ctx, &monitoring.Command{Run: []string{"env", "LC_ALL=C", cmp.Or(program, "/sbin/zpool"), "status", pool}}, "")
	return out.stdout
}

// pools judges the imported ZFS pools. The kernel gives their states without a lock. zpool can hang
// on a suspended pool, so it is asked only for the members of a degraded one.
func pools(ctx context.Context, root fs.FS, status func(ctx context.Context, pool string) string) (r monitoring.Result) {
	files, _ := fs.Glob(root, "proc/spl/kstat/zfs/*/state") // the pattern is valid
	for _, file := range files {
		name, state := path.Base(path.Dir(file)), attribute(root, file)
		item := monitoring.Item{Key: name}
		switch state {
		case "ONLINE":
			item = item.With("missing", 0).Saying(alertfact.ArrayComplete.New(name))
		case "", "TRANSITIONING": // an import or export is in progress
			item.Outcome = monitoring.Pending
		case "DEGRADED":
			item = parsePool(status(ctx, name)).judge(name)
		default:
			item.Outcome = monitoring.Failed
			item = item.Saying(alertfact.ArrayDown.New(name, state, ""))
		}
		r = append(r, item)
	}
	return r
}

// degradedPool is what zpool status says about one.
type degradedPool struct {
	// lost are the devices that are out of service, and that no other is replacing.
	lost        []string
	resilvering []string
	// done is the share of the resilver that is complete, or "".
	done string
}

// vdev is a line of the configuration in zpool status.
type vdev struct {
	depth       int
	name, state string
	resilvering bool
}

// parsePool reads the output that zpool-status(8) describes.
func parsePool(text string) (p degradedPool) {
	summary, configuration, _ := strings.Cut(text, "\nconfig:\n")
	if before, _, found := strings.Cut(summary, "% done"); found && strings.Contains(summary, "resilver") {
		whole, _, _ := strings.Cut(before[strings.LastIndexAny(before, " \t")+1:], ".")
		p.done = whole + "%"
	}
	devices := parseDevices(configuration)
	for i, d := range devices {
		isLeaf := i+1 == len(devices) || devices[i+1].depth <= d.depth
		switch {
		case !isLeaf:
		case d.resilvering && d.state == "ONLINE":
			p.resilvering = append(p.resilvering, d.name)
		case d.state != "ONLINE" && !isBeingReplaced(devices, i):
			p.lost = append(p.lost, d.name)
		}
	}
	return p
}

// parseDevices returns the lines up to those of the spares, which have states of their own.
func parseDevices(configuration string) (devices []vdev) {
	for line := range strings.Lines(configuration) {
		indented, isDevice := strings.CutPrefix(line, "\t")
		fields := strings.Fields(indented)
		if len(fields) == 1 && fields[0] == "spares" {
			break
		}
		if !isDevice || len(fields) < 2 || fields[0] == "NAME" {
			continue
		}
		d := vdev{depth: len(indented) - len(strings.TrimLeft(indented, " ")), name: fields[0], state: fields[1], resilvering: strings.Contains(line, "resilver")}
		if was := slices.Index(fields, "was"); was > 0 && was+1 < len(fields) { // a vanished device is listed by its GUID
			d.name = fields[was+1]
		}
		devices = append(devices, d)
	}
	return devices
}

// isBeingReplaced reports whether a device shares its place with one that is being resilvered.
func isBeingReplaced(devices []vdev, i int) bool {
	parent := i
	for parent > 0 && devices[parent].depth >= devices[i].depth {
		parent--
	}
	group := devices[parent]
	if !strings.HasPrefix(group.name, "replacing-") && !strings.HasPrefix(group.name, "spare-") {
		return false
	}
	for _, d := range devices[parent+1:] {
		if d.depth <= group.depth {
			break
		}
		if d.resilvering && d.state == "ONLINE" {
			return true
		}
	}
	return false
}

func (p degradedPool) judge(name string) monitoring.Item {
	item := monitoring.Item{Key: name, Outcome: monitoring.Failed}.With("missing", float64(max(1, len(p.lost)+len(p.resilvering))))
	if len(p.lost) > 0 || len(p.resilvering) == 0 {
		return item.Saying(alertfact.ArrayDegraded.New(name, strings.Join(p.lost, ", ")))
	}
	item.Outcome = monitoring.Degraded
	return item.Saying(alertfact.ArrayRebuilding.New(name, strings.Join(p.resilvering, ", "), p.done))
}
