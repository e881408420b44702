package packaging

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"
)

// pager appends each message to a file.
const pager = `
import http.server, sys
class Pager(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        with open(sys.argv[1], "ab") as pages:
            pages.write(self.rfile.read(int(self.headers["Content-Length"])) + b"\n")
        self.send_response(204)
        self.end_headers()
http.server.HTTPServer(("192.0.2.3", 8080), Pager).serve_forever()
`

const databaseTeam = `
futago scope set DB --add fs1,fs2
echo '{name: pager, webhook: {url: "http://192.0.2.3:8080/"}}' | futago channel set -
echo '{name: db-team, on: [DB], channels: [pager], group_wait: 0s}' | futago route set -
echo '{name: load, on: DB, cpu: {}}' | futago monitor set -
sed 's/^name: db/&\npair: db/' /db.yaml | futago groups set -
`

// patchAndReboot stands for the site's own command, and lets the test do its work.
const patchAndReboot = `
patch-and-reboot() { touch /srv/patch-$1; while [ -e /srv/patch-$1 ]; do sleep 0.2; done; }
`

// TestGroups_PatchDay runs the script of docs/guide/groups.md while the managers are restarted.
func TestGroups_PatchDay(t *testing.T) {
	t.Parallel()
	p := newBootedPair(t)
	pages, seen := filepath.Join(p.shared, "pages"), filepath.Join(p.shared, "seen")
	write(t, pages, "")
	p.start("nsenter", "--net=/run/netns/"+p.net+"w", "python3", "-c", pager, pages)
	p.form()
	p.addPair("db", "fs1", "fs2")
	p.once("fs1", "runuser postgres -c '"+p.postgres+`/initdb -N --no-locale /srv/pg'
		echo "listen_addresses = '*'" >>/srv/pg/postgresql.conf; echo 'host all all all trust' >>/srv/pg/pg_hba.conf`)
	p.once("a", databaseTeam)
	p.await("a", "futago groups move db fs1 || true; "+runsOn("db", "fs1")) // a new group starts on the node that reports first
	ask := "PGCONNECT_TIMEOUT=2 " + p.postgres + "/psql -h 192.0.2.21 -U postgres -Atc 'select pg_postmaster_start_time()'"
	p.await("w", ask)
	p.start("nsenter", "--net=/run/netns/"+p.net+"w", "bash", "-c", "while sleep 0.5; do "+ask+" >>"+seen+"; done")
	p.await("w", "test -s "+seen) // or the first move could come before the first query

	script := regexp.MustCompile("(?s)## Patch both nodes\n\n```sh\n(.*?)```").FindStringSubmatch(read(t, "../docs/guide/groups.md"))
	write(t, filepath.Join(p.shared, "patch.sh"), patchAndReboot+script[1]+"touch /srv/patched\n")
	p.once("a", "systemd-run --unit patch bash /srv/patch.sh")
	for _, node := range []string{"fs1", "fs2"} {
		p.await("a", "journalctl -u patch -o cat; test -e /srv/patch-"+node)
		p.reboot(node, p.restartManagersWithoutStandby)
		p.once("a", "rm /srv/patch-"+node)
	}
	p.await("a", "test -e /srv/patched; "+runsOn("db", "fs1"))
	p.await("a", "futago alerts --on DB >/shown; ! grep -E 'group-|agent-connection' /shown")
	p.await("w", "test $(uniq "+seen+" | tee /dev/stderr | wc -l) = 3")
	if got := read(t, pages); got != "" {
		t.Errorf("the team was paged:\n%s", got)
	}

	p.once("a", "futago maintenance on --node fs2; futago silence add --on fs2 --for 1h")
	p.reboot("fs2", func() {
		p.once("fs1", "kill -KILL $(head -1 /srv/pg/postmaster.pid)")
		p.await("w", `grep '"key":"db"' `+pages)
		p.await("w", ask)
		p.once("a", `futago maintenance off --node fs2; futago maintenance on --node fs1 >/shown 2>&1 && exit 1
			grep 'still on host fs1.*host fs2 is silent' /shown; grep 'maintenance has begun' /shown
			futago maintenance on --node fs1 --leave-groups`)
	})
	if got := read(t, pages); strings.Contains(got, "group-standby") {
		t.Errorf("the team was paged about the standby:\n%s", got)
	}
}

// restartManagersWithoutStandby leaves the running node without any renewal for longer than a lease.
func (p *bootedPair) restartManagersWithoutStandby() {
	p.await("a", `futago groups show db -o json | grep '"exempt": true'`)
	time.Sleep(20 * time.Second) // the standby's alert takes 35 s
	p.await("a", "futago alerts | tee /dev/stderr | grep 'group-standby.*maintenance of node'")
	p.once("a", "futago alerts >/shown; ! grep agent-connection /shown") // an announced reboot has five minutes
	p.onBoth("systemctl stop futago")
	time.Sleep(8 * time.Second)
	p.onBoth("systemctl start futago")
	p.await("a", isFull)
	// This node is patched next. A leader that had not yet seen its agent would wait 70 s for it.
	p.await("a", "futago agents | grep -E '^fs[12] +fs[12] '")
}
