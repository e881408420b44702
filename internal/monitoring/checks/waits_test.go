package checks

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/monitoring/monitoringtest"
	"github.com/futago/futago/internal/run/signin"
)

// openSession returns when a client has run some statements. It then runs more, and stays connected.
func openSession(p *monitoringtest.Peer, client, first, second string) {
	p.Serve("started", fmt.Sprintf(`sh -c "echo started; (echo '%s SELECT 4711;'; echo '%s'; sleep 600) | %s >session.txt"`, first, second, client))
	p.Run(`timeout 60 sh -c 'until grep -qs 4711 session.txt; do sleep 0.1; done' && rm session.txt`)
}

func TestPostgreSQL_Waits(t *testing.T) {
	p := monitoringtest.NewPeer(t)
	t.Parallel()
	p.PostgreSQL("p@ss/ w")
	p.Run(`psql -c "CREATE USER mon PASSWORD 'p@ss/ w' IN ROLE pg_monitor; CREATE TABLE orders (n int); CREATE TABLE other (n int)"`)
	ctx := new(signin.Gate).With(t.Context(), signin.Routine)
	await := func(monitor, want string) {
		t.Helper()
		check := shippedCheck(t, "postgresql", "postgresql-"+monitor, p.Port, "mon", "")
		monitoringtest.Await(t, want, func() string { return check(ctx) })
	}
	session := func(first, second string) { openSession(p, "psql", first, second) }

	session("BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT count(*), pg_advisory_lock(1) FROM orders;", "")
	session("", "SELECT pg_advisory_lock(1);")
	session("", "CREATE INDEX CONCURRENTLY ON other (n);")
	session("", "SELECT pg_sleep(0.5); VACUUM other;")
	await("transactions", `^ ok oldest_seconds=[3-9] dump_seconds=0 wait_seconds=0 \n`)
	session("SET lock_timeout = 2000;", strings.Repeat("ALTER TABLE orders ADD m int;", 60))
	await("transactions", `wait_seconds=([3-9]|\d\d) session \d+ waits for session \d+ of postgres \(psql, idle in transaction\)`)
	p.Run(`psql -c "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE application_name = 'psql' AND pid <> pg_backend_pid()"`)

	p.Run(`psql -c "CREATE DATABASE shop CONNECTION LIMIT 2" -c "CREATE DATABASE closed CONNECTION LIMIT 0"`)
	openSession(p, "psql -d shop", "", "")
	await("limits", `^shop ok used_percent=50 \n`)
	openSession(p, "psql -d shop", "", "")
	await("limits", `^shop warning used_percent=100`)

	p.Run(`psql -c "ALTER USER mon CONNECTION LIMIT 0"`)
	await("connections", `^ warning .*refuses the account mon: too many connections for role`)
	p.Run(`psql -c "ALTER USER mon CONNECTION LIMIT -1" -c "ALTER SYSTEM SET synchronous_standby_names = 'gone'" -c 'SELECT pg_reload_conf()'`)
	monitoringtest.Await(t, "gone", func() string { return p.Run(`psql -c 'SHOW synchronous_standby_names'`) })
	await("replication", `without its synchronous standby`)
	session("", "SELECT pg_sleep(1); INSERT INTO other VALUES (1);")
	await("transactions", `wait_seconds=[1-9] commits wait for the synchronous standby gone`)
}

func TestMariaDB_Waits(t *testing.T) {
	p := monitoringtest.NewPeer(t)
	t.Parallel()
	const options, client = " --no-defaults --datadir=$PWD/data --innodb-log-file-size=4M --skip-name-resolve", "mariadb --no-defaults -S socket -u root test "
	p.Run("mariadb-install-db" + options + " --auth-root-authentication-method=normal")
	p.Serve("ready for connections", "mariadbd"+options+" --socket=$PWD/socket --pid-file=$PWD/pid --bind-address=127.0.0.1 --port=$PORT --skip-ssl")
	p.Run(client + pasteGrant("mariadb", "127.0.0.1") + "\n" + client + `-e "` + schema + `"`)
	ctx := new(signin.Gate).With(t.Context(), signin.Routine)
	await := func(monitor, want string) {
		t.Helper()
		check := shippedCheck(t, "mariadb", "mariadb-"+monitor, p.Port, "mon", "")
		monitoringtest.Await(t, want, func() string {
			time.Sleep(200 * time.Millisecond) // InnoDB renews its tables only after a tenth of a second without a reader
			return check(ctx)
		})
	}
	session := func(first, second string) { openSession(p, client+"-n", first, second) }
	endSessions := func() {
		// The client that kills starts after the list, or it would be on it.
		p.Run("kills=$(" + client + `-Ne "SELECT concat('KILL ', id, ';') FROM information_schema.processlist WHERE user = 'root' AND id <> connection_id() ORDER BY id DESC") && ` + client + `-e "$kills"`)
	}

	session("BEGIN; UPDATE t SET depth = 1; SELECT get_lock(user(), 0);", "")
	session("", "SELECT get_lock(user(), 600);")
	await("transactions", `^ ok oldest_seconds=[3-9] dump_seconds=0 wait_seconds=0 \n`)
	const retry = "BEGIN NOT ATOMIC DECLARE CONTINUE HANDLER FOR 1205 DO 0; LOOP UPDATE t SET depth = 2; END LOOP; END//"
	session("SET innodb_lock_wait_timeout = 1;", "DELIMITER //\n"+retry)
	await("transactions", `wait_seconds=([3-9]|\d\d) session \d+ waits for a row lock of session \d+`)
	endSessions()
	session("FLUSH TABLES WITH READ LOCK;", "")
	session("", "INSERT INTO t VALUES (1, 1);")
	await("transactions", `wait_seconds=[1-9] session \d+ is waiting for backup lock`)
	endSessions()

	p.Run(client + `-e "ALTER USER mon@'127.0.0.1' PASSWORD EXPIRE"`)
	await("connections", `^ warning .*refuses the account mon: .*SET PASSWORD`)
	p.Run(client + `-e "ALTER USER mon@'127.0.0.1' WITH MAX_USER_CONNECTIONS -1"`)
	await("connections", `^ warning .*refuses the account mon: .*max_user_connections`)
}

func TestMySQL_Waits(t *testing.T) {
	p := monitoringtest.NewPeer(t)
	t.Parallel()
	client := serveMySQL(t, p)
	p.Run(client + pasteGrant("mysql", "localhost"))
	p.Run(client + `-e "CREATE DATABASE test; USE test; CREATE TABLE orders (n int PRIMARY KEY); CREATE TABLE other (n int PRIMARY KEY); INSERT INTO orders VALUES (1)"`)
	ctx := new(signin.Gate).With(t.Context(), signin.Routine)
	check := shippedCheck(t, "mysql", "mysql-transactions", p.Port, "mon", "")
	await := func(want string) {
		t.Helper()
		monitoringtest.Await(t, want, func() string {
			time.Sleep(200 * time.Millisecond) // InnoDB renews its tables only after a tenth of a second without a reader
			return check(ctx)
		})
	}
	session := func(first, second string) { openSession(p, client+"-n --force test", first, second) }

	session("BEGIN; INSERT INTO other VALUES (1); SELECT get_lock(user(), 0);", "")
	session("", "SELECT get_lock(user(), 600);")
	await(`^ ok oldest_seconds=[5-9] dump_seconds=0 wait_seconds=0 \n`)

	// The idle session above blocks nobody, so a new wait does not count from its last step.
	session("BEGIN; UPDATE orders SET n = 2;", "")
	session("SET innodb_lock_wait_timeout = 1;", strings.Repeat("UPDATE orders SET n = 3;\n", 60))
	await(`wait_seconds=[1-4] session \d+ waits for a row lock of session \d+ or \d+`)
	await(`wait_seconds=([5-9]|\d\d) session \d+ waits for a row lock of session`)
}
