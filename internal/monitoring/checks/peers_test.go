package checks

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/device"
	"github.com/futago/futago/internal/monitoring/monitoringtest"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/test/tier"
)

func TestPing(t *testing.T) {
	tier.Lab(t)
	expect(t, `^ok loss_percent=0 latency_ms=\d`, "ping: {}")
}

func TestDnsmasq(t *testing.T) {
	p := monitoringtest.NewPeer(t)
	t.Parallel()
	long := strings.Repeat(","+strings.Repeat("x", 200), 4) // too long for UDP
	p.Serve("started", "dnsmasq -d -C /dev/null -R -h -z -a 127.0.0.1 -p $PORT --local=/test/ --host-record=shop.test,192.0.2.7 "+
		"--mx-host=shop.test,mail.test,10 --txt-record=long.test"+long)
	for fields, want := range map[string]string{
		"name: shop.test": `^ok .*answers=1 192.0.2.7$`, "name: shop.test, type: MX": `^ok .* 10 mail.test.$`, "name: long.test, type: TXT": `^ok .* x{800}$`,
		"name: shop.test, expect: ^10": `^critical .*no answer`, "name: none.test": `^critical .*NXDOMAIN`, "name: a..b": `^unknown .*not a valid`,
	} {
		expect(t, want, "dns: {port: %d, %s}", p.Port, fields)
	}
}

func TestSnmpd(t *testing.T) {
	p := monitoringtest.NewPeer(t)
	t.Parallel()
	// snmpd needs a minute to measure the processors, so their load is overridden.
	config := "rocommunity secret 127.0.0.1\nsysLocation rack 7\ncreateUser mon SHA-256 authpass1 AES privpass1\nrouser mon priv\n" +
		fmt.Sprintf("override .%s.1 integer 20\noverride .%[1]s.2 integer 50\n", "1.3.6.1.2.1.25.3.3.1.2")
	if err := os.WriteFile(filepath.Join(p.Dir, "config"), []byte(config), 0o644); err != nil {
		t.Fatal(err)
	}
	p.Serve("NET-SNMP version", "env MIBS= SNMP_PERSISTENT_DIR=$PWD snmpd -f -r -Le -C -c config -I -smux,hr_proc udp:127.0.0.1:$PORT")
	// An uptime shorter than the time between two samples means a restart, which gives no rate.
	monitoringtest.Await(t, `^\d{3}`, func() string {
		return p.Run("MIBS= snmpget -v2c -c secret -Ovqt 127.0.0.1:$PORT " + sysUpTime + " 2>/dev/null")
	})
	n := localNode()
	for _, version := range []string{"1", "2c", "3"} {
		n.SNMP = &futago.SNMPAccess{
			Port: p.Port, Version: version, Community: "secret",
			User: &futago.SNMPUser{Name: "mon", Auth: "SHA-256", AuthPass: "authpass1", Priv: "AES", PrivPass: "privpass1"},
		}
		for fields, want := range map[string]string{
			"get: .1.3.6.1.2.1.1.6.0, expect: rack":           `^ok +rack 7$`,
			"get: 1.3.6.1.2.1.1.6.0, expect: roof":            `^critical`,
			"get: 1.3.6.1.2.1.1.99.0":                         `^unknown .*no value`,
			"walk: " + ifAdminStatus + ", labels: " + ifDescr: `(?m)^lo ok value=1$`,
			"table: cpu":                         `^ok used_percent=35$`,
			"table: memory":                      `^Memory ok used_percent=\d`,
			"table: system":                      `uptime_seconds=\d`,
			"table: storage":                     `Physical memory ok used_percent=\S+ free_bytes=\d`,
			"table: interfaces":                  `(?m)^lo ok up=1 in_bps=\S+ out_bps=`,
			"table: processes, process: ^absent": `^critical count=0`,
			fmt.Sprintf("table: processes, process: '^snmpd .*:%d'", p.Port): `^ok count=1$`,
		} {
			expectOn(t, n, want, "snmp: {%s}", fields)
		}
		page, err := Walk(t.Context(), device.WalkRequest{OID: "1.3.6.1.2.1.1", After: "1.3.6.1.2.1.1.4.0", Limit: 2}, n, monitoringtest.Keys{}, time.Minute)
		if err != nil || len(page.Variables) != 2 || page.Variables[1].Value != "rack 7" || page.Next != "1.3.6.1.2.1.1.6.0" {
			t.Errorf("version %s: %v, %v", version, page, err)
		}
	}
	n.SNMP.User.AuthPass = "wrongpass"
	expectOn(t, n, `^critical .*rejects the SNMPv3 user mon: .* auth_pass`, "timeout: 1s, snmp: {table: cpu}")
}

const schema = "CREATE TABLE t (name varchar(20), depth int); INSERT INTO t VALUES ('a', 3), ('b', 30), ('c', NULL);"

func checkDatabase(t *testing.T, server, placeholder, sleep string) {
	for fields, want := range map[string]string{
		`query: "SELECT * FROM t", key: name`:                       `^a ok depth=3\nb warning depth=30 .*\nc unknown `,
		`query: "SELECT * FROM t WHERE depth > 99", key: name`:      `^unknown .*no items`,
		`query: "SELECT * FROM t"`:                                  `^unknown .*3 rows`,
		`query: "SELECT 1.5 AS depth, 'standby', 1 = 1 AS healthy"`: `^ok depth=1.5 healthy=1`,
		`query: "SELECT 'standby'", expect: primary`:                `^critical .*does not match`,
		`query: "DELETE FROM t"`:                                    `^critical .*(?i:read.only)`,
		`query: "SELECT repeat('x', 12000000)"`:                     `^critical .*query failed`,
		`tls: true`:                                                 `^critical .*TLS`,

		`query: "SELECT length(` + placeholder + `) AS depth", args: ["{{node.text}}"]`: fmt.Sprint("^warning depth=", len(awkward)),
	} {
		expect(t, want, `sql: {%s, password: "p@ss/ w", %s}, thresholds: {depth: {warning: 10}}`, server, fields)
	}
	expect(t, `^critical .*cannot connect`, `sql: {%s, password: wrong}`, server)
	expect(t, `^critical .* at 127.0.0.1 did not answer within \d`, `timeout: 300ms, sql: {%s, password: "p@ss/ w", query: "SELECT %s(600)"}`, server, sleep)
}

// checkTemplate runs each monitor of a shipped template.
func checkTemplate(t *testing.T, name, user string, port uint16, want ...string) {
	t.Helper()
	template, err := templates.Find(templates.All(nil), name)
	if err != nil {
		t.Fatal(err)
	}
	list, err := template.Render("n", nil)
	if err != nil || len(list) != len(want) {
		t.Fatal(len(list), err)
	}
	for i, m := range list {
		m.SQL.Port = port
		credential := monitoring.Credential{SQL: &monitoring.SQLCredential{User: user, Password: "p@ss/ w"}}
		if err := credential.SignIn(&m.Check, monitoringtest.Keys{}); err != nil {
			t.Fatal(err)
		}
		monitoringtest.Expect(t, &m, New(&m.Check, localNode(), monitoringtest.Keys{}).RunOnce(t.Context(), m.TimeLimit()), want[i])
	}
}

func TestPostgreSQL(t *testing.T) {
	p := monitoringtest.NewPeer(t)
	t.Parallel()
	p.PostgreSQL("p@ss/ w")
	p.Run(`psql -c "` + schema + `"`)
	checkDatabase(t, fmt.Sprint("driver: postgres, user: postgres, port: ", p.Port), "$1", "pg_sleep")
	p.Run(`psql -c "CREATE USER mon PASSWORD 'p@ss/ w' IN ROLE pg_monitor; CREATE USER plain PASSWORD 'p@ss/ w'"`)
	checkTemplate(t, "postgresql", "mon", p.Port, `^ok connections=1 used_percent=1$`, `^ok oldest_seconds=0 dump_seconds=0 wait_seconds=0$`, `^ok lag_seconds=0 standby=0$`,
		`(?m)^postgres ok wraparound_percent=0 size_bytes=\d{7}`, `^ok failures=0$`, `^ok .*no items`, `^ok .*no items`)
	checkTemplate(t, "postgresql", "plain", p.Port, `^ok`, `^unknown`, `^ok`, `ok`, `^ok`, `^ok`, `^ok`)
}

func TestPostgreSQL_PrefersTLS(t *testing.T) {
	p := monitoringtest.NewPeer(t)
	t.Parallel()
	p.Run("echo secret >password && initdb -N -U postgres --pwfile password --auth-local trust --auth-host password data")
	p.Run("openssl req -x509 -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256 -subj /CN=other -keyout data/server.key -out data/server.crt")
	p.Run(`sed -i '1i hostssl all clear 127.0.0.1/32 reject' data/pg_hba.conf`)
	p.Serve("ready to accept", "postgres -D data -h 127.0.0.1 -k $PWD -c ssl=on -c logging_collector=off")
	p.Run(`psql -c "CREATE USER clear PASSWORD 'secret'"`)
	const check = `sql: {driver: postgres, database: postgres, user: %s, password: %s, port: %d, query: "SELECT ssl::int AS tls FROM pg_stat_ssl WHERE pid = pg_backend_pid()"}`
	expect(t, `^ok.* tls=1`, check, "postgres", "secret", p.Port)
	expect(t, `^ok.* tls=0`, check, "clear", "secret", p.Port)
	expect(t, `password authentication failed`, check, "postgres", "wrong", p.Port)
}

func TestMariaDB(t *testing.T) {
	p := monitoringtest.NewPeer(t)
	t.Parallel()
	const options = " --no-defaults --datadir=$PWD/data --innodb-log-file-size=4M --skip-name-resolve"
	p.Run("mariadb-install-db" + options + " --auth-root-authentication-method=normal")
	p.Serve("ready for connections", "mariadbd"+options+" --socket=$PWD/socket --pid-file=$PWD/pid --bind-address=127.0.0.1 --port=$PORT --skip-ssl")
	p.Run(`mariadb --no-defaults -S socket -u root test -e "GRANT ALL ON test.* TO mon@'127.0.0.1' IDENTIFIED BY 'p@ss/ w'; ` + schema + `"`)
	checkDatabase(t, fmt.Sprint("driver: mysql, user: mon, database: test, port: ", p.Port), "?", "sleep")
	checkTemplate(t, "mariadb", "mon", p.Port, `^ok`, `^warning .*PROCESS`, `(?m)^test ok size_bytes=\d`)
	p.Run(`mariadb --no-defaults -S socket -u root -e "GRANT PROCESS ON *.* TO mon@'127.0.0.1'"`)
	checkTemplate(t, "mariadb", "mon", p.Port, `^ok connections=\d used_percent=\d`, `^ok oldest_seconds=0 dump_seconds=0 wait_seconds=0$`, `^test ok size_bytes=\d+$`)
	expect(t, `^critical .* at 127.0.0.1 did not answer within \d`, `timeout: 500ms, sql: {driver: mysql, user: mon, database: test, port: %d, password: "p@ss/ w",
		query: "select count(*) from seq_1_to_9000 where sleep(0.05) + seq < 0"}`, p.Port)
	monitoringtest.Await(t, `^0\n$`, func() string {
		return p.Run(`mariadb --no-defaults -S socket -u root -Ne "SELECT count(*) FROM information_schema.processlist WHERE user = 'mon'"`)
	})
}
