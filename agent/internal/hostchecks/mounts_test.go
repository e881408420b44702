package hostchecks

import (
	"context"
	"io/fs"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/fstest"
	"testing/synctest"
	"time"

	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/monitoringtest"
)

// files returns a file system with these names and texts.
func files(namesAndTexts ...string) fstest.MapFS {
	root := fstest.MapFS{}
	for i := 0; i < len(namesAndTexts); i += 2 {
		root[namesAndTexts[i]] = &fstest.MapFile{Data: []byte(namesAndTexts[i+1] + "\n")}
	}
	return root
}

func TestReadOnly(t *testing.T) {
	table := parseMounts(`1 0 8:1 / / ro,relatime shared:1 - ext4 /dev/sda1 rw,errors=remount-ro
2 1 8:2 / /my\040data rw - ext4 /dev/sda2 ro
3 1 8:3 / /srv rw - ext4 /dev/sda3 ro,errors=remount-ro
`)
	for path, want := range map[string]bool{"/": false, "/my data": true, "/my data/x": true, "/my database": false, "/srv": true} {
		if table.holding(path).readOnly() != want {
			t.Errorf("%s: want %t", path, want)
		}
	}
}

func TestTransient(t *testing.T) {
	root := files("proc/self/mountinfo", `1 0 8:17 / / rw - ext4 /dev/sdb1 rw
2 1 8:1 / /data rw - ext4 /dev/sda1 rw
3 1 0:40 / /auto rw - autofs systemd-1 rw,timeout=0,direct
4 3 8:2 / /auto rw - ext4 /dev/sda2 rw
5 1 8:3 / /backup rw - ext4 /dev/sda3 rw
6 1 8:18 / /stick rw - ext4 /dev/sdb2 rw
7 1 8:19 / /usb\040disk rw - ext4 /dev/sdb3 rw
8 1 253:4 / /snapshot rw - ext4 /dev/mapper/vg-snap rw
9 1 8:4 / /shared rw - ext4 /dev/sda4 rw
10 1 179:1 / /card rw - vfat /dev/mmcblk0p1 rw`,
		"etc/fstab", "# /dev/sda1 /data ext4 noauto\n/dev/sda3 /backup/ ext4 rw,noauto 0 0\n/dev/sdb3 /usb\\040disk ext4",
		"sys/devices/virtual/block/dm-4/slaves/dm-3/dm/name", "vg-snap-cow",
		"sys/devices/mmc/block/mmcblk0/removable", "1",
	)
	for device, target := range map[string]string{
		"8:1": "ata1/block/sda/sda1", "8:17": "usb1/block/sdb/sdb1", "8:18": "usb1/block/sdb/sdb2", "8:19": "usb1/block/sdb/sdb3",
		"253:4": "virtual/block/dm-4", "179:1": "mmc/block/mmcblk0/mmcblk0p1",
	} {
		root["sys/dev/block/"+device] = &fstest.MapFile{Mode: fs.ModeSymlink, Data: []byte("../../devices/" + target)}
	}
	rules := readMountRules(root)
	rules.ofGroups = []string{"/shared"}
	for path, want := range map[string]bool{
		"/": false, "/data": false, "/usb disk": false,
		"/auto": true, "/backup": true, "/stick": true, "/snapshot": true, "/shared": true, "/card": true,
	} {
		if rules.transient(rules.table.holding(path)) != want {
			t.Errorf("%s: want transient to be %t", path, want)
		}
	}
}

func TestNetworkMounts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		root := files("proc/self/mountinfo", `1 0 8:1 / / rw - ext4 /dev/sda1 rw
2 1 0:50 / /hung rw - nfs4 nas:/a rw
3 1 0:50 /sub /bound rw - nfs4 nas:/a rw
4 1 0:51 / /kerberos rw - nfs4 nas:/b rw
5 1 0:52 / /stale rw - cifs //nas/c rw
6 1 0:53 / /users rw - autofs auto.users rw,timeout=300
7 6 0:54 / /users/u rw - nfs nas:/u rw`)
		var hungProbes, automountProbes atomic.Int32
		answers := make(chan struct{})
		prober := &mountProber{root: root, ask: func(point string) error {
			switch point {
			case "/hung":
				hungProbes.Add(1)
				<-answers
			case "/kerberos":
				return syscall.EACCES
			case "/stale":
				return syscall.ESTALE
			default:
				automountProbes.Add(1)
			}
			return nil
		}}
		m := monitoringtest.Parse(t, "network_mounts: {}")
		check := monitoring.Checker(func(ctx context.Context) monitoring.Result {
			r, _ := prober.check(ctx)
			return r
		})
		for i := range 5 {
			began := time.Now()
			monitoringtest.Expect(t, m, check.Run(t.Context(), m.TimeLimit()),
				`^/hung warning  /hung hangs, because nas:/a does not answer\n/kerberos ok.*\n/stale warning .*\n/users/u ok[^\n]*$`)
			took := time.Since(began)
			if (took > 0) != (i == 0) {
				t.Errorf("check %d took %s; only the first must wait for the hung mount", i, took)
			}
			time.Sleep(time.Minute)
		}
		if hungProbes.Load() != 1 || automountProbes.Load() != 1 {
			t.Errorf("the hung mount had %d probes and the automount %d, want one each", hungProbes.Load(), automountProbes.Load())
		}
		close(answers)
		synctest.Wait()
		monitoringtest.Expect(t, m, check.Run(t.Context(), m.TimeLimit()), `^/hung ok`)
	})
}
