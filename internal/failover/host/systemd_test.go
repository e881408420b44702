package host

import (
	"context"
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/test/tier"
)

// session is what happens to the service on a host with systemd. What it prints is checked.
const session = `
await() { for _ in $(seq 300); do "$@" && return; sleep 0.1; done; echo "never: $*"; systemctl status --no-pager futago-groups demo; cat /site/trace /site/report; exit 1; }
runs() { grep -q phase=running /site/trace && kill -0 $(cat /site/web) && systemctl is-active -q demo; }
systemctl start futago-groups
await runs
pid=$(cat /site/web)
grep -o 'group+files+web' /proc/$pid/cgroup
systemctl kill --kill-whom=main --signal=KILL futago-groups
again() { test "$(systemctl show -p NRestarts --value futago-groups)" = 1 && systemctl is-active -q futago-groups; }
await again
sleep 3
kill -0 $pid && runs && echo "runs after a kill"
systemctl restart futago-groups
sleep 3
kill -0 $pid && runs && echo "runs after a restart"
systemctl enable -q demo
old=$(systemctl show -p MainPID --value demo)
kill -9 $old
revived() { systemctl is-active -q demo && test "$(systemctl show -p MainPID --value demo)" != $old; }
await revived
echo "restarted though enabled"
systemctl stop futago-groups
kill -0 $pid || systemctl is-active -q demo || echo "stopped with the service"
systemctl enable -q --now own
order() { mv /site/orders.$1 /site/orders; }
order elsewhere
systemctl start futago-groups
await grep -q 'own.service runs here without the group.*own.service is enabled' /site/report
grep -q '"unfit"' /site/report && echo "what runs without its group is found"
order own
await grep -q 'so each host would start it by itself' /site/report
await grep -q phase=broken /site/trace
systemctl is-active -q own && echo "what is enabled is refused, and runs on"
order deaf
await systemctl is-active -q deaf
pid=$(systemctl show -p MainPID --value deaf)
order none
ended() { ! kill -0 $pid 2>/dev/null; }
await ended
await grep -q 'group=deaf phase=stopped' /site/trace
grep -q 'stopping a resource by force.*resource=deaf' /site/trace && echo "what does not stop is killed"
systemctl stop futago-groups
`

// With systemd, what runs outlives the death of the service and its restart, and stops with
// it. A unit that is enabled is left alone, and one that does not stop is killed. The service's
// unit is the one that is installed, but for its program.
func TestServe_Systemd(t *testing.T) {
	g := files(0, futago.GroupResource{Name: "demo", Unit: &futago.GroupUnit{Unit: "demo"}},
		futago.GroupResource{Name: "web", Exec: &futago.GroupExec{Start: "echo $$ >/site/web; exec sleep 600", Async: true}})
	orders := func(revision string, all ...futago.GroupOrder) string { return ordersFile(t, revision, all...) }
	unitAlone := func(name string) futago.GroupOrder {
		return run(1, futago.Group{Name: name, Revision: 1, Resources: []futago.GroupResource{
			{Name: name, Unit: &futago.GroupUnit{Unit: name + ".service"}, StopTimeout: futago.Duration(time.Second)},
		}})
	}
	elsewhere := unitAlone("own")
	elsewhere.Run = false
	root, console, err := boots(t, map[string]string{
		"site/orders": orders("1", run(1, g)), "session.sh": session,
		"site/orders.elsewhere": orders("1a", elsewhere), "site/orders.own": orders("2", unitAlone("own")), "site/orders.deaf": orders("3", unitAlone("deaf")), "site/orders.none": orders("4"),
		"etc/systemd/system/demo.service": "[Service]\nExecStart=sleep 600\n[Install]\nWantedBy=default.target\n",
		"etc/systemd/system/own.service":  "[Service]\nExecStart=sleep 600\n[Install]\nWantedBy=default.target\n",
		"etc/systemd/system/deaf.service": "[Service]\nExecStart=bash -c 'trap \"\" TERM; while :; do sleep 1; done'\nTimeoutStopSec=infinity\n",
	})
	out, rerr := os.ReadFile(filepath.Join(root, "session.out"))
	for _, want := range []string{"group+files+web", "runs after a kill", "runs after a restart", "restarted though enabled", "stopped with the service", "what runs without its group is found", "what is enabled is refused, and runs on", "what does not stop is killed"} {
		if !strings.Contains(string(out), want) {
			t.Errorf("no %q", want)
		}
	}
	if t.Failed() {
		trace, _ := os.ReadFile(filepath.Join(root, "site/trace"))
		t.Logf("%v, %v\n%s\n%s\n%s", err, rerr, out, trace, console)
	}
}

func ordersFile(t *testing.T, revision string, all ...futago.GroupOrder) string {
	t.Helper()
	b, err := json.Marshal(futago.GroupOrders{Revision: revision, Lease: futago.Duration(3 * time.Second), Groups: all})
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}

// boots runs a container with systemd, the service and some more files, until it powers off.
// At its start it runs session.sh.
func boots(t *testing.T, own map[string]string) (root string, console []byte, err error) {
	tier.Lab(t)
	nspawn, err := exec.LookPath("systemd-nspawn")
	if err != nil || os.Geteuid() != 0 {
		t.Skip("only root may start containers, with systemd-nspawn; integration/deps.sh installs it")
	}
	root = t.TempDir()
	write := func(name, text string) {
		t.Helper()
		path := filepath.Join(root, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	unit, err := os.ReadFile("../../../packaging/futago-groups.service")
	if err != nil {
		t.Fatal(err)
	}
	lines := slices.Collect(strings.Lines(string(unit)))
	for i, l := range lines {
		if strings.HasPrefix(l, "ExecStart=") {
			lines[i] = "Environment=" + roleVar + "=serve:/site\nExecStart=/host.test\n"
		}
	}
	program, err := os.ReadFile("/proc/self/exe")
	if err != nil {
		t.Fatal(err)
	}
	for name, text := range map[string]string{
		"etc/passwd": "root:x:0:0:root:/root:/bin/bash\n", "etc/group": "root:x:0:\n", "etc/os-release": "ID=debian\n", "etc/machine-id": "",
		"etc/futago/futago.toml": "", "host.test": string(program),
		"etc/systemd/system/" + Unit:        strings.Join(lines, ""),
		"etc/systemd/system/default.target": "[Unit]\nRequires=basic.target\nWants=session.service\nAfter=basic.target\n",
		"etc/systemd/system/session.service": `[Service]
Type=oneshot
ExecStart=bash /session.sh
ExecStopPost=systemctl --no-block --force poweroff
StandardOutput=file:/session.out
StandardError=inherit
`,
	} {
		write(name, text)
	}
	for name, text := range own {
		write(name, text)
	}
	err = os.Mkdir(filepath.Join(root, "usr"), 0o755)
	for _, name := range []string{"bin", "sbin", "lib", "lib64"} {
		if err == nil {
			err = os.Symlink("usr/"+name, filepath.Join(root, name))
		}
	}
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	args := []string{"--register=no", "--private-network", "--boot", "--machine", fmt.Sprintf("futago-groups-%d", os.Getpid()), "--directory", root, "--bind-ro=/usr"}
	if _, err := os.Stat(systemdDir); err != nil {
		args = append(args, "--keep-unit") // nobody here gives it a unit of its own
		t.Cleanup(sweep)
	}
	cmd := exec.CommandContext(ctx, nspawn, args...)
	cmd.Env = append(os.Environ(), "SYSTEMD_NSPAWN_UNIFIED_HIERARCHY=1") // whatever this machine has
	console, err = cmd.CombinedOutput()
	return root, console, err
}

const systemdDir = "/run/systemd/system"

// sweep removes the empty control groups that a container without a unit leaves at the top.
func sweep() {
	for _, pattern := range []string{"/sys/fs/cgroup/payload", "/sys/fs/cgroup/supervisor", "/sys/fs/cgroup/*/payload", "/sys/fs/cgroup/*/supervisor"} {
		tops, _ := filepath.Glob(pattern) // the pattern is well formed
		for _, top := range tops {
			var groups []string
			_ = filepath.WalkDir(top, func(path string, e fs.DirEntry, err error) error {
				if err == nil && e.IsDir() {
					groups = append(groups, path)
				}
				return nil
			})
			for _, g := range slices.Backward(groups) {
				_ = os.Remove(g) // which fails when it is another container's
			}
		}
	}
}
