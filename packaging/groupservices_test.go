package packaging

import (
	"fmt"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"
)

// groupService is a daemon that a group runs as its resource s.
type groupService struct {
	name, resource string
	// process is the name of its processes, of which the oldest is the main one.
	process string
	// serves succeeds on the host where it works.
	serves string
	// helpers is a pattern for the names of its other processes, if it has any.
	helpers string
}

// as returns the service as the group of that name, with a resource that runs it.
func (s groupService) as(name, resource string) groupService {
	s.name, s.resource = name, resource
	return s
}

// isGone returns a script that succeeds on a host with no process of the service. A standby keeps running
// the monitor action of the service's OCF agent, whose script can have the same name.
func (s groupService) isGone() string {
	return fmt.Sprintf("! pgrep -a -x '%s' | grep -Ev '/ocf/resource.d/.* (monitor|meta-data|validate-all)$|<defunct>'", strings.TrimSuffix(s.process+"|"+s.helpers, "|"))
}

const prepareServices = `
echo 127.0.0.1 localhost >/etc/hosts
chmod a+r /etc/passwd /etc/group /etc/hosts; chmod 777 /srv
mkdir -p /etc/samba /var/lib/samba/private /var/cache/samba /var/log/samba /run/samba /var/log/postgresql
chmod 1777 /var/log/postgresql
printf '[global]\nserver role = standalone server\n' >/etc/samba/smb.conf
sed 's/; /;\n/g' /etc/nginx/nginx.conf >/etc/nginx/agent.conf # the agent reads it line by line
echo 'error_log /var/log/nginx/error.log;' >>/etc/nginx/agent.conf # or its start waits for the end of stderr
cd /etc/systemd/system
printf '[Service]\nExecStart=sleep 600\n' | tee shared.service >loose.service
printf '[Unit]\nWants=loose.service\n' >loose.target
printf '[Unit]\nWants=slow.service shared.service\n' >app.target
printf '[Unit]\nPartOf=app.target\nWants=slow.socket\n[Service]\nExecStart=tail -f /dev/null\nExecStop=sleep 2\n' >slow.service
printf '[Socket]\nListenStream=127.0.0.1:7999\n' >slow.socket
systemctl daemon-reload
`

// prepareMariaDB does what Debian's package does, with the data on the shared disk.
const prepareMariaDB = `
echo mysql:x:501:501::/nonexistent:/bin/false >>/etc/passwd; echo mysql:x:501: >>/etc/group
cp -a /srv/mysql-etc /etc/mysql
printf '[mysqld]\ndatadir = /srv/mysql\ninnodb_log_file_size = 4M\n' >/etc/mysql/mariadb.conf.d/90-group.cnf
install -d -o mysql /run/mysqld
`

// defineGroup returns the command that sets a group with one resource.
func defineGroup(name, resource string) string {
	return fmt.Sprintf(`echo "{name: %s, resources: [{name: s, %s}]}" | futago groups set -`, name, resource)
}

// once runs a script that must succeed at the first attempt.
func (p *bootedPair) once(host, script string) {
	p.t.Helper()
	out, err := p.try(host, script)
	if err != nil {
		state, _ := p.try(host, "journalctl -n 30 -o cat; futago groups")
		p.t.Fatalf("on %s, want success of %s: %v\n%s\n%s", host, script, err, out, state)
	}
}

func runsOn(group, host string) string {
	return fmt.Sprintf("futago groups | grep -E '^%s +running +%s'", group, host)
}

// exercise kills a service's main process on host a, and then moves it to b.
func (p *bootedPair) exercise(s groupService) {
	p.t.Helper()
	p.once("a", defineGroup(s.name, s.resource))
	p.await("a", runsOn(s.name, "a")+"; "+s.serves)
	before := p.await("a", "pgrep -d, -x "+s.process+"; kill -9 $(pgrep -o -x "+s.process+")")
	p.await("a", "test -z \"$(ps -o pid= -p "+before+")\"; "+runsOn(s.name, "a")+"; "+s.serves)
	p.once("a", "futago groups move "+s.name+" --wait; "+s.isGone())
	p.await("b", s.serves)
	p.t.Log(s.name, "was restarted and moved")
}

// powerCycle shuts host b down while it runs the services, and boots it again once a serves them.
func (p *bootedPair) powerCycle(services []groupService) {
	p.t.Helper()
	if err := p.running["b"].Process.Signal(syscall.SIGTERM); err != nil { // an orderly shutdown
		p.t.Fatal(err)
	}
	_ = p.running["b"].Wait()
	delete(p.running, "b")
	for _, s := range services {
		p.await("a", runsOn(s.name, "a")+"; "+s.serves)
	}
	p.boot("b")
	p.await("a", isFull)
	for _, s := range services {
		p.once("b", s.isGone())
	}
}

func TestGroups_DebianServices(t *testing.T) {
	p := newBootedPair(t)
	if _, err := os.Stat("/usr/bin/mariadbd-safe"); err != nil {
		t.Skip("integration/deps.sh installs mariadb-server")
	}
	if out, err := exec.CommandContext(t.Context(), "cp", "-a", "/etc/mysql", p.shared+"/mysql-etc").CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	version := strings.Split(p.postgres, "/")[4]
	p.onBoth(prepareServices + prepareMariaDB)
	p.form()
	p.once("a", "pg_createcluster --locale C -d /srv/pg "+version+" main -- -N; cp -a /etc/postgresql /srv/etc; systemctl daemon-reload")
	p.once("a", "runuser postgres -c '"+p.postgres+"/initdb -N --no-locale /srv/agent'")
	p.once("a", "mariadb-install-db --user=mysql --skip-test-db")
	p.once("b", "cp -a /srv/etc /etc/postgresql; systemctl daemon-reload")

	postgres := groupService{process: "postgres", serves: p.postgres + "/pg_isready -h /run/postgresql"}
	mariadb := groupService{process: "mariadbd", helpers: "mysqld_safe", serves: "mariadb -e 'SELECT count(*) FROM mysql.user'"}
	nginx := groupService{process: "nginx", serves: "curl --noproxy '*' -sSm 1 http://127.0.0.1/"}
	samba := groupService{process: "smbd", helpers: "smbd-notifyd|cleanupd", serves: "ss -Hltn 'sport = :445' | grep ."}
	app := groupService{process: "tail", serves: "systemctl is-active slow.socket; systemctl is-active slow.service"}
	remove := func(s groupService) {
		p.once("a", "futago groups stop "+s.name+" --wait; futago groups remove "+s.name+"; "+s.isGone())
	}

	cluster := postgres.as("pg-cluster", "unit: {unit: postgresql@"+version+"-main.service}")
	p.exercise(cluster)
	remove(cluster)

	agents := []groupService{
		postgres.as("pg-agent", fmt.Sprintf("ocf: {agent: 'heartbeat:pgsql', params: {pgctl: %s/pg_ctl, psql: %[1]s/psql, pgdata: /srv/agent}}", p.postgres)),
		mariadb.as("mariadb-agent", "ocf: {agent: 'heartbeat:mysql', params: {datadir: /srv/mysql, log: /srv/mysql/error.log}}"),
		nginx.as("nginx-agent", "ocf: {agent: 'heartbeat:nginx', params: {configfile: /etc/nginx/agent.conf}}"),
		samba.as("samba-agent", "ocf: {agent: 'heartbeat:anything', params: {binfile: /usr/sbin/smbd, cmdline_options: --foreground}}"),
	}
	for _, s := range agents {
		p.exercise(s)
	}
	p.powerCycle(agents)
	for _, s := range agents {
		remove(s)
	}

	units := []groupService{
		postgres.as("pg", "unit: {unit: postgresql.service}"),
		mariadb.as("mariadb", "unit: {unit: mariadb.service}"),
		nginx.as("nginx", "unit: {unit: nginx.service}"),
		samba.as("samba", "unit: {unit: smbd.service}"),
		app.as("app", "unit: {unit: app.target}"),
	}
	for _, s := range units {
		p.exercise(s)
	}
	p.once("a", "systemctl is-active shared.service; ! systemctl is-active slow.socket")
	p.powerCycle(units)
}

func TestGroups_ObserveBothHosts(t *testing.T) {
	p := newBootedPair(t)
	p.onBoth(prepareServices)
	p.form()

	p.once("b", "systemctl start nginx; mkdir /data; mount -t tmpfs data /data")
	adopted := p.await("b", nginxPID)
	p.once("a", "futago groups set /web.yaml; "+defineGroup("disk", "mount: {device: data, type: tmpfs, path: /data}"))
	p.await("a", runsOn("web", "b")+"; "+runsOn("disk", "b"))
	p.once("a", "test ! -e /data; ! pgrep nginx")
	if p.await("b", nginxPID) != adopted {
		t.Error("the adopted nginx was restarted")
	}
	p.await("a", "futago groups -o json | grep '\"linked\": true'")

	p.once("a", "futago groups hold web; systemctl start nginx")
	p.once("b", "systemctl stop nginx; futago groups release web 2>&1 | grep 'nginx.service runs here'; sleep 1; ! pgrep nginx")
	p.once("a", "systemctl stop nginx; futago groups release web")
	p.await("w", webServer+" | grep -x a") // its monitor has failed on b

	p.once("b", "systemctl mask nginx")
	p.once("a", "futago groups clear web")
	p.await("a", "futago status | grep 'host b cannot take over group web.*masked'; futago alerts | grep group-standby")
	p.once("a", "futago what-if | grep masked; ! futago groups move web --wait")
	p.once("a", runsOn("web", "a"))

	p.once("a", "("+defineGroup("loose", "unit: {unit: loose.target}")+") 2>&1 | grep 'use loose.service as the unit'")
}

func TestGroups_LastHost(t *testing.T) {
	p := newBootedPair(t)
	p.form()
	p.once("a", "futago groups set /web.yaml")
	p.await("w", webServer+" | grep -x a")

	p.await("w", "ip link set portb down")
	p.await("a", "futago groups -o json | grep -c '\"exempt\": true' | grep -x 2")
	p.undisturbed("an outage of the last manager", func() {
		p.once("a", "systemctl stop futago; sleep 6; systemctl start futago")
		p.await("a", runsOn("web", "a"))
	})

	p.once("a", "systemctl stop futago")
	p.await("w", "ip link set porta down; ip link set portb up")
	p.once("b", "systemctl stop futago; futago seize --yes; systemctl start futago")
	p.await("b", "futago groups | grep 'host a may still run it'")
	p.once("b", "sleep 15; futago alerts | grep group-down; ! pgrep nginx")
	p.once("a", "pgrep nginx; systemctl stop futago-groups")
	p.once("b", "futago groups release web --confirm-off a")
	p.await("w", webServer+" | grep -x b")
}
