package packaging

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/futago/futago/integration/lab"
	"github.com/futago/futago/internal/tier"
)

// vagrant stands for the program of that name: HOST is a container in place of a virtual machine, where
// everybody is root.
const vagrant = `#!/bin/bash
# vagrant ssh --no-tty HOST --command LINE
exec nsenter --target "$(cat "$(dirname "$0")/$3.pid")" --mount --uts --ipc --pid --cgroup --net sh -c "sudo() { \"\$@\"; }; $5"
`

// TestLab makes a cluster of three hosts by the script that does it for the virtual machines of the
// Vagrantfile. The second time it leaves everything as it is.
func TestLab(t *testing.T) {
	l := lab.New(t, lab.Config{Hosts: []string{"witness", "a", "b"}})
	bin := t.TempDir()
	write(t, filepath.Join(bin, "vagrant"), vagrant)
	if err := os.Chmod(filepath.Join(bin, "vagrant"), 0o700); err != nil { //nolint:gosec // a program
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 4*time.Minute)
	defer cancel()
	for name, last := range map[string]int{"witness": 5, "a": 10, "b": 11} {
		h := l.Host(name)
		if _, err := h.Run(ctx, lab.Proc{Path: "ip", Args: []string{"address", "add", fmt.Sprintf("192.168.56.%d/24", last), "dev", "eth0"}}); err != nil {
			t.Fatal(err)
		}
		c := newContainer(t, map[string]string{"etc/hostname": name + "\n"})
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
	for _, time := range []string{"first", "second"} {
		cmd := exec.CommandContext(ctx, "./lab.sh")
		cmd.Env = append(os.Environ(), "PATH="+bin+":"+os.Getenv("PATH"))
		out, err := cmd.CombinedOutput()
		text := string(out)
		if err != nil || !strings.Contains(text, "FULL") || strings.Contains(text, "password") != (time == "first") {
			t.Fatalf("the %s time: %v\n%s", time, err, text)
		}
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
