package packaging

import (
	"context"
	"crypto/rand"
	"errors"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/integration/rig"
	"github.com/futago/futago/internal/test/tier"
)

// session is what an operator does on a host that is witness and manager, after
// docs/guide/install.md. What it prints is checked.
const session = `
set -x
as() { setpriv --reuid="$1" --regid="$1" --init-groups "${@:2}"; }
await() { for _ in $(seq 300); do "$@" && return; sleep 0.2; done; journalctl --no-pager | tail -50; exit 1; }
await test -e /var/lib/futago-witness/identity.pem
invitation=$(as futago-witness futago witness invite --cluster plant1 --url https://127.0.0.1:7702)
futago init --name plant1 --cluster 127.0.0.1:7701 --witness "$invitation"
ip link add eth0 type veth peer name cable
ip addr add 10.9.9.1/24 dev eth0
ip link set cable up; ip link set eth0 up
sed -i "/^\[floating\]/,/^addresses/s|^addresses.*|addresses = ['10.9.9.100/24']|" /etc/futago/futago.toml
systemctl start futago
leads() { futago status -o json | grep '"leader": "a"'; }
await leads
floats() { ip -brief addr show eth0 | grep 10.9.9.100; }
await floats
journalctl --no-pager -u futago
for unit in futago futago-witness; do
	systemctl is-active $unit
	grep -E 'CapEff|NoNewPrivs' /proc/$(systemctl show -p MainPID --value $unit)/status | sed "s/^/$unit /"
done
ps -o user:20=,args= -C futago | sed 's/^/process /'
for n in $(seq 100); do
	test $n = 50 && systemctl kill --kill-whom=main --signal=KILL futago
	logger --server 127.0.0.1 --port 514 --udp --tag gap "number $n"
	test $n = 90 && await leads && systemctl --no-block restart futago
done
await leads
recorded() { futago events gap --limit 200 -o json | grep -o '"number [0-9]*"' | sort -u | wc -l; }
complete() { test "$(recorded)" = 100; }
await complete
echo "recorded $(recorded) of 100"
systemctl stop futago
futago recover --yes
systemctl is-active futago && echo mended
`

// TestBoot starts a small Debian of this machine's /usr in a container, with
// systemd and what install puts there: the services run within the limits of their units.
func TestBoot(t *testing.T) {
	c := newContainer(t, map[string]string{
		"session.sh": session,
		"etc/systemd/system/session.service": `[Unit]
After=futago-witness.service
[Service]
Type=oneshot
ExecStart=bash /session.sh
ExecStopPost=systemctl --no-block --force poweroff
StandardOutput=file:/session.out
StandardError=inherit
`,
	}, "/usr/lib/systemd/system/futago-witness.service", "/etc/systemd/system/session.service")
	wanted := []string{
		`"leader": "a"`, "10.9.9.1/24 10.9.9.100/", "futago NoNewPrivs:\t1", "futago-witness NoNewPrivs:\t1", "futago-witness CapEff:\t0000000000000000",
		"process futago-witness ", "process root ", "process futago ", // the controller is root, the manager is not
		"recorded 100 of 100", // although the controller was killed, and restarted, meanwhile
		"1. systemctl start futago.service", "mended",
	}
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
	defer cancel()
	console, err := exec.CommandContext(ctx, c.start[0], append(c.start[1:], "--private-network")...).CombinedOutput()
	out := read(t, filepath.Join(c.root, "session.out"))
	said := regexp.MustCompile(`(?m)^\++ .*$`).ReplaceAllString(out, "") // without the shell's own trace
	for _, want := range wanted {
		if !strings.Contains(said, want) {
			t.Errorf("no %q", want)
		}
	}
	t.Log(out)
	if t.Failed() {
		t.Logf("%v\n%s", err, console)
	}
}

// container is a small Debian of this machine's /usr with systemd, and with what install puts there.
type container struct {
	root  string
	start []string // the program that starts it, with its arguments
}

// newContainer has files by their path, and starts units with the system.
func newContainer(t testing.TB, files map[string]string, units ...string) *container {
	t.Helper()
	needContainers(t)
	binary := rig.Binary(t)
	dir := t.TempDir()
	root, usr := filepath.Join(dir, "root"), filepath.Join(dir, "installed/usr")
	cmd := exec.CommandContext(t.Context(), "./install.sh", "install")
	cmd.Env = append(os.Environ(), "DESTDIR="+filepath.Dir(usr), "PREFIX=/usr", "BINARY="+binary)
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	for name, text := range map[string]string{
		"etc/passwd": "root:x:0:0:root:/root:/bin/bash\nnobody:x:65534:65534::/:/usr/sbin/nologin\n", "etc/group": "root:x:0:\nnogroup:x:65534:\n",
		"etc/os-release": "ID=debian\n", "etc/machine-id": "",
	} {
		write(t, filepath.Join(root, name), text)
	}
	for name, text := range files {
		write(t, filepath.Join(root, name), text)
	}
	wants := filepath.Join(root, "etc/systemd/system/multi-user.target.wants")
	err := errors.Join(os.MkdirAll(wants, 0o755), os.Mkdir(filepath.Join(root, "usr"), 0o755),
		os.Symlink("/usr/lib/systemd/system/multi-user.target", filepath.Join(root, "etc/systemd/system/default.target")))
	for _, unit := range units {
		err = errors.Join(err, os.Symlink(unit, filepath.Join(wants, filepath.Base(unit))))
	}
	for _, name := range []string{"bin", "sbin", "lib", "lib64"} {
		err = errors.Join(err, os.Symlink("usr/"+name, filepath.Join(root, name)))
	}
	if err != nil {
		t.Fatal(err)
	}
	return containerAt(t, root, "--overlay=/usr:"+usr+":/usr")
}

func needContainers(t testing.TB) {
	t.Helper()
	tier.Lab(t)
	if _, err := exec.LookPath("systemd-nspawn"); err != nil {
		t.Skipf("%v; integration/deps.sh installs it", err)
	}
	if os.Geteuid() != 0 {
		t.Skip("only root may start containers")
	}
}

// containerAt prepares to boot the system in root.
func containerAt(t testing.TB, root string, args ...string) *container {
	t.Helper()
	machine := "futago-" + strings.ToLower(rand.Text()[:10])
	start := append([]string{"systemd-nspawn", "--register=no", "--boot", "--machine", machine, "--directory", root}, args...)
	if _, err := os.Stat("/run/systemd/system"); err != nil {
		// Nobody here gives it a unit, and so a control group of its own.
		start = append([]string{"bash", "-c", `
			for top in /sys/fs/cgroup /sys/fs/cgroup/{systemd,unified}; do
				[ ! -e $top/cgroup.procs ] || { mkdir $top/$0 && echo $$ >$top/$0/cgroup.procs; } || exit
			done
			exec "$@" --keep-unit`, machine}, start...)
		t.Cleanup(func() { removeGroups(t, machine) })
	}
	return &container{root, start}
}

// removeGroups removes the empty control groups of a container without a unit.
func removeGroups(t testing.TB, machine string) {
	t.Helper()
	for _, pattern := range []string{"/sys/fs/cgroup/" + machine, "/sys/fs/cgroup/*/" + machine} {
		tops, err := filepath.Glob(pattern)
		if err != nil {
			t.Fatal(err)
		}
		for _, top := range tops {
			var groups []string
			_ = filepath.WalkDir(top, func(path string, e fs.DirEntry, err error) error {
				if err == nil && e.IsDir() {
					groups = append(groups, path)
				}
				return nil
			})
			for _, g := range slices.Backward(groups) {
				if err := os.Remove(g); err != nil {
					t.Log(err)
				}
			}
		}
	}
}
