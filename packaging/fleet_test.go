package packaging

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strconv"
	"testing"

	"github.com/futago/futago/integration/lab"
	"github.com/futago/futago/integration/rig"
)

// boot starts systemd on a host, with its own /etc, /var and /usr/local. Its root is in the lab's directory.
func (s *site) boot(host string) {
	root := s.Scratch(host)
	for name, text := range map[string]string{
		"etc/passwd": "root:x:0:0:root:/root:/bin/bash\n", "etc/group": "root:x:0:\n", "etc/os-release": "ID=debian\n", "etc/machine-id": "", "etc/hostname": host,
		"usr/.keep": "", "local/bin/.keep": "", "root/.keep": "", "var/lib/.keep": "",
		"etc/systemd/system/sysinit.target": "[Unit]\n", "etc/systemd/system/basic.target": "[Unit]\n",
	} {
		write(s.t, filepath.Join(root, name), text)
	}
	shell(s.t, `cd "$ROOT" && ln -s usr/{bin,sbin,lib,lib64} . && mkdir empty`, "ROOT="+root)
	// Without the distribution's units, a system boots in a fraction of a second.
	c := containerAt(s.t, root, "--bind-ro=/usr", "--bind="+root+"/local:/usr/local", "--bind-ro="+root+"/empty:/usr/lib/systemd/system",
		"--bind-ro="+root+"/empty:/usr/lib/systemd/system-generators", "--bind-ro="+s.source+"/packaging/ansible:/roles", "--kill-signal=SIGKILL")
	write(s.t, root+"/etc/systemd/system/default.target", "[Unit]\nAllowIsolate=yes\n")
	p, err := s.Lab.Host(host).Start(context.WithoutCancel(s.t.Context()), lab.Proc{Name: "system", Path: c.start[0], Args: c.start[1:]})
	if err != nil {
		s.t.Fatal(err)
	}
	s.t.Cleanup(func() {
		_ = p.Terminate() // it may have failed
		<-p.Done()
	})
	write(s.t, root+".pid", strconv.Itoa(p.PID()))
}

const fleetPrelude = `
	at() { nsenter --all --target "$(pgrep -P "$(cat $1.pid)" -x systemd)" env -i PATH=/usr/local/bin:/usr/bin HOME=/root LC_ALL=C.UTF-8 "${@:2}"; }
	count() { test "$(m agents | grep -Ec "$2")" = $1; }
	upgrade() { code=0; m agent upgrade "${@:2}" >out 2>&1 || code=$?; cat out; test $code = $1; }
`

const fleetInstall = `
	m repository rules set - <<<'rules: [{subnet: 0.0.0.0/0}]'
	serve old futago-linux-$ARCH && serve old.exe futago-windows-amd64.exe
	m token agent --agents 21 --expires 8760h -o json >token.json
	field() { python3 -c "import json; print(json.load(open('token.json'))['$1'])"; }
	field install_sh >install.sh && field install_powershell >install.ps1 && field token >token
	for h in h{1..21}; do await at $h systemctl is-active default.target; done

	: another cluster is not trusted
	sed -E 's/[0-9a-f]{8}  \$c/00000000  $c/' install.sh | says 'No manager of this cluster' at h1 sh
	says 'No manager of this cluster' powershell "$(sed "s/-ceq '/&x/" install.ps1)"

	pids=()
	for h in h{1..20}; do at $h sh <install.sh >$h.out 2>&1 & pids+=($!); done
	# Under Wine, the release enrols, but cannot be a service.
	says 'Invalid level' powershell "$(cat install.ps1)"
	setsid -f wine C:/Futago/futago.exe agent run >old.log 2>&1 </dev/null
	for pid in "${pids[@]}"; do wait $pid || { cat h*.out; false; }; done
	await count 21 '^(h|win)[0-9]+ +(h|win)[0-9]+ .* 0\.1\.0'
	says '21 of 21' m agent tokens
`

const fleetUpgrade = `
	serve new futago-linux-$ARCH && serve new.exe futago-windows-amd64.exe
	m run linux -- 'mkfifo /gate; cat /gate' >linux.out & linux=$!
	printf '@echo off\necho x >>C:\\started\n:again\nping -n 2 127.0.0.1 >nul\nif not exist C:\\gate goto again\necho survived\n' >job.cmd
	m run win1 --script job.cmd >windows.out & windows=$!
	await ls h{1..20}/gate "$C/started"

	upgrade 0 ALL --timeout 2m
	grep '21 upgraded' out
	count 0 ' 0\.1\.0'
	for h in h{1..20}; do cmp new $h/local/bin/futago; done
	cmp new.exe "$C/Futago/futago.exe"

	wine taskkill /f /pid "$(grep -oP -m1 '"pid": \K\d+' "$C/ProgramData/Futago/agent/status.json")"
	await says 'not running' wine C:/Futago/futago.exe agent status
	powershell "$(cat install.ps1)" >out
	grep 'is already agent' out

	: a host forbids it, and a broken build is rolled back
	printf '[runs]\ndeny_upgrade = true\n' >h2/etc/futago/agent.toml && at h2 systemctl restart futago-agent
	serve broken futago-linux-$ARCH && serve broken.exe futago-windows-amd64.exe
	says 'failed .*rolled back' m agent upgrade win1 --timeout 5s & rollback=$!
	upgrade 1 linux --timeout 5s
	grep 'h1 .*failed .*rolled back' out
	grep '1 failed, 18 outdated, 1 skipped' out
	wait $rollback
	serve new futago-linux-$ARCH && serve new.exe futago-windows-amd64.exe
	upgrade 0 ALL
	grep '20 current, 1 skipped' out
	test "$(ls -A h1/local/bin)" = $'.keep\nfutago'

	touch "$C/gate"
	for h in h{1..20}; do echo survived | timeout 60 tee $h/gate; done
	wait $linux
	wait $windows
	test "$(cat linux.out windows.out | grep -c survived)" = 21
`

const fleetRepeat = `
	: enrolling again changes nothing
	pid=$(at h3 systemctl show -p MainPID futago-agent)
	at h3 sh <install.sh | grep 'is already agent h3'
	test "$(at h3 systemctl show -p MainPID futago-agent)" = "$pid"
	count 21 '^(h|win)'

	m agent tokens revoke "$(cat token)"
	says 'was revoked' at h21 sh <install.sh
	test "$(ls -A h21/local/bin)" = .keep

	echo "[{hosts: localhost, gather_facts: false, roles: [{role: /roles/futago_agent, futago_agent_token: $(m token agent)}]}]" >h21/play.yml
	at h21 ansible-playbook /play.yml </dev/null
	await count 1 '^h21 +h21 '
	await says 'running since' at h21 futago agent status
	says 'changed=0 .*failed=0' at h21 ansible-playbook /play.yml </dev/null

	: a clone raises an alert
	cp h4/var/lib/futago-agent/identity.json h5/var/lib/futago-agent && at h5 systemctl restart futago-agent
	await says 'agent-conflict.*runs twice' m alerts
`

// TestFleet installs the second release's agent on 20 Linux systems and under Wine with the served
// commands, and upgrades them while jobs run.
func TestFleet(t *testing.T) {
	t.Parallel()
	needContainers(t)
	if os.Getenv("FUTAGO_TEST_PWSH") == "" {
		t.Skip("set FUTAGO_TEST_PWSH to the path of pwsh")
	}
	hosts := []string{"win1"}
	for i := range 21 {
		hosts = append(hosts, fmt.Sprint("h", i+1))
	}
	s := newSite(t, hosts...)
	shell(t, `
		# The upgrade test builds from this path, so Go's build cache applies.
		old=${XDG_CACHE_HOME:-$HOME/.cache}/futago-49042ad
		[ -d "$old" ] || { old=$OUT/source; mkdir "$old"; git archive 49042ad | tar -x -C "$old"; }
		for GOOS in linux windows; do
			export GOOS CGO_ENABLED=0
			go build -C "$old" -buildvcs=false -pgo=off -o "$OUT/old$(go env GOEXE)" ./cmd/futago-agent
			go build -o "$OUT/" ./packaging/testdata/broken
		done
		cp "$AGENT" "$OUT/new"
	`, "OUT="+s.Lab.Dir(), "AGENT="+rig.AgentBinary(t))
	s.env = append(s.env, "ARCH="+runtime.GOARCH)
	for _, host := range hosts[1:] {
		s.boot(host)
	}
	s.startWine("win1")
	for _, script := range []string{fleetInstall, fleetUpgrade, fleetRepeat} {
		s.on("win1", fleetPrelude+script)
	}
}
