package guestlab

import (
	"bufio"
	"context"
	"errors"
	"flag"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/integration/internal/vmimage"
	"github.com/futago/futago/integration/lab"
	"github.com/futago/futago/integration/rig"
	"github.com/futago/futago/integration/vm"
	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/failover/guest/qemu"
	"github.com/futago/futago/internal/test/tier"
)

// patience is for anything that a guest does, on a loaded machine without KVM.
const patience = 3 * time.Minute

var long = flag.Bool("long", false, "also test a reboot, a move and libvirt")

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func run(t testing.TB, name string, args ...string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), name, args...)
	cmd.Env = append(os.Environ(), "CGO_ENABLED=0")
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%s %v: %v\n%s", name, args, err, out)
	}
	return string(out)
}

// shortDir keeps socket paths within their limit.
func shortDir(t testing.TB) string {
	dir, err := os.MkdirTemp("", "guest") //nolint:usetesting // TempDir includes the test's name
	must(t, err)
	t.Cleanup(func() { os.RemoveAll(dir) })
	return dir
}

func guestBinary(t testing.TB) string {
	tier.Lab(t)
	bin := filepath.Join(t.TempDir(), "futago-guest")
	run(t, "go", "build", "-ldflags=-s -w", "-o", bin, "github.com/futago/futago/cmd/futago-guest")
	return bin
}

func buildImage(t testing.TB) vmimage.Image {
	tier.Lab(t)
	if os.Geteuid() != 0 {
		t.Skip("needs root")
	}
	image, err := vm.Options{
		Files:   map[string]string{"/futago-guest": guestBinary(t)},
		Modules: []string{"virtio_pci", "virtio_console", "virtio_net", "virtio_blk", "pvpanic_pci", "pvpanic_mmio", "dummy", "button", "evdev"},
	}.Image(t.Context(), t.TempDir())
	must(t, err)
	return image
}

// plainBootLine has no kernel-only path. On a loaded machine, the kernel's timer check can panic.
func plainBootLine(name string) string {
	return "console=ttyS0 loglevel=5 no_timer_check cryptomgr.notests rdinit=/init panic=0 GUEST=" + name
}

func bootLine(name string) string { return qemu.BootParameters + " " + plainBootLine(name) }

// machine is a running guest.
type machine struct {
	t       testing.TB
	process *lab.Process
	socket  string
	conn    net.Conn
	replies *bufio.Reader
}

// boot starts a guest with the product's own flags. A panic leaves QEMU running. The extra flags
// override earlier ones.
func boot(t testing.TB, host *lab.Host, image vmimage.Image, dir, name, channel string, extra ...string) *machine {
	must(t, os.MkdirAll(dir, 0o755))
	devices, err := qemu.Dir(dir).Flags(name, channel)
	must(t, err)
	m := &machine{t: t, socket: filepath.Join(shortDir(t), "test")}
	m.process, err = host.Start(context.WithoutCancel(t.Context()), lab.Proc{Name: name, Path: "qemu-system-x86_64", Args: slices.Concat([]string{
		"-accel", "tcg", "-m", "320", "-nodefaults", "-display", "none", "-serial", "stdio", "-action", "panic=none",
		"-kernel", image.Kernel, "-initrd", image.Initrd, "-append", bootLine(name),
	}, devices, []string{
		"-chardev", "socket,id=test,server=on,wait=off,path=" + m.socket, "-device", "virtserialport,chardev=test,name=test",
		"-monitor", "unix:" + m.socket + ".monitor,server=on,wait=off",
	}, extra)})
	must(t, err)
	t.Cleanup(func() {
		if log := m.process.Log(); tier.FailedOrLate(t) {
			t.Logf("console of %s:\n%s", name, log[max(0, len(log)-20_000):])
		}
	})
	return m
}

// reset presses the machine's reset button.
func (m *machine) reset() {
	c, err := new(net.Dialer).DialContext(m.t.Context(), "unix", m.socket+".monitor")
	must(m.t, err)
	m.t.Cleanup(func() { c.Close() })
	_, err = fmt.Fprintln(c, "system_reset")
	must(m.t, err)
}

// send starts a command; see inside.run.
func (m *machine) send(command string) {
	m.t.Helper()
	if m.conn == nil {
		await(m.t, "the guest's socket", func() (err error) {
			m.conn, err = new(net.Dialer).DialContext(m.t.Context(), "unix", m.socket)
			return err
		})
		m.t.Cleanup(func() { m.conn.Close() })
		m.replies = bufio.NewReader(m.conn)
	}
	_, err := fmt.Fprintln(m.conn, command)
	must(m.t, err)
}

func (m *machine) reply() string {
	m.t.Helper()
	must(m.t, m.conn.SetReadDeadline(time.Now().Add(patience)))
	line, err := m.replies.ReadString('\n')
	switch {
	case errors.Is(err, os.ErrDeadlineExceeded):
		tier.Missedf(m.t, "the guest did not reply: %v\n%s", err, m.process.Log())
	case err != nil:
		m.t.Fatalf("the guest's console failed: %v\n%s", err, m.process.Log())
	}
	out, err := strconv.Unquote(strings.TrimSpace(line))
	if err != nil || strings.HasPrefix(out, "error: ") {
		m.t.Fatal("the guest replied", line)
	}
	return out
}

func (m *machine) do(command string) string {
	m.t.Helper()
	m.send(command)
	return m.reply()
}

func await(t testing.TB, what string, f func() error) {
	t.Helper()
	for start := time.Now(); ; time.Sleep(20 * time.Millisecond) {
		if err := f(); err == nil {
			return
		} else if time.Since(start) > patience {
			tier.Missedf(t, "%s: %v", what, err)
		}
	}
}

// site is a cluster that the tests operate through the CLI.
type site struct{ *rig.Rig }

// newSite has a host kvm beside the cluster's. The run directory of each manager and node is below dir.
func newSite(t *testing.T, dir string, nodes ...string) site {
	return site{rig.New(t, rig.Options{
		Binary: rig.Binary(t), Heartbeat: 1500 * time.Millisecond, Settings: rig.Settings(nil),
		Lab:        lab.Config{Hosts: append([]string{"a", "b", "w", "d1", "kvm"}, nodes...)},
		NodeRunDir: func(host string) string { return filepath.Join(dir, host) },
		Configure:  func(host string, c *config.Config) { c.Groups.RunDir = filepath.Join(dir, host) },
	})}
}

func (s site) try(args ...string) (string, error) {
	return s.Run("a", append(args, "--dir", s.Path("a"))...)
}

func (s site) futago(args ...string) string {
	s.TB.Helper()
	out, err := s.try(args...)
	must(s.TB, err)
	return out
}

func (s site) set(kind, yaml string) {
	s.TB.Helper()
	file := s.Scratch(kind + ".yaml")
	must(s.TB, write(file, yaml))
	s.futago(kind, "set", file)
}

// shows waits until the output of a command matches.
func (s site) shows(pattern string, args ...string) (out string) {
	s.TB.Helper()
	await(s.TB, fmt.Sprint(args, " showing ", pattern), func() (err error) {
		if out, err = s.try(args...); err == nil && !regexp.MustCompile(pattern).MatchString(out) {
			time.Sleep(200 * time.Millisecond) // each try is a process
			return fmt.Errorf("got\n%s", out)
		}
		return err
	})
	return out
}
