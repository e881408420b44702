package packaging

import (
	"context"
	"crypto/rand"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/futago/futago/integration/lab"
	"github.com/futago/futago/integration/rig"
)

var (
	rebootRounds = flag.Int("reboots", 1, "how often both hosts of a failover group reboot in turn")
	upgradeFrom  = flag.String("upgrade-from", "", "binary of the release that first runs the failover group")
)

const webGroup = `
name: web
resources:
- {name: nginx, unit: {unit: nginx.service}}
- {name: ip, after: [nginx], address: {address: 192.0.2.20/24}}
monitors:
- {name: nginx, process: {resource: nginx}}
`

const databaseGroup = `
name: db
resources:
- name: postgres
  ocf:
    agent: heartbeat:pgsql
    params: {pgctl: BIN/pg_ctl, psql: BIN/psql, pgdata: /srv/pg, monitor_user: postgres, monitor_password: hunter22}
- {name: ip, after: [postgres], address: {address: 192.0.2.21/24}}
`

// bootedPair is two containers with systemd and a shared /srv. A third network namespace has
// their switch, their witness and their client.
type bootedPair struct {
	t           testing.TB
	net, shared string
	postgres    string // the directory of its programs
	systems     map[string]*container
	running     map[string]*exec.Cmd
}

// try runs a script on host a or b, or beside the witness.
func (p *bootedPair) try(host, script string) (string, error) {
	args := []string{"--net=/run/netns/" + p.net + "w"}
	if host != "w" {
		children := lab.Children(p.running[host].Process.Pid)
		if len(children) != 1 {
			return "", os.ErrNotExist
		}
		first := strconv.Itoa(children[0])
		if _, err := os.Stat("/proc/" + first + "/root/web.yaml"); err != nil { // it is not in its container yet
			return "", err
		}
		args = []string{"--all", "--target", first}
	}
	ctx, cancel := context.WithTimeout(p.t.Context(), time.Minute)
	defer cancel()
	out, err := exec.CommandContext(ctx, "nsenter", append(args, "bash", "-ec", script)...).CombinedOutput()
	return strings.TrimSpace(string(out)), err
}

// await repeats a script until it succeeds.
func (p *bootedPair) await(host, script string) string {
	p.t.Helper()
	for began := time.Now(); ; time.Sleep(500 * time.Millisecond) {
		out, err := p.try(host, script)
		if err == nil {
			return out
		}
		if time.Since(began) > 40*time.Second {
			for name := range p.running {
				state, _ := p.try(name, "journalctl -n 20 -o cat -u futago-groups -u corosync -u pacemaker; futago groups; futago status")
				p.t.Log(state)
			}
			p.t.Fatalf("on %s, want success of %s: %v\n%s", host, script, err, out)
		}
	}
}

func (p *bootedPair) start(args ...string) *exec.Cmd {
	cmd := exec.CommandContext(p.t.Context(), args[0], args[1:]...)
	cmd.Env = append(os.Environ(), "SYSTEMD_NSPAWN_UNIFIED_HIERARCHY=1")
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) }
	if err := cmd.Start(); err != nil {
		p.t.Fatal(err)
	}
	p.t.Cleanup(func() { _ = cmd.Wait() })
	return cmd
}

func (p *bootedPair) boot(host string) {
	system := p.systems[host]
	overlay := system.start[len(system.start)-1]
	c := containerAt(p.t, system.root, overlay, "--network-namespace-path=/run/netns/"+p.net+host, "--bind="+p.shared+":/srv", "--bind-ro=/etc/alternatives", "--capability=CAP_NET_ADMIN", "--hostname="+host)
	p.running[host] = p.start(c.start...)
	p.await(host, "systemctl is-active multi-user.target")
}

func newBootedPair(t testing.TB) *bootedPair {
	t.Helper()
	needContainers(t)
	programs, _ := filepath.Glob("/usr/lib/postgresql/*/bin")
	if _, err := os.Stat("/usr/lib/ocf/resource.d/heartbeat/pgsql"); err != nil || programs == nil {
		t.Skip("integration/deps.sh installs PostgreSQL and its resource agent")
	}
	p := &bootedPair{
		t: t, net: "futago" + rand.Text()[:8], shared: t.TempDir(), postgres: programs[0],
		systems: map[string]*container{}, running: map[string]*exec.Cmd{},
	}
	p.addNamespace("w")
	p.await("w", "ip link add lan up type bridge; ip addr add 192.0.2.3/24 dev lan")
	p.addHost("a", "192.0.2.1")
	p.addHost("b", "192.0.2.2")
	return p
}

func (p *bootedPair) addNamespace(host string) {
	if err := exec.CommandContext(p.t.Context(), "ip", "netns", "add", p.net+host).Run(); err != nil {
		p.t.Fatal(err)
	}
	p.t.Cleanup(func() { _ = exec.CommandContext(context.Background(), "ip", "netns", "del", p.net+host).Run() })
}

// addHost boots a container on the switch.
func (p *bootedPair) addHost(host, address string) {
	p.addNamespace(host)
	p.await("w", fmt.Sprintf("ip link add port%s up master lan type veth peer name eth0 netns %s", host, p.net+host))
	p.install(host)
	p.await(host, "ip addr add "+address+"/24 dev eth0; ip link set eth0 up; ip link set lo up")
}

// install boots a new system in a host's network namespace.
func (p *bootedPair) install(host string) {
	p.systems[host] = newContainer(p.t, map[string]string{
		"web.yaml": webGroup, "db.yaml": strings.ReplaceAll(databaseGroup, "BIN", p.postgres),
		"etc/passwd":            "root:x:0:0::/root:/bin/bash\nnobody:x:65534:65534::/:/bin/false\npostgres:x:500:65534::/:/bin/bash\n",
		"etc/pam.d/other":       "auth required pam_permit.so\naccount required pam_permit.so\nsession required pam_permit.so\n",
		"etc/tmpfiles.d/p.conf": "d /run/postgresql 0777\n",
		"etc/nginx/nginx.conf":  "pid /run/nginx.pid; worker_shutdown_timeout 100ms; events {} http { access_log off; server { return 200 " + host + "; } }",
		"var/lib/nginx/keep":    "", "var/log/nginx/keep": "",
	})
	p.boot(host)
}

// form creates the cluster, whose hosts are never reset.
func (p *bootedPair) form() {
	const enable = `; sed -i "s/^fence = .*/fence = 'none'/" /etc/futago/futago.toml; grep "^fence = 'none'" /etc/futago/futago.toml; systemctl enable --now futago futago-groups`
	data, binary := p.t.TempDir()+"/witness", rig.Binary(p.t)
	invitation := p.await("w", binary+" witness invite --cluster p --url https://192.0.2.3:7702 --data "+data+" 2>/dev/null")
	p.start("nsenter", "--net=/run/netns/"+p.net+"w", binary, "witness", "--data", data)
	p.await("a", "futago init --name p --cluster 192.0.2.1:7701 --witness "+invitation+enable)
	token := p.await("a", "futago token join --member b 2>/dev/null")
	p.await("b", "futago join --cluster 192.0.2.2:7701 "+token+enable)
	p.await("a", isFull)
}

const (
	isFull    = "futago status | grep FULL"
	nginxPID  = "systemctl show -p MainPID nginx"
	webServer = "curl --noproxy '*' -sSm 1 http://192.0.2.20/"
)

// undisturbed checks that nginx on host a keeps its process and its address through a change.
func (p *bootedPair) undisturbed(what string, change func()) {
	p.t.Helper()
	before := p.await("a", nginxPID)
	change()
	if p.await("a", nginxPID) != before || p.await("w", webServer) != "a" {
		p.t.Errorf("nginx did not keep running through %s", what)
	}
	p.t.Log(time.Now().Format(time.TimeOnly), what)
}

func (p *bootedPair) onBoth(script string) {
	p.t.Helper()
	p.await("b", script)
	p.await("a", script)
}

func TestGroups_Systemd(t *testing.T) {
	p := newBootedPair(t)
	if *upgradeFrom != "" {
		p.await("w", "cp "+*upgradeFrom+" "+p.shared+"/old")
		p.onBoth("mount --bind /srv/old /usr/bin/futago")
	}
	p.onBoth("chmod a+r /etc/passwd /etc/group")
	p.form()
	p.await("a", "futago groups set /web.yaml")
	p.await("w", webServer+" | grep -x a")
	p.undisturbed("a rolling restart", func() {
		for _, host := range []string{"b", "a"} {
			p.await(host, "umount -l /usr/bin/futago || true; systemctl restart futago; systemctl restart futago-groups")
			p.await(host, isFull)
		}
	})
	p.await("a", "chmod 777 /srv; runuser postgres -c '"+p.postgres+`/initdb -N --no-locale /srv/pg'; echo "listen_addresses = '*'" >>/srv/pg/postgresql.conf`)
	p.await("a", "futago groups set /db.yaml; futago groups export db >/shown; ! grep hunter22 /shown")
	database := p.postgres + "/pg_isready -t 1 -h 192.0.2.21"
	p.await("w", database)

	p.await("a", "systemctl restart nginx; sleep 2; futago groups | grep -E '^web +running +a'")
	p.undisturbed("an outage of both managers", func() {
		p.onBoth("systemctl stop futago")
		p.await("w", "sleep 6; "+webServer)
		p.onBoth("systemctl start futago")
		p.await("a", isFull)
	})
	p.undisturbed("a hold without the other host", func() {
		p.await("a", "futago groups hold web; futago status | grep 'web is held'")
		p.await("w", "ip link set portb down; "+"ip addr del 192.0.2.3/24 dev lan; ip addr add 192.0.2.4/24 dev lan; sleep 5")
		p.await("w", webServer)
		p.await("w", "ip link set portb up; ip addr add 192.0.2.3/24 dev lan")
		p.await("a", "futago groups release web")
	})
	p.undisturbed("a reboot of the other host without the third vote", func() {
		p.await("a", isFull)
		p.await("w", "nft add table t; nft 'add chain t c { type filter hook input priority 0; tcp dport 7702 reject with tcp reset; }'")
		p.await("a", "! "+isFull)
		p.await("w", "sleep 3")
		if err := p.running["b"].Process.Signal(syscall.SIGTERM); err != nil {
			t.Fatal(err)
		}
		_ = p.running["b"].Wait()
		p.await("w", "sleep 6; "+webServer)
		p.boot("b")
		p.await("w", "nft delete table t")
		p.await("a", isFull+"; futago groups -o json >/shown; ! grep exempt /shown")
	})
	p.await("a", "futago maintenance on | grep 'web runs on host b'; futago maintenance off")

	for round := range *rebootRounds {
		for _, host := range []string{"b", "a"} {
			p.await(host, isFull)
			if err := p.running[host].Process.Signal(syscall.SIGTERM); err != nil { // an orderly shutdown
				t.Fatal(err)
			}
			_ = p.running[host].Wait()
			p.await("w", webServer+"; "+database)
			p.boot(host)
		}
		t.Log(time.Now().Format(time.TimeOnly), "round", round+1)
	}
	history := p.await("b", "futago groups why web -n 200; futago groups why db -n 200")
	if strings.Contains(history, "failed") {
		t.Errorf("want no failure in the history:\n%s", history)
	}
}
