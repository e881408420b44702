package hostchecks

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"testing"

	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/monitoringtest"
	"github.com/futago/futago/internal/test/tier"
)

func TestFailedFileSystems(t *testing.T) {
	tier.Lab(t)
	if os.Geteuid() != 0 {
		t.Skip("only root may use loop devices")
	}
	const shutDown = "xfs_io -x -c shutdown mount"
	for name, c := range map[string]struct{ kind, fault, want string }{
		"XFS shuts down":  {"xfs", shutDown, "has failed: input/output error"},
		"ext4 shuts down": {"ext4", shutDown, "has failed: input/output error"},
		"ext4 has errors": {"ext4", `echo test >/sys/fs/ext4/$(basename $(findmnt -no source mount))/trigger_fs_error`, "has (become read-only|failed)"},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			run := func(script string) {
				t.Helper()
				cmd := exec.CommandContext(context.WithoutCancel(t.Context()), "sh", "-ec", script)
				cmd.Dir = dir
				if out, err := cmd.CombinedOutput(); err != nil {
					t.Fatalf("%s: %v\n%s", script, err, out)
				}
			}
			options := map[string]string{"xfs": "loop", "ext4": "loop,errors=remount-ro"}[c.kind]
			run("mkdir mount; truncate -s 300M image; mkfs." + c.kind + " -q image; mount -o " + options + " image mount")
			defer run("umount -l mount")
			expect := func(want string) {
				t.Helper()
				point := dir + "/mount"
				expectAll(t, map[string]string{"disk: {}": "(?m)^" + point + want, "disk: {path: " + point + "}": "^" + point + want})
			}
			expect(" ok")
			run(c.fault + "; if touch mount/file; then exit 1; fi")
			expect(" critical .*" + c.want)
		})
	}
}

func TestExt4ThatContinues(t *testing.T) {
	tier.Lab(t)
	if os.Geteuid() != 0 {
		t.Skip("only root may use loop devices")
	}
	dir := t.TempDir()
	run := func(script string) {
		t.Helper()
		cmd := exec.CommandContext(context.WithoutCancel(t.Context()), "sh", "-ec", script)
		cmd.Dir = dir
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("%s: %v\n%s", script, err, out)
		}
	}
	point := dir + "/mount"
	run("mkdir mount; truncate -s 50M image; mkfs.ext4 -q image; mount -o loop,errors=continue image mount; mount -o remount,ro mount")
	defer run("umount -l mount")
	if !readMounts(hostFiles).holding(point).isReadOnlyOnPurpose(hostFiles) {
		t.Error("a remount is taken for a fault")
	}
	run("mount -o remount,rw mount; echo test >/sys/fs/ext4/$(basename $(findmnt -no source mount))/trigger_fs_error; sync -f mount")
	expectAll(t, map[string]string{"disk: {path: " + point + "}": "^" + point + " warning .*has had errors"})
	run("truncate -s 0 image; losetup -c $(findmnt -no source mount); blockdev --flushbufs $(findmnt -no source mount)")
	expectAll(t, map[string]string{"disk: {path: " + point + "}": "^" + point + " (warning|critical) "})
}

func TestDeclaredMounts(t *testing.T) {
	rules := readMountRules(files("etc/fstab", "/dev/sda2 /data ext4", `etc/systemd/system/srv-my\x2ddata.mount`, "", "run/systemd/generator/auto.mount", ""))
	for point, want := range map[string]bool{"/": true, "/data": true, "/srv/my-data": true, "/auto": false, "/backup": false} {
		if rules.declared(point) != want {
			t.Errorf("%s: want declared to be %t", point, want)
		}
	}
	if item := pathUsage(t.Context(), "/data/db", rules, []string{"/data"}); item.Outcome != monitoring.Pending {
		t.Errorf("a path on a mount that is starting gives %+v", item)
	}
}

func TestZFSSpace(t *testing.T) {
	const mounts = "proc/self/mountinfo"
	root := files(zfsStats+"/tank/state", "ONLINE", zfsStats+"/hung/state", "SUSPENDED", zfsStats+"/arcstats", "name type data\nc_min 4 2000\nsize 4 58000",
		mounts, "1 0 0:1 / /a rw - zfs tank/a rw\n2 0 0:2 / /b rw - zfs tank/b rw")
	zfs := func(_ context.Context, program string, _ ...string) (string, error) {
		return map[string]string{"zpool": "1000\t950\n", "zfs": "tank\ntank/a\n"}[program], nil
	}
	m := monitoringtest.Parse(t, "disk: {pools: true}, thresholds: {used_percent: {critical: 90}}")
	monitoringtest.Expect(t, m, poolUsage(t.Context(), root, zfs), `^tank critical used_percent=95 [^\n]*$`)
	monitoringtest.Expect(t, m, monitoring.Result{judgePool("tank", "ONLINE", "", errors.New("it timed out"))}, `^tank unknown`)
	if got := reclaimableCache(root); got != 56000 {
		t.Errorf("%d bytes of the cache are available", got)
	}

	known := datasets{}
	known.destroyed(t.Context(), readMountRules(root), zfs)
	delete(root, mounts)
	if r := known.destroyed(t.Context(), readMountRules(root), zfs); len(r) != 1 || r[0].Key != "/b" || !r[0].Transient {
		t.Errorf("got %+v, want only the destroyed dataset to go", r)
	}
}

func TestLinkOutsideTheAggregator(t *testing.T) {
	root := files(netDir+"/bond0/bonding/slaves", "eth0", netDir+"/bond0/bonding/ad_aggregator", "1",
		netDir+"/eth0/carrier", "1", netDir+"/eth0/bonding_slave/mii_status", "up", netDir+"/eth0/bonding_slave/ad_aggregator_id", "1")
	var state monitoring.State
	policy := monitoring.NewPolicy(monitoringtest.Parse(t, "bonds: {}"))
	healthy := state.Observe(policy, linksOf(root, "bond0"))
	root[netDir+"/eth0/bonding_slave/ad_aggregator_id"].Data = []byte("2")
	if left := state.Observe(policy, linksOf(root, "bond0")); len(healthy) != 0 || len(left) != 1 || left[0].Priority != "warning" {
		t.Errorf("got %+v, and then %+v", healthy, left)
	}
}
