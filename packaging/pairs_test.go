package packaging

import (
	"flag"
	"fmt"
	"path/filepath"
	"syscall"
	"testing"
	"time"
)

var withoutManagers = flag.Duration("without-managers", 5*time.Minute, "how long TestGroups_Pairs runs without managers")

const overlappingWeb = `
name: web
pair: web
resources:
- {name: nginx, unit: {unit: nginx.service}, may_overlap: true}
- {name: ip, after: [nginx], address: {address: 192.0.2.20/24}}
monitors:
- {name: nginx, process: {resource: nginx}}
`

const mayOverlap = `futago groups show web -o json | grep -c '"overlaps": true' | grep -x 2`

// scriptedShare runs Samba and its monitor by scripts in the form that CLUSTERPRO uses.
const scriptedShare = `
name: share
pair: files
resources:
- {name: ip, address: {address: 192.0.2.21/24}}
- {name: samba, after: [ip], exec: {start: sh /srv/start.sh, stop: sh /srv/stop.sh}}
- {name: watch, after: [samba], exec: {start: sh /srv/watch.sh, stop: clp_sambamon files -stop, async: true}}
monitors:
- {name: watch, process: {resource: watch}}
`

var shareFiles = map[string]string{
	"start.sh": `
if [ "$CLP_EVENT" = START ] || [ "$CLP_EVENT" = FAILOVER ]; then
	[ "$CLP_DISK" = SUCCESS ] || exit 1
	echo "$CLP_EVENT $CLP_SERVER $FUTAGO_HOST" >>/srv/starts
	mkdir -p /run/samba
	smbd -D -s /srv/smb.conf
	until ss -Hltn 'sport = :445' | grep -q .; do sleep 0.1; done
fi`,
	"stop.sh":  `pkill -x smbd; exit 0`,
	"watch.sh": `exec clp_sambamon files -s public -a 192.0.2.21 -i 5`,
	"smb.conf": "[global]\nserver role = standalone server\nmap to guest = Bad User\n[public]\npath = /srv\nguest ok = yes\n",
}

func setGroup(definition string) string { return "futago groups set - <<'END'" + definition + "END" }

// addNode enrols a new host, and lets it run groups without resetting this machine.
func (p *bootedPair) addNode(host string) {
	p.t.Helper()
	address := fmt.Sprint("192.0.2.", 30+len(p.systems))
	p.addHost(host, address)
	p.once("a", fmt.Sprintf("futago node set %s --platform linux --address %s", host, address))
	token := p.await("a", "futago token agent --facility "+host+" 2>/dev/null")
	p.once(host, prepareServices+"futago agent enrol --name "+host+" "+token+"; systemctl enable --now futago-agent")
	p.once(host, "systemctl start futago-groups; ! systemctl is-active futago-groups")
	p.once(host, "futago groups enable --fence none | grep created; futago groups enable | grep unchanged")
}

func (p *bootedPair) addPair(name, first, second string) {
	p.t.Helper()
	p.addNode(first)
	p.addNode(second)
	p.once("a", setPair(name, first, second))
}

func setPair(name, first, second string) string {
	return fmt.Sprintf("echo '{name: %s, nodes: [%s, %s]}' | futago pair set -", name, first, second)
}

func (p *bootedPair) reboot(host string, meanwhile func()) {
	p.t.Helper()
	if err := p.running[host].Process.Signal(syscall.SIGTERM); err != nil { // an orderly shutdown
		p.t.Fatal(err)
	}
	_ = p.running[host].Wait()
	meanwhile()
	p.boot(host)
}

// serve waits until these nodes serve the share and the web site.
func (p *bootedPair) serve(share, web string) {
	p.t.Helper()
	p.await("a", runsOn("share", share)+"; "+runsOn("web", web)+"; "+isFull)
	p.await("w", webServer+" | grep -x "+web+"; timeout 1 bash -c '</dev/tcp/192.0.2.21/445'")
}

// keepServing checks that a change restarts neither Samba on fs1 nor nginx on web1.
func (p *bootedPair) keepServing(what string, change func()) {
	p.t.Helper()
	processes := func() string { return p.await("fs1", "pgrep -o -x smbd") + p.await("web1", nginxPID) }
	before := processes()
	change()
	p.serve("fs1", "web1")
	if processes() != before {
		p.t.Errorf("the groups did not keep running through %s", what)
	}
	p.t.Log(time.Now().Format(time.TimeOnly), what)
}

func TestGroups_Pairs(t *testing.T) {
	t.Parallel()
	p := newBootedPair(t)
	for name, text := range shareFiles {
		write(t, filepath.Join(p.shared, name), text)
	}
	p.form()
	p.addPair("files", "fs1", "fs2")
	p.addPair("web", "web1", "web2")
	p.once("a", setGroup(scriptedShare)+"\n"+setGroup(overlappingWeb))
	p.serve("fs1", "web1")
	p.await("a", mayOverlap+"; futago what-if | grep -E 'node fs1 +share +to fs2'")
	p.once("a", "futago agents remove web1 2>/shown && exit 1; grep 'runs on host web1' /shown")
	p.once("web2", "futago groups host >/shown; grep web /shown; ! grep share /shown")
	p.once("a", "futago alerts >/shown; ! grep group- /shown")

	p.keepServing("an upgrade", func() {
		const replace = "cp /usr/bin/futago /usr/bin/new; mv /usr/bin/new /usr/bin/futago; "
		for _, host := range []string{"b", "a"} {
			p.once(host, replace+"systemctl restart futago futago-groups")
			p.await(host, isFull)
		}
		for _, host := range []string{"fs2", "fs1", "web2", "web1"} {
			p.once(host, replace+"systemctl restart futago-agent futago-groups")
		}
	})
	p.keepServing("an outage of the managers", func() {
		p.onBoth("systemctl stop futago")
		p.once("fs1", "systemctl stop futago-agent; systemctl restart futago-groups")
		p.once("web2", "systemctl restart futago-groups")
		for end := time.Now().Add(*withoutManagers); time.Now().Before(end); time.Sleep(time.Second) {
			p.once("w", webServer)
		}
		p.onBoth("systemctl start futago")
	})

	p.powerOff("fs1")
	p.once("w", "ip link set portweb1 nomaster")
	p.serve("fs2", "web2")
	p.await("web1", "! pgrep nginx")
	p.await("a", "futago alerts | grep 'group-failover.*fs2'")
	p.reset("fs1")
	p.once("w", "ip link set portweb1 master lan")
	p.await("a", "futago what-if >/shown; grep 'to fs1' /shown; grep 'to web1' /shown")

	p.reboot("fs2", func() { p.serve("fs1", "web2") })
	p.once("a", "futago maintenance on --node web2 | grep 'web runs on host web1'; futago maintenance | grep 'node web2'; ! futago maintenance on --node web1")
	p.once("a", "futago groups why web | grep 'host web2: it is in maintenance'; ! futago groups why share | grep web")
	p.keepServing("a reboot and a replacement of the standby", func() {
		p.reboot("web2", func() {})
		p.once("a", "futago maintenance off --node web2")
		p.addNode("web3")
		p.once("a", setPair("web", "web1", "web3"))
	})
	p.await("a", "futago what-if | grep 'to web3'")
	p.once("a", `futago groups export web | sed '/^pair:/a hosts: [web3, web1]' | futago groups set -
		futago groups export web | grep web3
		futago groups move web --host web3 --wait; futago groups clear web; futago groups move web --host web1 --wait`)
	p.once("web1", "futago groups disable")
	p.serve("fs1", "web3")

	starts := read(t, filepath.Join(p.shared, "starts"))
	if starts != "START HOME fs1\nFAILOVER OTHER fs2\nFAILOVER HOME fs1\n" {
		t.Errorf("Samba's starts were\n%s", starts)
	}
}
