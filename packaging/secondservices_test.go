package packaging

import (
	"runtime"
	"testing"

	"github.com/futago/futago/internal/test/browsertest"
)

// addSecondServers gives the host two PostgreSQL clusters and two Redis servers, and a node by a registration rule.
const addSecondServers = `
	await srv systemctl is-active multi-user.target
	srv pg_createcluster 15 second --port 5433 --start >/dev/null
	srv systemd-run --unit redis-second redis-server --port 6380 --bind 127.0.0.1 --save ''
	serve agent futago-linux-$ARCH
	m user add operator --role operator <<<"$PASSWORD"
	m repository rules set - <<<'rules: [{subnet: 0.0.0.0/0}]'
	m token agent --install sh | srv sh
	await says 'srv +postgres +localhost:5433 +postgresql +futago monitor add postgresql srv --offer --name 5433 --user futago' m monitor offers
	await says 'srv +redis-server +localhost:6380 +redis +futago monitor add redis srv --offer --name 6380' m monitor offers

	echo pw-first | m monitor add postgresql srv --offer --user futago 2>warnings
	cat warnings
	grep 'Warning: the test of postgresql-connections on srv has failed' warnings
	not grep pw-first warnings
	sed -n "s/PASSWORD'/pw-first'/; s/^  //p" warnings | srv runuser -u postgres -- psql -p 5432
	sed -n "s/PASSWORD'/pw-second'/; s/^  //p" warnings | srv runuser -u postgres -- psql -p 5433
	echo pw-second | m monitor add postgresql srv --offer --name 5433 --user futago 2>warnings
	not grep Warning warnings

	m scope set CACHES --add srv
	m monitor add redis CACHES --offer
`

const stopSecondServers = `
	m monitor uses srv
	not says 'postgres|redis' m monitor offers
	for name in postgresql-connections postgresql-connections-srv-5433 redis-server-CACHES redis-server-srv-6380; do
		await says "$name +srv +- +ok" m monitor status --on srv
	done
	srv systemctl stop postgresql@15-second redis-second
	await says 'critical.*postgresql-connections-srv-5433.*postgresql@15-second.service is not running' m alerts
	await says 'critical.*redis-server-srv-6380' m alerts
	m alerts
	not says 'postgresql-connections |redis-server-CACHES' m alerts
`

const removeServer = `
	m monitor drop postgresql srv --name 5433 2>warnings
	futago() { m "$@"; }
	eval "$(sed -n 's/.*; run \(.*\) to remove them.*/\1/p' warnings)"
	not says postgres-srv-5433 m credential list

	srv sed -i '/^\[runs\]/a deny_relay = true' /etc/futago/agent.toml
	srv systemctl restart futago-agent
	await says 'postgresql-connections +srv .*deny_relay' m monitor status --on srv
	srv sed -i '/^deny_relay/d' /etc/futago/agent.toml
	srv systemctl restart futago-agent
	await says 'postgresql-connections +srv +- +ok' m monitor status --on srv

	m node remove srv --dry-run --force >warnings
	grep 'futago credential remove postgres-srv' warnings
	eval "$(sed -n 's/.*as with \(futago agents remove [^,]*\), and run futago agent uninstall.*/\1/p' warnings)"
	srv futago agent uninstall
	for path in /usr/local/bin/futago /etc/futago /var/lib/futago-agent /etc/systemd/system/futago-agent.service; do
		srv test ! -e $path
	done
	not srv systemctl is-active futago-agent
	m node remove srv --force >warnings
	not grep 'registration rule' warnings
`

// TestSecondServices monitors two servers of each kind on one host by their offers, and then removes all of it.
func TestSecondServices(t *testing.T) {
	t.Parallel()
	const password = "the operator's password"
	needContainers(t)
	b, s := browsertest.Start(t), newSite(t, "srv")
	s.env = append(s.env, "ARCH="+runtime.GOARCH, "PASSWORD="+password)
	shell(t, `CGO_ENABLED=0 go build -o "$OUT" ./cmd/futago-agent`, "OUT="+s.Scratch("agent"))
	s.bootServer("srv")
	s.on("a", serverPrelude+addSecondServers)

	console := s.consoleAt("b")
	b.Open(console + "/sign-in")
	b.Fill("[name=name]", "operator")
	b.Fill("[name=password]", password)
	b.Click(".sign-in button", "")
	b.Until(`location.pathname !== "/sign-in"`)
	b.Open(console + "/nodes/srv")
	b.Click("#offer-redis-6380 button[value=accept]", "")
	b.See("#toasts", "srv is monitored as redis (6380)")
	b.See("#uses", "Template postgresql (5433)")
	b.Open(console + "/add/use?node=srv&template=postgresql&use=5433")
	b.See("h1", "postgresql (5433)")
	b.Click("#test", "")
	b.See(".results", "postgresql-connections-srv-5433")
	b.Until(`!!document.querySelector(".results .good") && !document.querySelector(".results .is:not(.good)")`)
	b.Open("about:blank")

	s.on("a", serverPrelude+stopSecondServers)
	s.on("a", serverPrelude+removeServer)
}
