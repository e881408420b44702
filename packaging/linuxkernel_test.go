package packaging

import (
	"net"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/integration/rig"
	"github.com/futago/futago/integration/vm"
	"github.com/futago/futago/internal/test/tier"
)

// unpacked are the packages that integration/deps.sh keeps for virtual machines.
var unpacked = []string{"../build/nfs", "../build/mdadm"}

const healthyKernel = `
	hostname server
	mkdir -p /data /gone /export /mnt/nas /etc /var/lib/nfs/v4recovery /proc/fs/nfsd
	for i in 0 1 2 3 4; do truncate -s 24M /tmp/$i; losetup /dev/loop$i /tmp/$i; done
	mdadm --create /dev/md0 --run --level 1 --metadata 1.2 --raid-devices 2 /dev/loop0 /dev/loop1
	for disk in 2:/data 3:/gone 4:/export; do mkfs.ext4 -q /dev/loop${disk%:*}; mount /dev/loop${disk%:*} ${disk#*:}; done
	printf '%s\n' '/dev/loop2 /data ext4 defaults' '/dev/loop3 /gone ext4 defaults' >/etc/fstab # or they might be temporary
	ip link add bond1 type bond mode active-backup miimon 100
	for i in 0 1 2; do ip link add eth$i type veth peer name cable$i; ip link set eth$i master bond1; done
	for link in cable0 cable1 bond1; do ip link set $link up; done # cable2 is never plugged in
	touch /var/lib/nfs/{etab,rmtab} /etc/exports
	mount -t nfsd nfsd /proc/fs/nfsd
	exportfs -o fsid=0,rw 127.0.0.1:/export
	rpc.mountd -N 3 && rpc.nfsd -N 3 --grace-time 10 1
	mount -t nfs -o vers=4.2 127.0.0.1:/ /mnt/nas

	grep -q ^futago: /etc/passwd || echo futago:x:65533:65533::/:/bin/false >>/etc/passwd
	futago init --single --config /tmp/futago.toml --dir /tmp/manager --name plant1 --cluster 127.0.0.1:7701 --address 127.0.0.1:7700
	sed -i "s/^profile = .*/&\nheartbeat = '5s'/" /tmp/futago.toml # for an emulated CPU
	futago controller --config /tmp/futago.toml >/tmp/manager.log 2>&1 &
	await m node set server --platform linux
	m channel set - <<<"{name: ops, webhook: {url: 'http://$INBOX/'}}"
	m route set - <<<'{name: all, channels: [ops]}'
	futago agent enrol "$(m token agent --facility server)"
	futago agent run >/tmp/agent.log 2>&1 &
	await says 'server +server' m agents
	m monitor add linux-host server
	await says 'md0 +ok' m monitor status
	await says 'eth1 +ok' m monitor status
	await says '/gone +ok' m monitor status
	await says '/mnt/nas +ok' m monitor status
	await says 'linux-system.* ok' m monitor status
	not says linux-units m monitor status
	echo check >/sys/block/md0/md/sync_action
`

const breakKernel = `
	mdadm /dev/md0 --fail /dev/loop1
	ip link set cable1 down
	mount -o remount,ro /data
	umount /gone
	rpc.nfsd 0
	echo +memory >/sys/fs/cgroup/cgroup.subtree_control
	mkdir /sys/fs/cgroup/small
	echo 16M >/sys/fs/cgroup/small/memory.max
	not sh -c 'echo $$ >/sys/fs/cgroup/small/cgroup.procs; exec tail /dev/zero'
`

const repairKernel = `
	echo 1 >/sys/block/md0/md/sync_speed_min
	echo 1 >/sys/block/md0/md/sync_speed_max
	mdadm /dev/md0 --remove /dev/loop1
	mdadm --zero-superblock /dev/loop1
	mdadm /dev/md0 --add /dev/loop1
	ip link set cable1 up
	mount -o remount,rw /data
	mount /dev/loop3 /gone
	exportfs -o fsid=0,rw 127.0.0.1:/export
	rpc.nfsd -N 3 --grace-time 10 1
`

// The default times between a fault and its message.
const (
	checkInterval  = time.Minute
	checkRest      = checkInterval / 4 // after a monitor's first check, the second may come that much later
	checkTimeout   = 10 * time.Second
	dependencyWait = time.Minute
	groupWait      = 30 * time.Second

	// confirmedWithin is how soon a monitor with confirm: 2 reports a fault that begins just after a check.
	confirmedWithin = checkRest + 2*checkInterval + checkTimeout + dependencyWait + groupWait
)

// TestLinuxHost_Kernel causes the faults of linux-host that need a kernel of their own.
func TestLinuxHost_Kernel(t *testing.T) {
	tier.Lab(t)
	if !vm.Inside() {
		runInMachine(t)
		return
	}
	l, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	box := newInbox(t, l)
	run := func(script string) {
		t.Helper()
		cmd := exec.CommandContext(t.Context(), "bash", "-euo", "pipefail", "-c", prelude+script)
		cmd.Env = append(os.Environ(), "MANAGER=futago", "DATA_A=/tmp/manager", "INBOX="+l.Addr().String())
		cmd.Stdout, cmd.Stderr = os.Stdout, os.Stdout
		if err := cmd.Run(); err != nil {
			t.Fatal(err)
		}
	}
	defer func() {
		if tier.FailedOrLate(t) {
			run(`tail -n 30 /tmp/manager.log /tmp/agent.log; m monitor status; m alerts`)
		}
	}()
	run(healthyKernel)
	run(breakKernel)
	box.expect(confirmedWithin,
		`^critical server linux-raid \[md0\]: md0 is degraded, without loop1`,
		`^warning server linux-bonds \[eth1\]: link eth1 of bond1 is down, and 1 of 3 are up`,
		`^critical server linux-disk \[/data\].*read-only`,
		`^critical server linux-disk \[/gone\].*no longer mounted`,
		`^warning server linux-mounts \[/mnt/nas\].*hangs`,
		`^warning server out-of-memory \[tail\]`)
	run(repairKernel)
	box.expect(confirmedWithin,
		`^warning server linux-raid \[md0\]: md0 is rebuilding loop1`,
		`^ok server linux-bonds \[eth1\]`, `^ok server linux-disk \[/data\]`, `^ok server linux-disk \[/gone\]`, `^ok server linux-mounts`)
	run(`echo 100000 >/sys/block/md0/md/sync_speed_max`)
	box.expect(confirmedWithin, `^ok server linux-raid`)
}

func runInMachine(t *testing.T) {
	for _, root := range unpacked {
		if _, err := os.Stat(root); err != nil {
			t.Skipf("%v; integration/deps.sh unpacks it", err)
		}
	}
	files := map[string]string{"/futago": rig.Binary(t)}
	for _, f := range []string{"/etc/netconfig", "/etc/protocols", "/etc/services", "/etc/rpc", "/etc/passwd", "/etc/group", "/etc/nsswitch.conf"} {
		files[f] = f
	}
	vm.Run(t, vm.Options{
		Run: "^" + t.Name() + "$", Files: files, Roots: unpacked, Limit: 20 * time.Minute,
		Modules: []string{"loop", "raid1", "bonding", "nfsd", "nfsv4"},
		Env:     []string{"highres=off", "norandmaps", "init_on_alloc=0", "GOMAXPROCS=1"},
		Programs: strings.Fields("sh bash grep sed mkdir touch mount umount sleep hostname ip tail truncate " +
			"mkfs.ext4 losetup mdadm mount.nfs exportfs rpc.nfsd rpc.mountd"),
	})
}

func TestMain(m *testing.M) {
	vm.Main()
	m.Run()
}
