package packaging

import (
	"context"
	"encoding/json"
	"io"
	"net"
	"os"
	"path/filepath"
	"runtime"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/futago/futago/integration/lab"
	"github.com/futago/futago/internal/test/browsertest"
)

// serviceToldWithin adds to three or four checks the wait for a lost agent, and the route's.
const serviceToldWithin = 4 * time.Minute

// bootServer starts a Debian with nginx, PostgreSQL, MariaDB, Redis and Podman, as their packages have left them.
func (s *site) bootServer(host string) {
	image := filepath.Join(s.source, "build/debian-servers.tar")
	if _, err := os.Stat(image); err != nil {
		s.t.Skipf("%v; integration/deps.sh creates it", err)
	}
	root := s.Scratch(host)
	shell(s.t, `mkdir "$ROOT" && tar -C "$ROOT" -xf "$IMAGE" && echo "$HOST" >"$ROOT/etc/hostname"`, "ROOT="+root, "IMAGE="+image, "HOST="+host)
	c := containerAt(s.t, root, "--capability=all", "--system-call-filter=add_key keyctl bpf") // for Podman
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

// consoleAt returns the URL of a manager's console on this machine's loopback, where the browser reaches it.
func (s *site) consoleAt(host string) string {
	l, err := new(net.ListenConfig).Listen(s.t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		s.t.Fatal(err)
	}
	var open sync.WaitGroup
	s.t.Cleanup(func() {
		_ = l.Close()
		open.Wait()
	})
	forward := func(from net.Conn) {
		defer from.Close()
		to, err := s.Lab.Host(host).DialContext(s.t.Context(), "tcp", s.Lab.Host(host).AddrPort(7700).String())
		if err != nil {
			return
		}
		defer to.Close()
		defer context.AfterFunc(s.t.Context(), func() { _ = to.Close() })()
		go func() { _, _ = io.Copy(to, from) }() // it ends with the other direction
		_, _ = io.Copy(from, to)
	}
	open.Go(func() {
		for c, err := l.Accept(); err == nil; c, err = l.Accept() {
			open.Go(func() { forward(c) })
		}
	})
	return "https://" + l.Addr().String()
}

const serverPrelude = hostPrelude + `
	srv() { at srv env PATH=/usr/local/bin:/usr/sbin:/usr/bin DEBIAN_FRONTEND=noninteractive "$@"; }
	# The lab's container has no control groups to give to another.
	run() { srv podman run -d --cgroups=disabled --network=host "$@"; }
	daemon() { run --name "$1" "${@:2}" box /bin/busybox sleep 1d; }
`

const addServer = `
	await srv systemctl is-active multi-user.target
	srv sh -c 'mkdir -p /box/bin && cp /bin/busybox /box/bin && touch /box/healthy && tar -C /box -c . | podman import - box'
	daemon crashes
	daemon stopped
	daemon shop --health-cmd '["/bin/busybox","test","-e","/healthy"]' --health-interval 10s --health-retries 1
	serve agent futago-linux-$ARCH
	m channel set - <<<"{name: ops, webhook: {url: 'http://$INBOX/'}}"
	m route set - <<<'{name: all, channels: [ops], group_wait: 1s}'
	m user add operator --role operator <<<"$PASSWORD"
	m node set srv --platform linux --address "$(srv ip -4 -o address show scope global | grep -oP -m1 'inet \K[\d.]+')"
	m token agent --facility srv --install sh | srv sh
	m monitor add linux-host srv
	await says 'postgres +localhost:5432 +postgresql +offered' m monitor offers srv
	m monitor offers srv
	says 'redis-server listens on port 6379 only on localhost' m monitor test - <<<'{name: t, on: srv, tcp: {port: 6379}}'
	m monitor test - <<<'{name: t, on: srv, via: _agent, tcp: {port: 6379}}'
`

// addReplication makes Debian's MariaDB the replica of a second one.
const addReplication = `
	srv mariadb-install-db --no-defaults --user=mysql --datadir=/var/lib/primary --innodb-log-file-size=4M --skip-test-db >/dev/null
	srv systemd-run --unit primary mariadbd --no-defaults --user=mysql --datadir=/var/lib/primary --innodb-log-file-size=4M \
		--socket=/var/lib/primary/socket --bind-address=127.0.0.1 --port=3307 --server-id=2 --log-bin=log
	await srv mariadb -S /var/lib/primary/socket -e "GRANT REPLICATION SLAVE ON *.* TO replica@localhost IDENTIFIED BY 'replica'"
	srv mariadb -e "CHANGE MASTER TO master_host='127.0.0.1', master_port=3307, master_user='replica', master_password='replica'; START REPLICA"
`

const ordinaryServerDay = `
	srv sh -c 'dpkg -i /packages/*.deb' >/dev/null
	srv systemctl restart nginx postgresql mariadb redis-server futago-agent
	srv podman rm -f -t 0 shop
	daemon shop --health-cmd '["/bin/busybox","test","-e","/healthy"]' --health-interval 10s --health-retries 1
	run --name job box /bin/busybox false
	await says 'mariadb-replication +srv +127.0.0.1 +ok' m monitor status --on srv
	# The sizes of databases are read rarely, so a check during the restart stays unknown for long.
	healthy() { m monitor status --on srv | grep -vE '^(linux-cpu|[a-z]+-databases) ' >status && ! grep -E ' (warning|critical|unknown) ' status; }
	await healthy
	cat status
	not says '(nginx|postgresql|mariadb|redis|container)-' m alerts
`

const fillConnections = `
	srv systemd-run --unit fill-postgresql --uid postgres sh -c 'for i in $(seq 100); do sleep 1d | psql & done; wait'
	srv systemd-run --unit fill-redis bash -c 'redis-cli config set maxclients 20; for i in $(seq 20); do exec {fd}<>/dev/tcp/127.0.0.1/6379; done; sleep 1d'
	srv mariadb -e 'STOP REPLICA'
	srv systemd-run --wait --unit mailer sh -c 'echo "<6>routine"; echo "<3>the queue is lost"; sleep 1'
`

// acceptOffers monitors each service with one offer and at most one form.
func acceptOffers(s *site, b *browsertest.Browser, console string) {
	offer := func(template string) {
		b.Open(console + "/nodes/srv")
		b.Click("#offer-"+template+" button[value=accept]", "")
	}
	b.Open(console + "/nodes/srv")
	b.See("#offers", "postgres")
	b.Inspect("offers")
	for _, database := range [][2]string{{"postgresql", "sudo -u postgres psql"}, {"mariadb", "mariadb"}, {"mariadb-replication", "mariadb"}} {
		offer(database[0])
		b.See("#grant", "GRANT")
		if database[0] == "postgresql" {
			b.Click("#test", "")
			b.See("#outcome", "rejects the account futago")
			b.Inspect("offer-form")
		}
		var grant string
		if err := json.Unmarshal([]byte(b.Eval(`document.getElementById("grant").textContent`)), &grant); err != nil {
			s.t.Fatal(err)
		}
		write(s.t, s.Scratch("grant.sql"), grant)
		s.on("a", serverPrelude+"srv "+database[1]+" <grant.sql")
		b.Until(`!document.getElementById("form").ariaBusy`)
		b.Click("#test", "")
		b.Until(`!!document.querySelector(".results .good") && !document.querySelector(".results .is:not(.good)")`)
		b.Click("#save", "")
		b.See("#toasts", "srv is monitored as "+database[0])
	}
	for _, template := range []string{"nginx", "redis", "containers"} {
		offer(template)
		b.See("#toasts", "srv is monitored as "+template)
	}
	b.Open(console + `/config?kind=monitors&new={"name":"errors","on":"srv","log":{"match":"queue"}}`)
	b.Click("#form [name=journal]", "")
	b.Fill("#form [data-key=journal] [name=priority]", "err")
	b.Fill("#form [data-key=alert] [name=expire]", "1m")
	b.Inspect("journal-form")
	b.Click("#save", "")
	b.See("#toasts", "Saved errors")
}

// TestHostServices accepts the offers of a server with Debian's default settings. Its ordinary day must
// send no message, and each fault one. It takes over ten minutes, for which a container must run.
func TestHostServices(t *testing.T) {
	t.Parallel()
	const password = "the operator's password"
	needContainers(t)
	b, s := browsertest.Start(t), newSite(t, "srv")
	l, err := s.Lab.Host("w").Listen(t.Context(), "tcp", ":8080")
	if err != nil {
		t.Fatal(err)
	}
	box := newInbox(t, l)
	s.env = append(s.env, "ARCH="+runtime.GOARCH, "INBOX="+s.Lab.Host("w").AddrPort(8080).String(), "PASSWORD="+password)
	shell(t, `CGO_ENABLED=0 go build -o "$OUT" ./cmd/futago-agent`, "OUT="+s.Scratch("agent"))
	s.bootServer("srv")
	s.on("a", serverPrelude+addServer)
	containersLast := time.After(10 * time.Minute)

	console := s.consoleAt("b")
	b.Open(console + "/sign-in")
	b.Fill("[name=name]", "operator")
	b.Fill("[name=password]", password)
	b.Click(".sign-in button", "")
	b.Until(`location.pathname !== "/sign-in"`)
	acceptOffers(s, b, console)
	b.Open("about:blank")

	s.on("a", serverPrelude+addReplication+ordinaryServerDay)
	box.expect(0)

	s.on("a", serverPrelude+`
		srv systemctl stop nginx redis-server
		srv systemctl kill -s KILL postgresql@15-main
		srv systemctl stop mariadb
		srv podman exec shop /bin/busybox rm /healthy`)
	box.expect(serviceToldWithin,
		`^critical srv nginx-page \[\]: nginx.service is not running`, `^critical srv redis-server \[\]: redis-server.service is not running`,
		`^critical srv postgresql-connections \[\]: postgresql@15-main.service has failed`, `^critical srv mariadb-connections \[\]: mariadb.service is not running`,
		`^critical srv container-health \[shop\].*health check`)
	s.on("a", serverPrelude+`
		srv systemctl start nginx redis-server postgresql@15-main mariadb
		srv podman exec shop /bin/busybox touch /healthy`)
	box.expect(serviceToldWithin, `^ok srv nginx-page`, `^ok srv redis-server`, `^ok srv postgresql-connections`, `^ok srv mariadb-connections`, `^ok srv container-health \[shop\]`)

	s.on("a", serverPrelude+fillConnections)
	<-containersLast
	s.on("a", serverPrelude+`
		srv podman stop -t 0 stopped
		srv sh -c 'kill -KILL $(podman inspect -f {{.State.Pid}} crashes)'`)
	box.expect(serviceToldWithin,
		`^critical srv postgresql-connections \[\].*(too many clients|connection slots)`, `^critical srv redis-server \[\].*max number of clients`,
		`^critical srv mariadb-replication \[127.0.0.1\].*Slave_SQL_Running is No`, `^warning srv errors \[\]: the queue is lost`, `^ok srv errors`,
		`^critical srv container-health \[crashes\].*137`)
	s.on("a", serverPrelude+`
		srv systemctl stop fill-postgresql fill-redis
		srv mariadb -e 'START REPLICA'
		srv podman start crashes
		says 'err +log:errors .*the queue is lost' m events --kind customtrap
		says mailer.service m events queue -o json
		not says routine m events`)
	box.expect(serviceToldWithin, `^ok srv postgresql-connections`, `^ok srv redis-server`, `^ok srv mariadb-replication`, `^ok srv container-health \[crashes\]`)
}
