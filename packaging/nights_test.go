package packaging

import (
	"context"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"testing"
	"time"
)

// The server's monitors have their templates' settings, except that a transaction of the main PostgreSQL is long
// after 20 s, and so is a wait in the second one and in MariaDB. Each host serves a site.
const addNightServer = `
	address() { at $1 ip -4 -o address show scope global | grep -oP -m1 'inet \K[\d.]+'; }
	await srv systemctl is-active multi-user.target
	serve agent futago-linux-$ARCH
	m channel set - <<<"{name: ops, webhook: {url: 'http://$INBOX/'}}"
	m route set - <<<'{name: all, channels: [ops], group_wait: 1s}'
	for h in srv slow; do
		m node set $h --platform linux --address "$(address $h)"
		m token agent --facility $h --install sh | at $h sh
		m monitor add linux-host $h
	done
	await srv sudo -u postgres psql -c "CREATE USER futago PASSWORD 'secret'; GRANT pg_monitor TO futago; CREATE TABLE orders AS SELECT generate_series(1, 200000)"
	srv pg_createcluster 15 shop --port 5433 -- --no-sync >/dev/null
	srv systemctl start postgresql@15-shop
	await srv sudo -u postgres psql -p 5433 -c "CREATE USER futago PASSWORD 'secret' IN ROLE pg_monitor; CREATE TABLE orders (n int); CREATE TABLE carts (n int)"
	srv sudo -u postgres psql -p 5433 -c 'CREATE DATABASE small CONNECTION LIMIT 2'
	await srv mariadb -e "GRANT PROCESS, REFERENCES, SLAVE MONITOR ON *.* TO futago@localhost IDENTIFIED BY 'secret'"
	srv mariadb -e 'CREATE DATABASE shop; CREATE TABLE shop.orders (n int)'
` + addReplication + `
	m credential set - <<<'{name: db, sql: {user: futago, password: secret}}'
	m node set srv --credential db
	m monitor add postgresql srv --set via=_agent --set transaction_seconds=20
	m monitor add postgresql srv --name shop --set via=_agent --set port=5433 --set wait_seconds=20 --user futago <<<secret
	m monitor add mariadb srv --set via=_agent --set wait_seconds=20
	m monitor add mariadb-replication srv --set via=_agent
	m monitor add redis srv --set via=_agent
	m monitor add nginx srv --set via=_agent
	echo 'server { listen 443 ssl; include snippets/snakeoil.conf; return 200; }' >srv/etc/nginx/conf.d/shop.conf
	srv systemctl restart nginx
	m monitor add web-site shop --url "https://$(address srv)/" --set insecure=true
	unit slow intranet.service '[Service]\nExecStart=python3 -m http.server 8080 -d /root\n[Install]\nWantedBy=multi-user.target'
	at slow systemctl enable --now intranet
	await at slow curl -fs --noproxy '*' http://127.0.0.1:8080/
	m monitor add web-site intranet --url "http://$(address slow):8080/"
	unit srv report.service '[Service]\nType=oneshot\nExecStart=sh -c "while [ -e /night ]; do sleep 1; done; test ! -e /broken"'
	unit srv report.timer '[Timer]\nOnActiveSec=1\nAccuracySec=1\nRemainAfterElapse=no'
	srv systemctl daemon-reload
	await says 'mariadb-replication +srv +127.0.0.1 +ok' m monitor status --on srv
	await says 'postgresql-transactions-srv-shop +srv +- +ok' m monitor status --on srv
	await says 'linux-units +slow +- +ok' m monitor status --on slow
	for site in shop intranet; do await says "web-page +$site .* ok" m monitor status --on $site; done
`

// nightPrelude has clients that run some statements, and stay connected until the night ends.
const nightPrelude = serverPrelude + `
	client() { srv systemd-run --uid "$1" --setenv SQL="$3" sh -c "(printenv SQL; while [ -e /night ]; do sleep 1; done) | $2"; }
	postgres_client() { client postgres "psql -p 5433 ${2-}" "$1"; }
	mariadb_client() { client root 'mariadb shop' "$1"; }
	postgres_shows() { await says '^t$' srv sudo -u postgres psql -p 5433 -Atc "SELECT count(*) > 0 FROM pg_stat_activity WHERE $1"; }
	mariadb_shows() { await says "$1" srv mariadb -e 'SHOW PROCESSLIST'; }
`

// beginNight starts the upgrades, the dumps, the backup, the timer's job, the cache's traffic, and waits that
// hold up no user. They last until endNight.
const beginNight = `
	srv touch /night
	srv sh -c 'dpkg -i /packages/*.deb' >/dev/null
	await srv systemctl is-active postgresql@15-main mariadb redis-server
	await srv sudo -u postgres psql -c 'SELECT 1'
	srv systemd-run --uid postgres sh -c 'pg_dump postgres | (while [ -e /night ]; do sleep 1; done; cat >/dev/null)'
	await srv mariadb -e 'STOP REPLICA SQL_THREAD'
	srv sh -c "mkdir -p /backup && rm -f /dev/backup && mknod /dev/backup b 7 ${DISK#/dev/loop} && mount /dev/backup /backup"
	srv systemctl start report.timer
	srv redis-cli config set maxmemory 4mb maxmemory-policy allkeys-lru save ''
	srv redis-benchmark -q -t set -r 100000 -n 5000 -d 2000 >/dev/null

	await srv sudo -u postgres psql -p 5433 -c 'SELECT 1'
	postgres_client 'BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT count(*), pg_advisory_lock(1) FROM orders;'
	postgres_shows "state = 'idle in transaction'"
	postgres_client 'SELECT pg_advisory_lock(1);'
	postgres_client 'CREATE INDEX CONCURRENTLY ON carts (n);'
	postgres_client 'SELECT 1;' small
	postgres_shows "wait_event = 'advisory'"
	postgres_shows "wait_event = 'virtualxid'"
	for _ in 1 2; do mariadb_client "SELECT get_lock('report', 3600);"; done
	mariadb_shows 'User lock'
`

const endNight = `
	srv rm /night
	srv mariadb -e 'START REPLICA'
	srv mount -o remount,ro /backup
	sleep 65
	srv umount /backup
`

// breakNight adds a real fault to each part of a night.
const breakNight = `
	srv systemctl stop nginx
	srv systemd-run --uid postgres sh -c '(echo "BEGIN; SELECT txid_current();"; sleep 1d) | psql'
	srv systemctl stop primary
	srv sh -c 'fallocate -l $(($(df --output=avail -B1 /backup | tail -1) - 1000000)) /backup/full'
	srv touch /broken
	await says activating srv systemctl is-active report.service
	srv systemctl kill -s KILL report.service
	srv redis-cli config set maxmemory-policy volatile-lru maxmemory 2mb
	postgres_client 'ALTER TABLE orders ADD m int;'
	postgres_shows "wait_event = 'relation'"
	for _ in 1 2 3; do postgres_client 'SELECT * FROM orders;'; done
	postgres_client 'SELECT 1;' small
	mariadb_client 'FLUSH TABLES WITH READ LOCK; DO sleep(3600);'
	mariadb_shows 'User sleep'
	mariadb_client 'INSERT INTO orders VALUES (1);'
`

// TestWeekOfNights plays at once the routine work of a week's nights, which must send no message. Then each of
// those nights has a real fault. It takes about fourteen minutes.
func TestWeekOfNights(t *testing.T) {
	t.Parallel()
	const allowance = 5 * time.Minute
	needContainers(t)
	s := newSite(t, "srv", "slow")
	l, err := s.Lab.Host("w").Listen(t.Context(), "tcp", ":8080")
	if err != nil {
		t.Fatal(err)
	}
	box := newInbox(t, l)
	s.env = append(s.env, "ARCH="+runtime.GOARCH, "INBOX="+s.Lab.Host("w").AddrPort(8080).String(), "DISK="+backupDisk(s))
	shell(t, `CGO_ENABLED=0 go build -o "$OUT" ./cmd/futago-agent`, "OUT="+s.Scratch("agent"))
	s.bootServer("srv")
	slow := s.bootDebian("slow")
	s.on("a", serverPrelude+addNightServer)
	rebootSlowly := func() time.Time {
		began := time.Now()
		s.on("a", hostPrelude+`at slow systemctl poweroff --no-block || true`)
		<-slow.Done()
		time.Sleep(150 * time.Second)
		slow = s.bootDebian("slow")
		return began
	}

	s.on("a", nightPrelude+beginNight)
	began := rebootSlowly()
	time.Sleep(time.Minute)
	s.on("a", serverPrelude+endNight)
	time.Sleep(allowance + 45*time.Second - time.Since(began))
	box.expect(0)

	s.on("a", nightPrelude+beginNight+breakNight+`
		unit slow app.service '[Service]\nExecStart=false\n[Install]\nWantedBy=multi-user.target'
		at slow systemctl enable app
		at slow systemctl disable intranet`)
	began = rebootSlowly()
	box.expect(toldWithin+30*time.Second-time.Since(began),
		`^critical (srv nginx-page|shop web-page) \[\]`,
		`^warning srv postgresql-transactions-srv-shop \[\].*waits for session \d+ of postgres`, `^warning srv postgresql-limits-srv-shop \[small\]`,
		`^warning srv mariadb-transactions \[\].*is waiting for backup lock`,
		`^warning srv postgresql-transactions \[\]`, `^critical srv mariadb-replication \[127.0.0.1\]`,
		`^critical srv linux-disk \[/backup\]`, `^warning srv linux-units \[report.service\]`, `^critical srv redis-server \[writes\]`)
	box.expect(allowance+toldWithin-time.Since(began), `^warning slow linux-units \[app.service\]`, `^critical intranet web-page \[\]`)
}

// backupDisk returns a loop device with an empty ext4.
func backupDisk(s *site) (device string) {
	image := s.Scratch("backup.img")
	shell(s.t, `truncate -s 64M "$IMAGE" && mkfs.ext4 -q "$IMAGE" && losetup -f --show "$IMAGE" >"$IMAGE.device"`, "IMAGE="+image)
	name, err := os.ReadFile(image + ".device")
	if err != nil {
		s.t.Fatal(err)
	}
	device = strings.TrimSpace(string(name))
	s.t.Cleanup(func() { _ = exec.CommandContext(context.WithoutCancel(s.t.Context()), "losetup", "-d", device).Run() }) // it is detached once unmounted
	return device
}
