package checkbench

import (
	"fmt"
	"strconv"
	"strings"
	"testing"

	"github.com/futago/futago/internal/monitoring/monitoringtest"
)

const zabbixConfig = `LogType=console
ListenIP=127.0.0.1
PidFile=%[1]s/zabbix.pid
SocketDir=%[1]s
DBHost=%[1]s
DBPort=%d
DBName=postgres
DBUser=postgres
CacheSize=512M
CacheUpdateFrequency=3600
HistoryIndexCacheSize=32M
TrendCacheSize=32M
ValueCacheSize=128M
StartDiscoverers=0
`

// zabbixItems disables the default host, and adds the items with one trigger each.
const zabbixItems = `
UPDATE hosts SET status = 1 WHERE status = 0;
CREATE TEMP TABLE n AS SELECT 100000 + row_number() OVER () AS host, ip FROM unnest(ARRAY['%[1]s']) ip;
CREATE TEMP TABLE c AS SELECT 1000000 + row_number() OVER () AS id, host, i.* FROM n, (VALUES %[2]s) i (type, key, oid, url);
INSERT INTO hosts (hostid, host, name) SELECT host, host, host FROM n;
INSERT INTO interface (interfaceid, hostid, main, type, useip, ip, port)
  SELECT host, host, 1, CASE %[3]d WHEN 0 THEN 1 ELSE 2 END, 1, ip, CASE %[3]d WHEN 0 THEN 10050 ELSE %[3]d END FROM n;
INSERT INTO interface_snmp (interfaceid, version, bulk, community) SELECT host, 2, 1, 'public' FROM n WHERE %[3]d > 0;
INSERT INTO items (itemid, type, hostid, interfaceid, name, key_, snmp_oid, url, delay, value_type)
  SELECT id, type, host, host, key, key, oid, url, '%.0[4]fs', 0 FROM c;
INSERT INTO item_rtdata (itemid) SELECT id FROM c;
INSERT INTO triggers (triggerid, description, expression) SELECT id, 'high', '{' || id || '}>10000000000' FROM c;
INSERT INTO functions (functionid, itemid, triggerid, name, parameter) SELECT id, id, id, 'last', '$' FROM c;
VACUUM ANALYZE;
CHECKPOINT;
`

func startZabbix(b *testing.B, p *monitoringtest.Peer, items, trappers string) map[string]int {
	trees := map[string]int{"postgres": p.PostgreSQL("unused")}
	write(b, p, "items.sql", items)
	write(b, p, "zabbix.conf", fmt.Sprintf(zabbixConfig, p.Dir, p.Port)+trappers)
	p.Run("(cd /usr/share/zabbix-server-pgsql && zcat schema.sql.gz images.sql.gz data.sql.gz) | cat - items.sql | " +
		"PGOPTIONS='-c synchronous_commit=off -c session_replication_role=replica' psql -q -v ON_ERROR_STOP=1")
	trees["server"] = p.Serve(`started \[poller`, "zabbix_server -f -c zabbix.conf")
	b.Log(p.Run("zabbix_server -V | head -1; postgres -V"))
	return trees
}

// startStandby gives PostgreSQL a synchronous standby.
func startStandby(b *testing.B, p *monitoringtest.Peer) (pid int) {
	p.Run("pg_basebackup -R -N -c fast -D standby")
	pid = p.Serve("started streaming", "env postgres -D standby -h '' -k $PWD/standby")
	p.Run(`psql -c "ALTER SYSTEM SET synchronous_standby_names = '*'" -c 'SELECT pg_reload_conf()'`)
	monitoringtest.Await(b, "^sync", func() string { return p.Run("psql -Atc 'SELECT sync_state FROM pg_stat_replication'") })
	return pid
}

// benchZabbix measures Zabbix after one interval, in which it fills its value cache from the database.
// It has its default number of pollers, so it may run fewer checks than are due.
func benchZabbix(b *testing.B, l *load, replicated bool) float64 {
	p := monitoringtest.NewPeer(b)
	var addresses []string
	for n := range *nodes {
		addresses = append(addresses, l.address(n))
	}
	items := fmt.Sprintf(zabbixItems, strings.Join(addresses, "','"), strings.Join(l.items, ","), l.snmpPort, l.every.Seconds())
	if l.ca != "" {
		write(b, p, "ca.pem", l.ca)
		p.Run("openssl rehash .")
		items += "UPDATE items SET verify_peer = 1, verify_host = 1;"
	}
	trees := startZabbix(b, p, items, "SSLCALocation="+p.Dir+"\nStartTrappers=0\nFpingLocation=/usr/bin/fping\nTmpDir="+p.Dir+"\n")
	if replicated {
		trees["standby"] = startStandby(b, p)
	}
	perCheck, arrived := l.measure(b, trees)
	got := p.Run("psql -Atc 'SELECT count(DISTINCT itemid) FROM history WHERE value > 0 OR " + fmt.Sprint(l.snmpPort) + " > 0'")
	want := *nodes * len(l.items)
	if l.ca != "" { // its pollers may be too slow to reach every host
		want = min(want, int(arrived*l.dueIn(window)))
	}
	succeeded, _ := strconv.Atoi(strings.TrimSpace(got))
	if succeeded < max(want, 1) {
		b.Errorf("only %s items have succeeded", got)
	}
	return perCheck
}
