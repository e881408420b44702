package packaging

import (
	"context"
	"os/exec"
	"strings"
	"testing"
	"time"
)

// fencedPair defines two libvirt machines that form the cluster from a seed and from OVF properties,
// and an SSH server through which they control each other.
const fencedPair = ovfDisc + `
	ip link add br1 type bridge && ip address add 192.168.56.1/24 dev br1 && ip link set br1 up
	cd "$DIR"
	ssh-keygen -q -t ed25519 -N '' -f key
	mkdir -p /run/sshd
	/usr/sbin/sshd -f /dev/null -h "$DIR/key" -o ListenAddress=192.168.56.1 -o AuthorizedKeysFile="$DIR/key.pub" -o StrictModes=no -o UsePAM=yes -o PidFile="$DIR/sshd.pid"
	features=$(printf "<feature name='%s'/>" ssse3 sse4.1 sse4.2 popcnt aes pclmuldq rdrand) # as in emulatedCPU
	n=10 pair=$(openssl rand -hex 32)
	declare -A setup=([a]='create --name plant1 --fence --admin-password-file /run/admin' [b]='join --pair-with 192.168.56.10')
	for host in a b; do
		printf 'instance-id: %s\nlocal-hostname: %s\n' $host $host >meta-data
		cat >user-data <<X
#cloud-config
ssh_authorized_keys: ["$(cat key.pub)"]
write_files:
  - {path: /run/admin, permissions: "0600", content: "$PASSWORD"}
  - {path: /run/pair, permissions: "0600", content: "$pair"}
runcmd:
  - futago setup ${setup[$host]} --floating $FLOATING/24 --pair-file /run/pair
X
		printf 'network: {version: 1, config: [{type: physical, name: eth0, subnets: [{type: static, address: 192.168.56.%d/24}]}]}\n' $((n++)) >network-config
		case $host in
		a) genisoimage -quiet -output a.iso -volid cidata -joliet -rock user-data meta-data network-config ;;
		b) ovf_disc b.iso b "$(base64 -w0 user-data)" "$(base64 -w0 network-config)" ;;
		esac
		qemu-img create -q -f qcow2 -F qcow2 -b "$IMAGE" $host.qcow2
		cat >$host.xml <<X
<domain type='qemu'><name>futago-$host</name><memory unit='GiB'>1</memory><os><type>hvm</type></os><features><acpi/></features>
<cpu><model>qemu64</model><feature policy='disable' name='svm'/>$features</cpu><devices>
<disk type='file'><driver type='qcow2'/><source file='$DIR/$host.qcow2'/><target dev='vda'/></disk>
<disk type='file' device='cdrom'><source file='$DIR/$host.iso'/><target dev='hdc'/></disk>
<interface type='bridge'><source bridge='br1'/><target dev='fence-$host'/><model type='virtio'/></interface>
<serial type='file'><source path='$DIR/$host.log'/></serial><video><model type='vga'/></video></devices></domain>
X
		virsh define $host.xml && virsh start futago-$host
		echo "- {name: vm-$host, host: $host, agent: fence_virsh, address: 192.168.56.1, user: root, plug: futago-$host, delay: 60s, timeout: 3m,
  params: {identity_file: /etc/futago/fence.key, login_timeout: '60', shell_timeout: '60'}}" >>devices.yaml
	done
`

// TestApplianceFence partitions two machines without a witness. The leader fences through fence_virsh.
func TestApplianceFence(t *testing.T) {
	image, dir := applianceImage(t), t.TempDir()
	const admin = "admin:" + adminPassword
	on := map[string]string{"a": sshTo(dir, "192.168.56.10"), "b": sshTo(dir, "192.168.56.11")}
	t.Cleanup(func() {
		cleanup := exec.CommandContext(context.Background(), "sh", "-c", "timeout 60 "+on["a"]+`"futago fence; tail /var/log/cloud-init-output.log"; virsh destroy futago-a; virsh destroy futago-b
			kill $(cat "$0"/*.pid) $(cat /run/libvirtd.pid); ip link delete br1; umount --lazy `+libvirtDirs, dir)
		cleanup.WaitDelay = time.Second    // the shared SSH login keeps the output of a command that has timed out
		out, _ := cleanup.CombinedOutput() // the namespaces end anyway
		t.Logf("%s", out)
	})
	shell(t, privateLibvirt+fencedPair, "IMAGE="+image, "DIR="+dir, "PASSWORD="+adminPassword, "FLOATING="+floating)
	for host, run := range on {
		eventually(t, "the boot of "+host, run+"install -o futago -m 600 /dev/stdin /etc/futago/fence.key <"+dir+"/key")
	}
	eventually(t, "the missing devices", api(admin, "status")+" | grep 'host a has no fence device'")
	eventually(t, "the devices", on["a"]+"futago fence-device set - <"+dir+"/devices.yaml")
	leader := awaitStatus(t, admin, "FULL", "[ab]")
	standby := map[string]string{"a": "b", "b": "a"}[leader]
	shell(t, on[standby]+"sync")
	before := shell(t, "virsh domid futago-"+leader)

	shell(t, "bridge link set dev fence-a isolated on && bridge link set dev fence-b isolated on")
	awaitStatus(t, admin, "NO-SPARE", leader)
	why := eventually(t, "the explanation", on[leader]+"futago why | grep 'powered host "+standby+" off'")
	t.Log(strings.TrimSpace(why))
	awaitStatus(t, admin, "FULL", leader) // the restarted machine has a new port, which is not isolated
	eventually(t, "equal databases", on[standby]+"futago status --check")
	if shell(t, "virsh domid futago-"+leader) != before {
		t.Error("the leader's machine was restarted")
	}
}
