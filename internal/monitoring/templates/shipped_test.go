package templates

import (
	"testing"

	"github.com/futago/futago/internal/monitoring"
)

func TestSNMPDisksOmitsPseudoFileSystems(t *testing.T) {
	disks, err := Find(All(nil), "snmp-disks")
	if err != nil {
		t.Fatal(err)
	}
	policy := monitoring.NewPolicy(&monitoring.Monitor{Check: disks.Monitors[0].Check, Exclude: disks.Monitors[0].Exclude})
	for want, keys := range map[bool][]string{
		false: {"Physical Memory", "/sys/fs/cgroup", "/dev", "/dev/shm", "/run", "/run/netns", "/run/user/0", "/var/lib/docker/containers/1/mounts/shm"},
		true:  {"/", "/tmp", "/sysroot", "/runner", "/run/media/usb", "/var/lib/docker", "/dev/md1, mounted on: /data", `C:\`},
	} {
		for _, key := range keys {
			if got := len(policy.Select(monitoring.Result{{Key: "/var"}, {Key: key}})) == 2; got != want {
				t.Errorf("%s is listed: %v", key, got)
			}
		}
	}
}
