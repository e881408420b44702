package checkbench

import (
	"fmt"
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

// zabbixItems disables the default host, and adds simple checks with one trigger each.
const zabbixItems = `
UPDATE hosts SET status = 1 WHERE status = 0;
CREATE TEMP TABLE n AS SELECT 100000 + i AS host FROM generate_series(1, %d) i;
CREATE TEMP TABLE c AS SELECT 1000000 + row_number() OVER () AS id, host, port FROM n, unnest(ARRAY%s) port;
INSERT INTO hosts (hostid, host, name) SELECT host, host, host FROM n;
INSERT INTO interface (interfaceid, hostid, main, type, useip, ip) SELECT host, host, 1, 1, 1, '127.0.0.1' FROM n;
INSERT INTO items (itemid, type, hostid, interfaceid, name, key_, delay, value_type)
  SELECT id, 3, host, host, port, 'net.tcp.service.perf[tcp,,' || port || ']', '1m', 0 FROM c;
INSERT INTO item_rtdata (itemid) SELECT id FROM c;
INSERT INTO triggers (triggerid, description, expression) SELECT id, 'slow', '{' || id || '}>2' FROM c;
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

// benchZabbix measures Zabbix's second minute: in the first it fills its value cache from the database.
func benchZabbix(b *testing.B, t *target) float64 {
	p := monitoringtest.NewPeer(b)
	trees := startZabbix(b, p, fmt.Sprintf(zabbixItems, nodes, strings.ReplaceAll(fmt.Sprint(t.ports), " ", ",")), "StartTrappers=0\n")
	perCheck := t.measure(b, trees)
	if got := p.Run("psql -Atc 'SELECT count(DISTINCT itemid) FROM history WHERE value > 0'"); got != fmt.Sprintln(nodes*ports) {
		b.Errorf("only %s items have succeeded", got)
	}
	return perCheck
}
