package packaging

import (
	"context"
	"fmt"
	"runtime"
	"strconv"
	"strings"
	"testing"

	"github.com/futago/futago/integration/lab"
	"github.com/futago/futago/integration/rig"
)

// bootDebian starts systemd on a host. It has this machine's programs, and a package database without Futago.
func bootDebian(t *testing.T, l *lab.Lab, host string) {
	t.Helper()
	root := l.Dir() + "/" + host
	for name, text := range map[string]string{
		"etc/passwd": "root:x:0:0:root:/root:/bin/bash\n", "etc/group": "root:x:0:\n", "etc/os-release": "ID=debian\n", "etc/machine-id": "", "etc/hostname": host,
		"var/lib/dpkg/status": "Package: systemd\nStatus: install ok installed\nVersion: 252\nArchitecture: all\nMaintainer: -\nDescription: -\n",
	} {
		write(t, root+"/"+name, text)
	}
	shell(t, `cd "$ROOT" && mkdir -p usr root var/cache var/lib/dpkg/{info,updates} etc/systemd/system "$ROOT.usr" && ln -s usr/{bin,sbin,lib,lib64} . &&
		touch var/lib/dpkg/info/systemd.list && ln -s /usr/lib/systemd/system/multi-user.target etc/systemd/system/default.target`, "ROOT="+root)
	c := containerAt(t, root, "--overlay=/usr:"+root+".usr:/usr", "--bind-ro=/etc/alternatives", "--capability=CAP_NET_ADMIN", "--kill-signal=SIGKILL")
	p, err := l.Host(host).Start(context.WithoutCancel(t.Context()), lab.Proc{Name: "system", Path: c.start[0], Args: c.start[1:]})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = p.Terminate() // it may have failed
		<-p.Done()
	})
	write(t, root+".pid", strconv.Itoa(p.PID()))
}

// playbookSession reaches the hosts with a stand-in for ssh, whose last two arguments are the host and the command.
const playbookSession = `
	unset "${!ANSIBLE_@}"
	export HOME=$PWD/home LC_ALL=C.UTF-8 ANSIBLE_SSH_EXECUTABLE=$PWD/enter ANSIBLE_SSH_TRANSFER_METHOD=piped ANSIBLE_PIPELINING=true ANSIBLE_FORKS=10
	{ echo '#!/bin/bash'; declare -f at; echo "cd $PWD"'; at "${@: -2:1}" PATH=/usr/local/bin:/usr/sbin:/usr/bin sh -c "${@: -1}"'; } >enter && chmod +x enter
	ansible-galaxy collection install dist/futago-futago-*.tar.gz </dev/null 2>&1 | cat
	cat >hosts.yml <<end
all:
  vars: {ansible_user: root, ansible_python_interpreter: /usr/bin/python3, futago_cluster_name: plant1, futago_admin_password: a long password, futago_setup_flags: [--profile=vm]}
  children:
    futago_witness: {hosts: {w: {}}}
    futago_managers: {hosts: {a: {}, b: {}}}
    futago_agents: {hosts: {h1: {}, h2: {}}, vars: {futago_agent_scopes: [WEB]}}
end
	site() { ansible-playbook -i hosts.yml futago.futago.site -e "futago_package=$PWD/$1" "${@:2}" </dev/null >play.out 2>&1 || { cat play.out; false; }; }
	unchanged() { test "$(grep -c 'changed=0 ' play.out)" = 5 || { cat play.out; false; }; }
	m() { at a futago "$@"; }
	for h in a b w h1 h2; do await at $h systemctl is-active default.target; done

	site old.deb --check
	not at a futago version
	site old.deb -v
	not grep -E 'a long password|fg[wja]1\.[A-Za-z0-9]{20}' play.out
	m status --check
	await says 'h2 +- +ok' m monitor status linux-memory
	site old.deb; unchanged
	site old.deb --check; unchanged

	: a job that fails shows its output
	m job set - <<<'{id: bad, jobs: [{id: j, on: h1, run: {command: "echo disk full >&2; seq 3000; exit 3"}}]}'
	says 'disk full' ansible -i hosts.yml b -m futago.futago.job -a unit=bad </dev/null

	: an upgrade restarts the standby first
	says 'Leader +a' m status || m switch
	site new.deb
	grep -A1 'Restart the services' play.out | grep -o 'changed: .[ab]' | tr -d '\n' | grep -x 'changed: .bchanged: .a'
	m status --check
	says '2 current' m agent upgrade WEB --dry-run
	site new.deb; unchanged
	says 'newer than the package' site old.deb
`

// buildTwoPackages makes the package, and a later one with another agent.
const buildTwoPackages = `
	PACKAGES=futago EXTRAS=collection packaging/dist.sh "$DIR/dist"
	cd "$DIR"
	cp dist/futago_*.deb old.deb
	dpkg-deb --raw-extract old.deb new
	sed -i 's/^Version: .*/&.1/' new/DEBIAN/control
	echo >>new/usr/share/futago/agents/futago-linux-$TARGETS
	dpkg-deb -Znone --build new new.deb
`

// TestPlaybook turns empty hosts into a pair with agents, repeats that, and upgrades it.
func TestPlaybook(t *testing.T) {
	needContainers(t)
	hosts := strings.Fields("a b w h1 h2")
	l := lab.New(t, lab.Config{Hosts: append([]string{"c"}, hosts...)})
	shell(t, buildTwoPackages, "DIR="+l.Dir(), "TARGETS="+runtime.GOARCH, "FUTAGO_BIN="+rig.Binary(t), "FUTAGO_AGENT_BIN="+rig.AgentBinary(t))
	for _, host := range hosts {
		bootDebian(t, l, host)
	}
	script := fmt.Sprint(prelude, fleetPrelude, playbookSession)
	out, err := l.Host("c").Run(t.Context(), lab.Proc{Path: "bash", Args: []string{"-euo", "pipefail", "-c", script}})
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
}
