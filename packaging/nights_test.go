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

// The server's monitors have their templates' settings, except that a transaction is long after 20 s.
const addNightServer = `
	await srv systemctl is-active multi-user.target
	serve agent futago-linux-$ARCH
	m channel set - <<<"{name: ops, webhook: {url: 'http://$INBOX/'}}"
	m route set - <<<'{name: all, channels: [ops], group_wait: 1s}'
	for h in srv slow; do
		m node set $h --platform linux --address "$(at $h ip -4 -o address show scope global | grep -oP -m1 'inet \K[\d.]+')"
		m token agent --facility $h --install sh | at $h sh
		m monitor add linux-host $h
	done
	await srv sudo -u postgres psql -c "CREATE USER futago PASSWORD 'secret'; GRANT pg_monitor TO futago; CREATE TABLE orders AS SELECT generate_series(1, 200000)"
	await srv mariadb -e "GRANT PROCESS, SLAVE MONITOR ON *.* TO futago@localhost IDENTIFIED BY 'secret'"
` + addReplication + `
	m credential set - <<<'{name: db, sql: {user: futago, password: secret}}'
	m node set srv --credential db
	m monitor add postgresql srv --set via=_agent --set transaction_seconds=20
	m monitor add mariadb-replication srv --set via=_agent
	m monitor add redis srv --set via=_agent
	m monitor add nginx srv --set via=_agent
	unit srv report.service '[Service]\nType=oneshot\nExecStart=sh -c "while [ -e /night ]; do sleep 1; done; test ! -e /broken"'
	unit srv report.timer '[Timer]\nOnActiveSec=1\nAccuracySec=1\nRemainAfterElapse=no'
	srv systemctl daemon-reload
	await says 'mariadb-replication +srv +127.0.0.1 +ok' m monitor status --on srv
	await says 'linux-units +slow +- +ok' m monitor status --on slow
`

// beginNight starts the upgrades, the dumps, the backup, the timer's job and the cache's traffic. They last until endNight.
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
`

// TestWeekOfNights plays at once the routine work of a week's nights, which must send no message. Then each of
// those nights has a real fault. It takes about twelve minutes.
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

	s.on("a", serverPrelude+beginNight)
	began := rebootSlowly()
	time.Sleep(time.Minute)
	s.on("a", serverPrelude+endNight)
	time.Sleep(allowance + 45*time.Second - time.Since(began))
	box.expect(0)

	s.on("a", serverPrelude+beginNight+breakNight+`
		unit slow app.service '[Service]\nExecStart=false\n[Install]\nWantedBy=multi-user.target'
		at slow systemctl enable app`)
	began = rebootSlowly()
	box.expect(toldWithin+30*time.Second-time.Since(began),
		`^critical srv nginx-page \[\]`, `^warning srv postgresql-transactions \[\]`, `^critical srv mariadb-replication \[127.0.0.1\]`,
		`^critical srv linux-disk \[/backup\]`, `^warning srv linux-units \[report.service\]`, `^critical srv redis-server \[writes\]`)
	box.expect(allowance+toldWithin-time.Since(began), `^warning slow linux-units \[app.service\]`)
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
