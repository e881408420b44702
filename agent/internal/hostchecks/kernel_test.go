package hostchecks

import (
	"context"
	"fmt"
	"io/fs"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/monitoringtest"
)

// md0 returns the sysfs of a mirror. Each member is name:slot:state.
func md0(state string, degraded int, members ...string) fstest.MapFS {
	const dir = "sys/block/md0/md/"
	list := []string{dir + "array_state", state, dir + "degraded", fmt.Sprint(degraded), dir + "raid_disks", "2", dir + "sync_completed", "250 / 1000"}
	for _, member := range members {
		parts := strings.Split(member, ":")
		list = append(list, dir+"dev-"+parts[0]+"/slot", parts[1], dir+"dev-"+parts[0]+"/state", parts[2])
	}
	return files(list...)
}

// uncounted removes the count of missing members.
func uncounted(array fstest.MapFS) fstest.MapFS {
	delete(array, "sys/block/md0/md/degraded")
	return array
}

// changingFiles lets a check see one state after another.
type changingFiles struct{ fs.FS }

func TestRAID(t *testing.T) {
	const first = "sda1:0:in_sync"
	m, root := monitoringtest.Parse(t, "raid: {}"), &changingFiles{}
	check := redundancy(root)
	for _, step := range []struct {
		files fstest.MapFS
		want  string
	}{
		{files(), `^not monitored`},
		{md0("clean", 1, first), `^md0 critical missing=1 md0 is degraded, without RaidDevice=1$`},
		{md0("clean", 1, first, "sdb1:none:faulty"), `^md0 critical .*without sdb1$`},
		{md0("active", 0, first, "sdb1:1:in_sync,write_mostly", "sdc1:none:spare"), `^md0 ok missing=0`},
		{md0("clean", 1, first), `^md0 critical .*without sdb1$`},
		{md0("clean", 1, first, "sdb1:none:faulty", "sdc1:1:spare"), `^md0 warning missing=1 md0 is rebuilding sdc1, 25% done$`},
		{md0("inactive", 0, "sda1:none:spare"), `^md0 critical .*not usable \(inactive\)$`},
		{md0("", 0, first), `^md0 unknown .*cannot be read$`},
		{uncounted(md0("clean", 0, first, "sdb1:1:in_sync")), `^md0 ok missing=0`},
		{uncounted(md0("clean", 0, first)), `^md0 critical missing=1`},
		{md0("clear", 0), `^not monitored`},
	} {
		root.FS = step.files
		r, err := check(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		monitoringtest.Expect(t, m, r, step.want)
	}
}

// zpool has the form of zpool-status(8).
func zpool(scan string, devices ...string) string {
	return "  pool: tank\n state: DEGRADED\n  scan: " + scan + "\nconfig:\n\n\tNAME  STATE  READ WRITE CKSUM\n\ttank  DEGRADED  0 0 0\n\t" +
		strings.Join(devices, "\n\t") + "\n\nerrors: No known data errors\n"
}

var poolCases = []struct{ state, status, want string }{
	{"ONLINE", "", `^tank ok missing=0`},
	{"ONLINE", zpool("none requested"), `^tank ok missing=0`},
	{"ONLINE", "config:\n\nerrors: 3 data errors, use '-v' for a list\n", `^tank critical missing=0 tank has permanent data errors`},
	{"ONLINE", "config:\n\nerrors: List of errors unavailable: permission denied\n", `^tank critical missing=0 tank has permanent data errors`},
	{"SUSPENDED", "", `^tank critical .*not usable \(SUSPENDED\)$`},
	{"DEGRADED", "", `^tank critical missing=1 tank is degraded$`},
	{
		"DEGRADED", zpool("none requested", "  mirror-0  DEGRADED 0 0 0", "    sda  ONLINE 0 0 0", "    1234567  UNAVAIL 0 0 0  was /dev/sdb1", "spares", "  sdd  AVAIL"),
		`^tank critical missing=1 tank is degraded, without /dev/sdb1$`,
	},
	{
		"DEGRADED", zpool("resilver in progress since Mon\n\t1G resilvered, 41.73% done, 00:10:00 to go", "  mirror-0  DEGRADED 0 0 0", "    sda  ONLINE 0 0 0",
			"    replacing-1  DEGRADED 0 0 0", "      sdb  FAULTED 0 0 0  too many errors", "      sdc  ONLINE 0 0 0  (resilvering)"),
		`^tank warning missing=1 tank is rebuilding sdc, 41% done$`,
	},
	{
		"DEGRADED", zpool("resilver in progress", "  raidz2-0  DEGRADED 0 0 0", "    sda  REMOVED 0 0 0",
			"    spare-1  DEGRADED 0 0 0", "      sdb  OFFLINE 0 0 0", "      sdc  ONLINE 0 0 0  (resilvering)", "    sdd  ONLINE 0 0 0"),
		`^tank critical missing=2 tank is degraded, without sda$`,
	},
}

func TestZFS(t *testing.T) {
	for _, c := range poolCases {
		r := pools(t.Context(), files("proc/spl/kstat/zfs/tank/state", c.state), func(context.Context, string, ...string) (string, error) { return c.status, nil })
		monitoringtest.Expect(t, monitoringtest.Parse(t, "raid: {}"), r, c.want)
	}
}

func TestBonds(t *testing.T) {
	list := []string{netDir + "/bonding_masters", "bond0", netDir + "/bond0/bonding/slaves", "eth0 eth1 eth2 eth3"}
	for link, values := range map[string][3]string{"eth0": {"up", "1", "3"}, "eth1": {"down", "0", "1"}, "eth2": {"down", "0", "0"}, "eth3": {"up", "0", "0"}} {
		dir := netDir + "/" + link
		list = append(list, dir+"/bonding_slave/mii_status", values[0], dir+"/carrier", values[1], dir+"/bonding_slave/link_failure_count", values[2])
	}
	r, err := bonds(files(list...))(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	monitoringtest.Expect(t, monitoringtest.Parse(t, "bonds: {}"), r,
		`^eth0 ok .*\neth1 warning up=0 link eth1 of bond0 is down, and 1 of 4 are up\neth2 not monitored .*\neth3 not monitored`)
}

func TestLargestPrograms(t *testing.T) {
	const rest = " S 1 1 1 0 -1 0 0 0 0 0 1 2 3 4 20"
	root := files(
		"proc/1/stat", "1 (db) 1)"+rest, "proc/1/statm", "9 90000 80000", "proc/1/cmdline", "db --password=secret",
		"proc/2/stat", "2 (db) 1)"+rest, "proc/2/statm", "9 90000 80000",
		"proc/3/stat", "3 (java)"+rest, "proc/3/statm", "9 31000 1000",
		"proc/4/stat", "4 (tiny)"+rest, "proc/4/statm", "9 2 1",
	)
	m := monitoringtest.Parse(t, "memory: {}, thresholds: {used_percent: {warning: 90}}")
	for used, want := range map[float64]string{50: `^ok used_percent=50$`, 95: `^warning .*used most by java \(\d+ MiB\), db\) 1 \(\d+ MiB\)$`} {
		measure := func(context.Context) (monitoring.Result, error) {
			return monitoring.Result{monitoring.Item{}.With("used_percent", used)}, nil
		}
		r, err := explained(measure, m.Thresholds, func(ctx context.Context, _ fs.FS) []monitoring.Program { return largestInMemory(ctx, root) })(t.Context())
		if err != nil || (used == 50) != (r[0].Busiest == nil) {
			t.Errorf("at %v%%: %v, %v", used, r[0].Busiest, err)
		}
		monitoringtest.Expect(t, m, r, want)
		said := monitoring.NewPolicy(m).Judge(r)[0].Fact
		if used == 95 && (said.Code != "beyond-threshold" || said.Args["metric"] != "used_percent") {
			t.Errorf("scripts read the code and the metric of %+v", said)
		}
	}
}

func FuzzKernelTexts(f *testing.F) {
	for _, c := range poolCases {
		f.Add(c.status)
	}
	f.Add("1 0 8:1 / / rw - autofs a rw,timeout=5")
	f.Add("1 (a) S 1 1 1 0 -1 0 0 0 0 0 1 2 3 4")
	f.Fuzz(func(t *testing.T, text string) {
		if item := parsePool(text).judge("tank"); item.Outcome == "" {
			t.Errorf("a degraded pool is healthy: %+v", item)
		}
		table := parseMounts(text)
		table.automounter(table.holding("/a").point)
		parseStat(text)
	})
}
