package packaging

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/integration/rig"
	"github.com/futago/futago/internal/test/tier"
)

const (
	floating      = "192.168.56.20"
	adminPassword = "a long password"
	// bootTimeout allows for software emulation on a busy host.
	bootTimeout = 10 * time.Minute
	// pollPause leaves an emulated guest time for its work: each command takes seconds of its only CPU.
	pollPause = 3 * time.Second
	// emulatedCPU has the instructions that spare Go its slowest code for TLS, hashes and maps.
	emulatedCPU = "qemu64,+ssse3,+sse4.1,+sse4.2,+popcnt,+aes,+pclmulqdq,+rdrand"
)

// applianceImage returns the image under test. It insists on an empty network namespace.
func applianceImage(t *testing.T) string {
	t.Helper()
	tier.Lab(t)
	image := os.Getenv("FUTAGO_TEST_IMAGE")
	if image == "" {
		tier.Elsewhere(t, "make test-appliance")
	}
	if os.Getppid() != 1 {
		t.Fatal("this test needs the namespaces of packaging/test-appliance.sh")
	}
	shell(t, "ip link set lo up")
	return image
}

// eventually repeats a script on this host until it succeeds, and returns its output.
func eventually(t *testing.T, what, script string) string {
	t.Helper()
	for start := time.Now(); ; time.Sleep(pollPause) {
		out, err := exec.CommandContext(t.Context(), "timeout", "120", "bash", "-euo", "pipefail", "-c", script).CombinedOutput()
		if err == nil {
			t.Logf("%s: after %v", what, time.Since(start).Round(time.Second))
			return string(out)
		}
		if time.Since(start) > bootTimeout {
			t.Fatalf("%s: %v\n%s", what, err, out)
		}
	}
}

// sshTo returns the prefix of commands for a guest. They share one login, which is slow to emulate.
func sshTo(dir, address string) string {
	options := []string{
		"IdentityFile=" + dir + "/key",
		"UserKnownHostsFile=" + dir + "/hosts",
		"StrictHostKeyChecking=accept-new",
		"LogLevel=ERROR",
		"ConnectTimeout=30",
		"ControlMaster=auto",
		"ControlPersist=yes",
		"ControlPath=" + dir + "/" + address,
	}
	return "ssh -o " + strings.Join(options, " -o ") + " root@" + address + " "
}

// api returns a command that reads from the floating address, as a user with a password.
func api(credentials, path string) string {
	return fmt.Sprintf("curl --silent --show-error --fail --insecure --noproxy '*' --max-time 10 --user '%s' 'https://%s:7700/api/v1/%s'", credentials, floating, path)
}

func awaitStatus(t *testing.T, credentials, redundancy, leader string) string {
	t.Helper()
	text := eventually(t, redundancy, fmt.Sprintf(`%s | grep '"redundancy":"%s"' | grep '"leader":"%s"'`, api(credentials, "status"), redundancy, leader))
	var status struct{ Leader string }
	if err := json.Unmarshal([]byte(text), &status); err != nil {
		t.Fatal(err)
	}
	return status.Leader
}

// guest is a QEMU machine with a serial console.
type guest struct {
	t      *testing.T
	args   []string
	prefix string // of its files
	cmd    *exec.Cmd
	serial net.Conn
	seen   int
}

func newGuest(t *testing.T, dir, name string, index int, args ...string) *guest {
	g := &guest{t: t, prefix: filepath.Join(dir, name)}
	shell(t, "ip tuntap add tap-"+name+" mode tap && ip link set tap-"+name+" master br0 up")
	g.args = append([]string{
		"-accel", "tcg", "-cpu", emulatedCPU, "-m", "1024", "-display", "none", "-drive", "if=virtio,file=" + g.prefix + ".qcow2",
		"-chardev", "socket,id=s,server=on,wait=off,path=" + g.prefix + ".sock,logappend=on,logfile=" + g.prefix + ".log", "-serial", "chardev:s",
		"-nic", fmt.Sprintf("tap,ifname=tap-%s,script=no,downscript=no,model=virtio,mac=52:54:00:00:00:%02x", name, index),
	}, args...)
	t.Cleanup(func() {
		g.powerOff()
		if t.Failed() {
			t.Logf("console of %s:\n%s", name, read(t, g.prefix+".log"))
		}
	})
	g.powerOn()
	return g
}

func (g *guest) powerOn() {
	g.cmd = exec.CommandContext(g.t.Context(), "qemu-system-x86_64", g.args...)
	g.cmd.Stderr = os.Stderr
	if err := g.cmd.Start(); err != nil {
		g.t.Fatal(err)
	}
}

func (g *guest) powerOff() {
	_ = g.cmd.Process.Kill() // it may have exited
	_ = g.cmd.Wait()
	if g.serial != nil {
		_ = g.serial.Close()
		g.serial = nil
	}
}

// expect waits for new console output that matches a pattern, and returns the match.
func (g *guest) expect(pattern string) string {
	g.t.Helper()
	for end := time.Now().Add(bootTimeout); time.Now().Before(end); time.Sleep(100 * time.Millisecond) {
		log, _ := os.ReadFile(g.prefix + ".log") // QEMU may not have created it yet
		rest := log[g.seen:]
		if at := regexp.MustCompile(pattern).FindIndex(rest); at != nil {
			g.seen += at[1]
			return string(rest[at[0]:at[1]])
		}
	}
	g.t.Fatalf("the console does not show %q", pattern)
	return ""
}

// answer takes pairs of a prompt and the line to type.
func (g *guest) answer(pairs ...string) {
	g.t.Helper()
	for i := 0; i < len(pairs); i += 2 {
		g.expect(pairs[i])
		var err error
		if g.serial == nil {
			if g.serial, err = new(net.Dialer).DialContext(g.t.Context(), "unix", g.prefix+".sock"); err != nil {
				g.t.Fatal(err)
			}
			go func(c net.Conn) { _, _ = io.Copy(io.Discard, c) }(g.serial) // the log file has it
		}
		if _, err = fmt.Fprint(g.serial, pairs[i+1], "\n"); err != nil {
			g.t.Fatal(err)
		}
	}
}

// ovfDisc defines a function that writes the disc on which a hypervisor passes OVF properties.
// Its arguments are the file, and the values in the order of the OVA's descriptor.
const ovfDisc = `
	keys=$(grep -oP 'Property ovf:key="\K[^"]+' packaging/image/futago.ovf)
	ovf_disc() {
		local file=$1 key space=http://schemas.dmtf.org/ovf/environment/1
		{
			echo "<Environment xmlns='$space' xmlns:oe='$space' oe:id=''><PropertySection>"
			for key in $keys; do shift && echo "<Property oe:key='$key' oe:value='$1'/>"; done
			echo '</PropertySection></Environment>'
		} >ovf-env.xml
		genisoimage -quiet -output "$file" -volid 'OVF ENV' -joliet -rock ovf-env.xml
	}
`

const applianceHost = ovfDisc + `
	ip link add br0 type bridge && ip address add 192.168.56.1/24 dev br0 && ip link set br0 up
	packaging/ova.sh "$IMAGE" "$DIR/futago.ova"
	cd "$DIR"
	tar -x -f futago.ova
	sed 's/^SHA256(\(.*\))= \(.*\)/\2  \1/' futago.mf | sha256sum --check
	qemu-img create -q -f qcow2 -F qcow2 -b "$IMAGE" a.qcow2
	qemu-img create -q -f qcow2 -F vmdk -b "$DIR/futago.vmdk" b.qcow2
	ovf_disc empty.iso '' '' ''
	ovf_disc damaged.iso d 'not base64' ''
	qemu-img create -q -f qcow2 -F qcow2 -b "$IMAGE" d.qcow2
	qemu-img convert -O vhdx -o subformat=dynamic,block_size=1M "$IMAGE" c.vhdx
	qemu-img create -q -f qcow2 -F vhdx -b "$DIR/c.vhdx" c.qcow2
	invitation=$("$FUTAGO_BIN" witness invite --data witness --cluster plant1 --url https://192.168.56.1:7702)
	"$FUTAGO_BIN" witness run --data witness --listen 192.168.56.1:7702 >witness.log 2>&1 &
	echo $! >witness.pid
	dnsmasq --conf-file=/dev/null --port=0 --interface=br0 --bind-interfaces --dhcp-range=192.168.56.200,192.168.56.220 --leasefile-ro \
		--dhcp-option=option:dns-server,192.168.56.1 --pid-file="$DIR/dnsmasq.pid"
	ssh-keygen -q -t ed25519 -N '' -f key
	printf 'instance-id: a\nlocal-hostname: a\n' >meta-data
	cat >user-data <<E
#cloud-config
ssh_authorized_keys: ["$(cat key.pub)"]
write_files: [{path: /run/admin, permissions: "0600", content: "$PASSWORD"}]
runcmd:
  - futago setup create --static 192.168.56.10/24 --name plant1 --witness $invitation --floating 192.168.56.20/24 --admin-password-file /run/admin
E
	genisoimage -quiet -output seed.iso -volid cidata -joliet -rock user-data meta-data
`

// freshMachine holds after the first boot.
const freshMachine = `
	dpkg --status futago | grep -x "Status: install ok installed"
	grep "profile = .vm." /etc/futago/futago.toml
	test -z "$(systemctl list-units --failed --quiet --plain)"
	test "$(df --output=size --block-size=1M / | tail -1)" -gt 15000
	test -z "$(find /etc/machine-id /etc/ssh/ssh_host_* ! -newermt "$(uptime -s)")"
	test ! -e /var/lib/futago-unowned
	systemctl is-active systemd-timesyncd
	test "$(cd /sys/fs/cgroup && cat system.slice{,/futago{,-groups}.service}/cpu.weight | xargs)" = "500 1000 1000"
`

// TestAppliance sets up the qcow2 image with cloud-init and the OVA's disk by dialogue. The
// cluster then loses its leader's power under traps.
func TestAppliance(t *testing.T) {
	image, dir := applianceImage(t), t.TempDir()
	t.Cleanup(func() {
		_ = exec.CommandContext(context.Background(), "sh", "-c", `kill $(cat "$0"/*.pid); ip link delete br0`, dir).Run() // the namespaces end anyway
	})
	shell(t, applianceHost, "IMAGE="+image, "DIR="+dir, "PASSWORD="+adminPassword, "FUTAGO_BIN="+rig.Binary(t))
	a, b := newGuest(t, dir, "a", 10, "-cdrom", dir+"/seed.iso"), newGuest(t, dir, "b", 11, "-cdrom", dir+"/empty.iso")
	c := newGuest(t, dir, "c", 12) // the VHDX, with no disc
	c.expect("press Enter to set up")
	c.powerOff()
	d := newGuest(t, dir, "d", 13, "-cdrom", dir+"/damaged.iso")
	d.expect("user-data is unreadable")
	d.expect("The user-data has not set it up")
	d.powerOff()
	const admin = "admin:" + adminPassword
	b.expect("press Enter to set up")
	awaitStatus(t, admin, "NO-SPARE", "a")
	ssh := sshTo(dir, "192.168.56.10")
	fingerprint := strings.TrimSpace(eventually(t, "a's banner", ssh+"grep Fingerprint /etc/issue.d/futago.issue"))
	shell(t, ssh+"bash -eux <<'E'"+freshMachine+"E")
	shell(t, ssh+"'command -v curl && command -v killall && resolvectl dns eth0 | grep 192.168.56.1 && ! id debian && ! grep Invalid /var/log/cloud-init-output.log'")

	b.answer("", "", "New password", "root of b", "Retype", "root of b", "Host name", "b", "Network interface", "")
	b.expect(`192.168.56.2\d\d is a DHCP`)
	b.answer("Static address", "192.168.56.11/24", "Gateway", "", "Name servers", "", "Time servers", "192.168.56.1",
		"Create a cluster", "join", "first manager", "192.168.56.10")
	b.expect(regexp.QuoteMeta(fingerprint))
	b.answer("the same", "yes", "Admin's name", "", "Admin's password", adminPassword, "Floating addresses", floating+"/24", "Health targets", "")
	b.expect("member b")
	b.expect("b login:")
	leader := awaitStatus(t, admin, "FULL", "[ab]")

	send := func(text string) {
		shell(t, `logger --udp --server $TO --port 514 --rfc3164 --tag test $TEXT-syslog
			snmptrap -m '' -v2c -c public $TO 0 1.3.6.1.4.1.8072.2.3.0.1 1.3.6.1.4.1.8072.2.3.2.1 s $TEXT-snmp`, "TO="+floating, "TEXT="+text)
	}
	recorded := func(texts ...string) {
		t.Helper()
		for _, text := range texts {
			for _, kind := range []string{"syslog", "snmptrap"} {
				events := eventually(t, text+" by "+kind, api(admin, "events?kind="+kind+"&text="+text)+" | grep "+text+"-")
				if n := strings.Count(events, `"receipts"`); n != 1 {
					t.Errorf("%s is recorded %d times: %s", text, n, events)
				}
			}
		}
	}
	send("before")
	recorded("before")
	lost, survivor := a, "b"
	if leader == "b" {
		lost, survivor = b, "a"
	}
	lost.powerOff()
	awaitStatus(t, admin, "NO-SPARE", survivor)
	send("during")
	recorded("before", "during")
	lost.powerOn()
	awaitStatus(t, admin, "FULL", survivor)
	eventually(t, "equal databases", ssh+"futago status --check")
	lost.expect("login:")
	if strings.Contains(read(t, a.prefix+".log"), "press Enter") {
		t.Error("the machine with a seed offered its setup without a login")
	}
	trackApplication(t, admin, ssh, b)
}

const trackedGroup = `
	systemd-run --unit app sleep 86400
	printf '%s\n' 'vrrp_script app {' 'script "pgrep -f sleep.86400"' 'interval 8' '}' \
		'vrrp_instance V {' 'interface eth0' 'virtual_ipaddress { 192.168.56.21/24 }' 'track_script { app }' '}' >keepalived.conf
	futago lb import keepalived.conf --name web >web.yaml
`

// trackApplication stops and starts an application on host a while the other host is lost.
// An imported monitor follows it, and host a does not reset.
func trackApplication(t *testing.T, admin, ssh string, other *guest) {
	const bootID = "cat /proc/sys/kernel/random/boot_id"
	shows := func(pattern string) {
		t.Helper()
		// The copy on standard error explains a timeout.
		eventually(t, pattern, "shown=$("+ssh+`futago groups show web || true); echo "$shown" >&2
			sed '/^HOST B/,$d' <<<"$shown" | grep -E '`+pattern+"'")
	}
	shell(t, ssh+"bash -eux <<'E'"+trackedGroup+"E")
	before := shell(t, ssh+bootID)
	eventually(t, "the group", ssh+"futago groups set web.yaml")
	shows("running on a")
	shows("monitor app +ok")
	awaitStatus(t, admin, "FULL", "[ab]") // a standby that lags must not take over
	other.powerOff()
	shell(t, ssh+"systemctl stop app")
	shows("monitor app +failing")
	shell(t, ssh+"systemd-run sleep 86400")
	shows("monitor app +ok")
	if shell(t, ssh+bootID) != before {
		t.Error("host a was reset")
	}
}

const libvirtDirs = "/etc/libvirt /var/lib/libvirt /var/log/libvirt /var/cache/libvirt /run"

// privateLibvirt starts a libvirtd whose files exist only in this mount namespace.
const privateLibvirt = `
	mount -t tmpfs tmpfs /sys && mount -t sysfs sysfs /sys
	for dir in ` + libvirtDirs + `; do
		mkdir -p "$dir" "$DIR$dir" && mount --bind "$DIR$dir" "$dir"
	done
	mkdir /var/lib/libvirt/images
	printf '%s\n' 'user = "root"' 'group = "root"' 'security_driver = "none"' 'namespaces = []' \
		'cgroup_controllers = []' 'remember_owner = 0' 'stdio_handler = "file"' >/etc/libvirt/qemu.conf
	printf '%s\n' 'auth_unix_rw = "none"' 'auth_unix_ro = "none"' >/etc/libvirt/libvirtd.conf
	libvirtd --daemon
`

// TestVagrantUp runs the two-machine lab from our own box.
func TestVagrantUp(t *testing.T) {
	image, dir := applianceImage(t), t.TempDir()
	env := append(vagrantEnv(dir), "IMAGE="+image, "DIR="+dir, "FUTAGO_BOX="+dir+"/futago.box", "FUTAGO_BIN="+rig.Binary(t))
	step := func(script string) string {
		t.Helper()
		start := time.Now()
		out := shell(t, script, env...)
		t.Logf("after %v:\n%s", time.Since(start).Round(time.Second), out)
		return out
	}
	step(privateLibvirt + `packaging/box.sh "$IMAGE" "$FUTAGO_BOX"`)
	out := step("vagrant up")
	password := regexp.MustCompile(`Sign in at https://` + floating + `:7700/ as lab, password (\w+)`).FindStringSubmatch(out)
	if password == nil || !strings.Contains(out, "a witness on this host") {
		t.Fatal("vagrant up did not print the third vote and the password")
	}
	admin := "lab:" + password[1]
	for _, node := range []string{"futago-a", "futago-b"} {
		eventually(t, "monitors of "+node, api(admin, "monitor-status?on="+node)+` | grep '"ok"'`)
	}
	leader := awaitStatus(t, admin, "FULL", "[ab]") // a standby that lags must not take over
	if out := step("vagrant halt --force " + leader); !strings.Contains(out, "Halting domain") {
		t.Error("vagrant halt --force did not cut the power")
	}
	awaitStatus(t, admin, "NO-SPARE", "[^"+leader+"]")
	step("vagrant up " + leader)
	awaitStatus(t, admin, "FULL", "[ab]")
	step(`vagrant destroy --force && test ! -e "$VAGRANT_DOTFILE_PATH/futago"`)
}
