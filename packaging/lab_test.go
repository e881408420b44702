package packaging

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/futago/futago/integration/lab"
	"github.com/futago/futago/integration/rig"
	"github.com/futago/futago/internal/test/tier"
)

// vagrant stands for the program of that name: HOST is a container in place of a virtual machine, where
// everybody is root.
const vagrant = `#!/bin/bash
# vagrant ssh --no-tty HOST --command LINE
exec nsenter --target "$(cat "$(dirname "$0")/$3.pid")" --mount --uts --ipc --pid --cgroup --net sh -c "sudo() { \"\$@\"; }; $5"
`

// bootHosts starts a container on each lab host, with the last bytes of its addresses. It returns
// a directory with a stand-in for vagrant. The host "witness" has no Futago installed.
func bootHosts(t *testing.T, addresses map[string][]int) (l *lab.Lab, bin string) {
	t.Helper()
	l = lab.New(t, lab.Config{Hosts: slices.Sorted(maps.Keys(addresses))})
	bin = t.TempDir()
	write(t, filepath.Join(bin, "vagrant"), vagrant)
	if err := os.Chmod(filepath.Join(bin, "vagrant"), 0o700); err != nil { //nolint:gosec // a program
		t.Fatal(err)
	}
	ctx := t.Context()
	for name, lasts := range addresses {
		h := l.Host(name)
		script := "echo 0 2147483647 >/proc/sys/net/ipv4/ping_group_range" // read-only in the container
		for _, last := range lasts {
			script += fmt.Sprintf(" && ip address add 192.168.56.%d/24 dev eth0", last)
		}
		if _, err := h.Run(ctx, lab.Proc{Path: "sh", Args: []string{"-c", script}}); err != nil {
			t.Fatal(err)
		}
		c := newContainer(t, map[string]string{"etc/hostname": name + "\n"})
		if name == "witness" {
			c = containerAt(t, c.root, "--bind-ro=/usr", "--tmpfs=/usr/local")
		}
		p, err := h.Start(ctx, lab.Proc{Name: "container", Path: c.start[0], Args: append(c.start[1:], "--capability=CAP_NET_ADMIN", "--console=pipe")})
		if err != nil {
			t.Fatal(err)
		}
		system := 0
		await(ctx, t, name+" has a system that takes orders", func() bool {
			for _, pid := range lab.Children(p.PID()) {
				if comm, err := os.ReadFile(fmt.Sprintf("/proc/%d/comm", pid)); err == nil && string(comm) == "systemd\n" {
					system = pid
				}
			}
			_, err := os.Stat(fmt.Sprintf("/proc/%d/root/run/systemd/private", system)) // where systemctl asks
			return err == nil
		})
		t.Cleanup(func() {
			_ = unix.Kill(system, unix.SIGKILL) // it may have ended
			await(context.Background(), t, name+" has ended", func() bool { return lab.Gone(system) })
		})
		write(t, filepath.Join(bin, name+".pid"), fmt.Sprint(system))
	}
	return l, bin
}

// inHost runs a script in a container of bootHosts.
func inHost(t *testing.T, bin, host, script, input string) (string, error) {
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
	defer cancel()
	cmd := exec.CommandContext(ctx, filepath.Join(bin, "vagrant"), "ssh", "--no-tty", host, "--command", script)
	cmd.Stdin = strings.NewReader(input)
	out, err := cmd.CombinedOutput()
	return string(out), err
}

// TestLab forms a cluster with the Vagrantfile's script and each kind of third vote. The second
// run leaves everything as it is.
func TestLab(t *testing.T) {
	tier.Lab(t)
	for _, c := range []struct{ name, runOn, vote, want string }{
		{"vm", "witness", "vm", "Third vote: the witness machine"},
		{"host", "witness", "host", "Third vote: a witness on this host"},
		{"fallback", "a", "host", "Third vote: isolation"}, // a witness cannot listen there
	} {
		t.Run(c.name, func(t *testing.T) {
			l, bin := bootHosts(t, map[string][]int{"witness": {5, 1}, "a": {10}, "b": {11}})
			script, err := filepath.Abs("lab.sh")
			if err != nil {
				t.Fatal(err)
			}
			state := t.TempDir()
			run := func(args ...string) string {
				ctx, cancel := context.WithTimeout(context.Background(), 4*time.Minute)
				defer cancel()
				env := []string{"PATH=" + bin + ":" + os.Getenv("PATH"), "VAGRANT_DOTFILE_PATH=" + state, "FUTAGO_BIN=" + rig.Binary(t), script}
				out, err := l.Host(c.runOn).Run(ctx, lab.Proc{Path: "env", Args: append(env, args...)})
				if err != nil {
					t.Errorf("lab.sh %s: %v\n%s", args, err, out)
				}
				return string(out)
			}
			defer run("--clean")
			password := regexp.MustCompile(`https://192.168.56.20:7700/ as lab, password [0-9a-f]{16}`)
			var first string
			for range 2 {
				out := run("192.168.56", c.vote)
				first = cmp.Or(first, password.FindString(out))
				if first == "" || !strings.Contains(out, first) || !strings.Contains(out, "FULL") || !strings.Contains(out, c.want) {
					t.Fatalf("it printed:\n%s", out)
				}
			}
			await(t.Context(), t, "monitors report on both hosts", func() bool {
				out, _ := inHost(t, bin, "a", "futago monitor status --on a | grep -q ok && futago monitor status --on b | grep ok", "")
				return strings.Contains(out, " ok")
			})
		})
	}
}

func await(ctx context.Context, t *testing.T, what string, f func() bool) {
	t.Helper()
	for end := time.Now().Add(time.Minute); !f(); time.Sleep(50 * time.Millisecond) {
		if ctx.Err() != nil || time.Now().After(end) {
			tier.Missedf(t, "not yet: %s", what)
		}
	}
}
