package packaging

import (
	"context"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/integration/rig"
	"github.com/futago/futago/internal/tier"
)

// becomesManager is what an operator does in the first machine, after docs/image.md. The witness is
// there, too.
const becomesManager = `
set -ex
test -z "$(systemctl list-units --failed --quiet --plain)"
test "$(systemctl is-active futago futago-witness futago-agent futago-groups | sort -u)" = inactive
test "$(df --output=size --block-size=1M / | tail -1)" -gt 3000 # it has grown
test -z "$(find /etc/machine-id /etc/ssh/ssh_host_* ! -newermt "$(uptime -s)")" # they were made now
systemctl is-active systemd-timesyncd
systemctl enable --now futago-witness
until test -e /var/lib/futago-witness/identity.pem; do sleep 1; done
invitation=$(runuser -u futago-witness -- futago witness invite --cluster plant1 --url https://10.0.2.15:7702)
futago init --name plant1 --cluster 10.0.2.15:7701 --witness "$invitation"
systemctl enable --now futago
`

// TestImage builds the disk image and starts it as an operator does who gives a password on its
// console. It becomes a manager, and is one after a new start. make image-test runs it.
func TestImage(t *testing.T) {
	tier.Lab(t)
	if os.Getenv("FUTAGO_TEST_IMAGE") == "" {
		t.Skip("FUTAGO_TEST_IMAGE is not set: an image takes minutes to build, and a machine without KVM as long to start from it")
	}
	for _, tool := range []string{"qemu-system-x86_64", "ssh"} {
		if _, err := exec.LookPath(tool); err != nil {
			t.Skipf("%v; integration/deps.sh installs it", err)
		}
	}
	ctx, cancel := context.WithTimeout(t.Context(), 14*time.Minute)
	defer cancel()
	dir := t.TempDir()
	run := func(name string, args ...string) {
		t.Helper()
		cmd := exec.CommandContext(ctx, name, args...)
		cmd.Env = append(os.Environ(), "BINARY="+rig.Binary(t))
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("%s: %v\n%s", name, err, out)
		}
	}
	disk, key := filepath.Join(dir, "futago.qcow2"), filepath.Join(dir, "key")
	start := time.Now()
	run("./image.sh", disk)
	t.Logf("built after %v", time.Since(start).Round(time.Second))
	run("qemu-img", "resize", disk, "4G")
	run("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", key)

	m := startMachine(ctx, t, dir, disk, key)
	m.await("Press any key")
	m.press("ret")
	password := []string{"k", "7", "ret"} // a slow machine's keyboard holds no more than a few
	for _, prompt := range []string{"enter a new root password", "root password again"} {
		m.await(prompt)
		m.press(password...)
	}
	m.await("Futago on 10.0.2.15")
	t.Logf("greets after %v", time.Since(start).Round(time.Second))
	m.press("r", "o", "o", "t", "ret")
	m.await("Password:")
	m.press(password...)
	boot := strings.TrimSpace(m.try("cat /proc/sys/kernel/random/boot_id"))
	if out, err := m.ssh(becomesManager, 5*time.Minute); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	m.await("root@futago:~#")
	const leads = "futago status | grep '^Leader  *a '"
	t.Logf("%safter %v", m.try(leads), time.Since(start).Round(time.Second))
	_, _ = m.ssh("systemctl reboot", time.Minute) // the connection may end first
	t.Logf("%safter %v", m.try("! grep "+boot+" /proc/sys/kernel/random/boot_id && "+leads), time.Since(start).Round(time.Second))
}

// machine is a virtual machine with a graphical console in text mode.
type machine struct {
	t       *testing.T
	ctx     context.Context // the life of the machine
	dir     string
	port    int
	monitor io.Writer
}

// startMachine has root's key come from the hypervisor.
func startMachine(ctx context.Context, t *testing.T, dir, disk, key string) *machine {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0") //nolint:noctx // it ends at once
	if err != nil {
		t.Fatal(err)
	}
	m := &machine{t: t, ctx: ctx, dir: dir, port: l.Addr().(*net.TCPAddr).Port}
	_ = l.Close()
	ctx, cancel := context.WithCancel(ctx)
	cmd := exec.CommandContext(ctx, "qemu-system-x86_64", "-accel", "tcg,thread=multi", "-smp", "2", "-m", "1024",
		"-display", "none", "-monitor", "stdio", "-serial", "file:"+filepath.Join(dir, "serial"),
		"-drive", "if=virtio,file="+disk,
		"-nic", fmt.Sprintf("user,model=virtio,hostfwd=tcp:127.0.0.1:%d-:22", m.port),
		"-smbios", "type=11,value=io.systemd.credential:ssh.authorized_keys.root="+strings.TrimSpace(read(t, key+".pub")))
	if m.monitor, err = cmd.StdinPipe(); err == nil {
		err = cmd.Start()
	}
	if err != nil {
		cancel()
		t.Fatal(err)
	}
	t.Cleanup(func() {
		cancel()
		_ = cmd.Wait() // it was killed
		if t.Failed() {
			t.Logf("serial console:\n%s", read(t, filepath.Join(dir, "serial")))
		}
	})
	return m
}

// press types keys by their names in QEMU.
func (m *machine) press(keys ...string) {
	for _, k := range keys {
		_, _ = fmt.Fprintln(m.monitor, "sendkey", k) // a screen that does not change tells
	}
}

// await waits until the console shows a text.
func (m *machine) await(text string) {
	m.t.Helper()
	const memory, size = 0xb8000, 0x8000 // of VGA: a byte of text, and one of colour
	file := filepath.Join(m.dir, "screen")
	for {
		_, _ = fmt.Fprintf(m.monitor, "pmemsave %d %d %s\n", memory, size, strconv.Quote(file))
		time.Sleep(500 * time.Millisecond)
		b, _ := os.ReadFile(file) // it may not be there yet
		var shown strings.Builder
		for i := 0; i < len(b); i += 2 {
			if i%160 == 0 {
				shown.WriteByte('\n')
			}
			shown.WriteByte(b[i])
		}
		if strings.Contains(shown.String(), text) {
			return
		}
		if m.ctx.Err() != nil {
			m.t.Fatalf("the console does not show %q:\n%s", text, shown.String())
		}
	}
}

// ssh runs a script as root there. A connection to a machine that starts anew may hang.
func (m *machine) ssh(script string, limit time.Duration) (string, error) {
	ctx, cancel := context.WithTimeout(m.ctx, limit)
	defer cancel()
	cmd := exec.CommandContext(ctx, "ssh", "-i", filepath.Join(m.dir, "key"), "-p", strconv.Itoa(m.port), "-o", "ConnectTimeout=10",
		"-o", "StrictHostKeyChecking=accept-new", "-o", "UserKnownHostsFile="+filepath.Join(m.dir, "hosts"), "-o", "LogLevel=ERROR",
		"root@127.0.0.1", script)
	out, err := cmd.CombinedOutput()
	return string(out), err
}

// try runs a script until it succeeds: the machine may be starting.
func (m *machine) try(script string) string {
	m.t.Helper()
	for ; ; time.Sleep(time.Second) {
		out, err := m.ssh(script, time.Minute)
		if err == nil {
			return out
		}
		if m.ctx.Err() != nil {
			m.t.Fatalf("%s: %v\n%s", script, err, out)
		}
	}
}
