package hostchecks

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path"
	"slices"
	"strings"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/monitoring"
)

const zfsStats = "proc/spl/kstat/zfs"

// errNoZFSTools is the case of a container, which sees the pools of its host but cannot ask about them.
var errNoZFSTools = errors.New("the programs of ZFS cannot be used here")

// zfsCommand returns the output of zpool or zfs.
type zfsCommand func(ctx context.Context, program string, args ...string) (string, error)

func runZFS(ctx context.Context, program string, args ...string) (string, error) {
	found, _ := exec.LookPath(program) // a user's PATH may lack sbin
	found = cmp.Or(found, "/sbin/"+program)
	for _, needed := range []string{found, "/dev/zfs"} {
		if _, err := os.Stat(needed); err != nil {
			return "", errNoZFSTools
		}
	}
	out, err := execute(ctx, &monitoring.Command{Run: append([]string{"env", "LC_ALL=C", found}, args...)}, "")
	if err == nil && out.code != 0 {
		err = fmt.Errorf("%s exited with %d: %s", program, out.code, monitoring.OneLine(out.stderr, 200))
	}
	if err != nil {
		return "", err
	}
	return out.stdout, nil
}

// poolNames returns the imported pools.
func poolNames(root fs.FS) (names []string) {
	files, _ := fs.Glob(root, zfsStats+"/*/state") // the pattern is valid
	for _, file := range files {
		names = append(names, path.Base(path.Dir(file)))
	}
	return names
}

// poolIsUsable reports whether the programs may be asked about a pool. They can hang on a suspended one.
func poolIsUsable(root fs.FS, name string) bool {
	state := attribute(root, zfsStats, name, "state")
	return state == "ONLINE" || state == "DEGRADED"
}

// pools judges the imported ZFS pools. The kernel gives their states without a lock.
func pools(ctx context.Context, root fs.FS, zfs zfsCommand) (r monitoring.Result) {
	for _, name := range poolNames(root) {
		item := monitoring.Item{Key: name}
		switch state := attribute(root, zfsStats, name, "state"); state {
		case "ONLINE", "DEGRADED":
			status, err := zfs(ctx, "zpool", "status", name)
			item = judgePool(name, state, status, err)
		case "", "TRANSITIONING": // an import or export is in progress
			item.Outcome = monitoring.Pending
		default:
			item.Outcome = monitoring.Failed
			item = item.Saying(alertfact.ArrayDown.New(name, state, ""))
		}
		r = append(r, item)
	}
	return r
}

// judgePool judges a usable pool by the outcome of zpool status.
func judgePool(name, state, status string, err error) monitoring.Item {
	item := monitoring.Item{Key: name}.With("missing", 0).Saying(alertfact.ArrayComplete.New(name))
	switch {
	case state == "DEGRADED":
		item = parsePool(status).judge(name)
	case err != nil && !errors.Is(err, errNoZFSTools):
		return monitoring.Item{Key: name, Outcome: monitoring.NoData, Message: fmt.Sprintf("%s: %v", name, err)}
	}
	if !hasDataErrors(status) {
		return item
	}
	damage := alertfact.PoolDamaged.New(name)
	if item.Outcome != "" {
		damage = fact.All(item.Fact, damage)
	}
	item.Outcome = monitoring.Failed
	return item.Saying(damage)
}

// hasDataErrors reads the last line of zpool status, such as "errors: 3 data errors, use '-v' for a list".
func hasDataErrors(status string) bool {
	_, summary, _ := strings.Cut(status, "\nerrors: ")
	return summary != "" && !strings.HasPrefix(summary, "No known data errors") // also if their list is unavailable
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
