package checks

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/netip"
	"syscall"
	"testing"
	"time"

	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/monitoringtest"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/run/signin"
)

// shippedCheck returns a function that runs a shipped monitor as the host's agent does, and returns its verdicts.
func shippedCheck(t *testing.T, template, name string, port uint16, user, password string) func(context.Context) string {
	t.Helper()
	list, err := templates.Lookup(templates.All(nil), template).Render("n", nil)
	if err != nil {
		t.Fatal(err)
	}
	for _, m := range list {
		if m.Name != name {
			continue
		}
		m.SQL.Port = port
		credential := monitoring.Credential{SQL: &monitoring.SQLCredential{User: user, Password: "p@ss/ w"}}
		if password != "" {
			credential.SQL.Password = "wrong"
		}
		if err := credential.SignIn(&m.Check, monitoringtest.Keys{}); err != nil {
			t.Fatal(err)
		}
		check := OwnSQL(m.SQL, localNode())
		return func(ctx context.Context) (text string) {
			r := check.Run(ctx, 5*time.Second).WithoutNetworkAdvice()
			for _, v := range monitoring.NewPolicy(&m).Judge(r) {
				text += fmt.Sprintln(v.Key, v.Priority, v.Measurements(), v.Message)
			}
			if len(r) == 1 {
				text += fmt.Sprintf("paused=%t detail=%s", r[0].Paused, r[0].Detail)
			}
			return text
		}
	}
	t.Fatalf("%s has no monitor %s", template, name)
	return nil
}

func TestPostgreSQL_Faults(t *testing.T) {
	p := monitoringtest.NewPeer(t)
	t.Parallel()
	p.Run("echo unused >password && initdb -N -U postgres --pwfile password --auth-local trust --auth-host scram-sha-256 data")
	p.Run(`sed -i '1i host all byident 127.0.0.1/32 ident\nhost all clear 127.0.0.1/32 password' data/pg_hba.conf`)
	pid := p.Serve("ready to accept", "postgres -D data -h 127.0.0.1 -k $PWD -c archive_mode=on")
	p.Run(`psql -c "CREATE USER mon PASSWORD 'p@ss/ w' IN ROLE pg_monitor"`)
	ctx := new(signin.Gate).With(t.Context(), signin.Routine)
	await := func(monitor, user, wrong, want string) {
		t.Helper()
		check := shippedCheck(t, "postgresql", "postgresql-"+monitor, p.Port, user, wrong)
		monitoringtest.Await(t, want, func() string { return check(ctx) })
	}

	await("archiving", "mon", "", `^ ok failures=0`)
	p.Run(`psql -c "SELECT pg_create_physical_replication_slot('gone', true)" -c 'CREATE TABLE t ()' -c 'SELECT pg_switch_wal()'`)
	p.Run("touch -d '1 hour ago' data/pg_wal/archive_status/*.ready")
	await("archiving", "mon", "", `^ warning .*archiving is stalled`)
	archiveWith := func(command string) {
		p.Run(`psql -c "ALTER SYSTEM SET archive_command = '` + command + `'" -c 'SELECT pg_reload_conf()'`)
	}
	archiveWith("false")
	await("archiving", "mon", "", `^ warning .*archiving is failing`)
	archiveWith("true")
	await("archiving", "mon", "", `^ ok`)
	await("slots", "mon", "", `^gone ok retained_bytes=\d{6}`)
	p.Run(`psql -c "ALTER SYSTEM SET max_slot_wal_keep_size = 0" -c 'SELECT pg_reload_conf()' -c 'CREATE TABLE u ()' -c 'SELECT pg_switch_wal()' -c CHECKPOINT`)
	p.Run(`psql -c 'CREATE TABLE v ()' -c 'SELECT pg_switch_wal()' -c CHECKPOINT`)
	await("slots", "mon", "", `^gone warning .*slot is lost`)
	p.Run(`psql -c "SELECT pg_drop_replication_slot('gone')" -c "ALTER SYSTEM RESET max_slot_wal_keep_size" -c 'SELECT pg_reload_conf()'`)
	p.Run(`mkdir wal && pg_receivewal --create-slot -S slow`)
	consumer := p.Serve("starting log streaming", "pg_receivewal -v -S slow -D wal --synchronous")
	await("slots", "mon", "", `^slow ok retained_bytes=`)
	p.Run(fmt.Sprint("kill -STOP ", consumer)) // it stays connected, and confirms nothing
	defer p.Run(fmt.Sprint("kill -CONT ", consumer))
	p.Run(`psql -c 'CREATE TABLE w AS SELECT generate_series(1, 50000)'`)
	await("slots", "mon", "", `^slow ok retained_bytes=\d{7}`)
	p.Serve("BEGIN", `sh -c "(echo 'BEGIN;'; sleep 600) | PGAPPNAME=pg_dump psql"`)
	await("transactions", "mon", "", `^ ok oldest_seconds=0 dump_seconds=[1-9]`)

	await("connections", "byident", "", `^ warning .*Ident authentication failed.*pg_hba.conf.*: host postgres byident samehost md5`)
	await("connections", "clear", "wrong", `^ warning .*rejects the account clear`)
	await("connections", "mon", "wrong", `(?s)^ warning .*rejects the account mon: password authentication failed.*is not tried again`)
	if err := syscall.Kill(pid, syscall.SIGSTOP); err != nil {
		t.Fatal(err)
	}
	defer func() { _ = syscall.Kill(pid, syscall.SIGCONT) }()
	await("connections", "clear", "wrong", `^ critical +postgres at 127.0.0.1 did not answer within [\d.]+s\n`)
}

func TestMariaDB_Replica(t *testing.T) {
	primary, replica := monitoringtest.NewPeer(t), monitoringtest.NewPeer(t)
	t.Parallel()
	const options, client = " --no-defaults --datadir=$PWD/data --innodb-log-file-size=4M --skip-name-resolve", "mariadb --no-defaults -S socket -u root "
	for _, p := range []*monitoringtest.Peer{primary, replica} {
		p.Run("mariadb-install-db" + options + " --auth-root-authentication-method=normal --skip-test-db")
		p.Serve("ready for connections", "mariadbd"+options+" --socket=$PWD/socket --pid-file=$PWD/pid --bind-address=127.0.0.1 --port=$PORT --skip-ssl --log-bin=log --server-id=$PORT")
	}
	replica.Run(client + pasteGrant("mysql", "127.0.0.1") + "\n" + client + pasteGrant("mysql-replication", "127.0.0.1"))
	primary.Run(client + `-e "CREATE DATABASE d; CREATE TABLE d.t (name varchar(20) PRIMARY KEY); CREATE TABLE d.big SELECT seq, repeat('x', 2000) FROM d.seq_1_to_3000"`)
	replica.Run(fmt.Sprintf(`%s-e "CHANGE MASTER TO master_host='127.0.0.1', master_port=%d, master_user='root'; START REPLICA"`, client, primary.Port))
	ctx := new(signin.Gate).With(t.Context(), signin.Routine)
	await := func(monitor, wrong, want string) {
		t.Helper()
		for _, flavour := range []string{"mariadb", "mysql"} { // the offer is MySQL's if the program is mysqld
			template := flavour
			if monitor == "replication" {
				template += "-replication"
			}
			check := shippedCheck(t, template, flavour+"-"+monitor, replica.Port, "mon", wrong)
			monitoringtest.Await(t, want, func() string {
				time.Sleep(200 * time.Millisecond) // InnoDB refreshes its list of transactions only after a pause
				return check(ctx)
			})
		}
	}
	await("connections", "", `^ ok connections=\d`)
	await("replication", "", `^127.0.0.1 ok lag_seconds=0`)
	monitoringtest.Await(t, "3000", func() string { return replica.Run(client + "-e 'SELECT count(*) FROM d.big' || true") })

	replica.Serve("began", `sh -c "echo began; mariadb-dump --no-defaults -S socket -u root --dump-slave --single-transaction d | until [ -e end ]; do sleep 0.1; done"`)
	await("replication", "", `(?s)SQL_Running is No.*paused=true`)
	await("transactions", "", `^ ok oldest_seconds=0 dump_seconds=[1-9]`)
	replica.Run("touch end; " + client + `-e "INSERT INTO d.t VALUES ('secret'); START REPLICA"`)
	primary.Run(client + `-e "INSERT INTO d.t VALUES ('secret')"`)
	await("replication", "", `SQL_Running is No; the server reports error 1062: Duplicate entry …\npaused=false`)

	// A write that waits for a backup's lock has no transaction yet.
	replica.Serve("locked", `sh -c "(echo 'FLUSH TABLES WITH READ LOCK; SELECT 0x6c6f636b6564;'; until [ -e unlock ]; do sleep 0.1; done) | `+client+`--unbuffered"`)
	replica.Serve("began", `sh -c "echo began; `+client+`-e 'INSERT INTO d.t VALUES (1)'; sleep 1d"`)
	await("transactions", "", `^ ok oldest_seconds=0 dump_seconds=0 wait_seconds=[1-9]\d* session \d+ is waiting for backup lock`)
	replica.Run("touch unlock")

	await("connections", "wrong", `(?s)^ warning .*rejects the account mon: Access denied.*is not tried again`)
	replica.Run(client + "-e SHUTDOWN")
	await("connections", "wrong", `^ critical .*refuses connections`)
}

func TestReplicaErrorHasNoValues(t *testing.T) {
	for text, want := range map[string]string{
		"Error 'Duplicate entry 'O'Brien' for key 'PRIMARY'' on query. Query: 'INSERT'":                                            "Duplicate entry …",
		"Could not execute Write_rows event on table d.t; Duplicate entry 'cut off":                                                "Could not execute Write_rows event on table d.t; Duplicate entry …",
		"error connecting to master 'r@h:1' - retry-time: 60  maximum-retries: 1  message: Can't connect to server on '127.0.0.1'": "Can't connect to server on …",
		"Relay log read failure": "Relay log read failure",
	} {
		if got := withoutValues(text); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestRedis5RejectsAPassword(t *testing.T) {
	l, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	go func() {
		if conn, err := l.Accept(); err == nil {
			_, _ = io.WriteString(conn, "-ERR invalid password\r\n-NOAUTH Authentication required.\r\n")
			_, _ = io.Copy(io.Discard, conn)
			_ = conn.Close()
		}
	}()
	port := netip.MustParseAddrPort(l.Addr().String()).Port()
	expect(t, `^warning .*rejects the account default`, "rejected: warning, redis: {port: %d, password: wrong}", port)
}
