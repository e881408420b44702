package checks

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/checks/mysqlgreeting"
	"github.com/futago/futago/internal/monitoring/monitoringtest"
	"github.com/futago/futago/internal/monitoring/templates"
)

// fromConda makes the programs that Debian lacks available in a peer's directory, as bin/NAME.
func fromConda(t *testing.T, p *monitoringtest.Peer) {
	dir, err := filepath.Abs("../../../build/mysql/bin")
	if err == nil {
		_, err = os.Stat(dir)
	}
	if err != nil {
		t.Skipf("%v; integration/deps.sh installs MySQL and Valkey", err)
	}
	p.Run("ln -s " + dir + " bin")
}

// pasteGrant returns a template's statements as the form shows them.
func pasteGrant(name, host string) string {
	fill := strings.NewReplacer("{{user}}", "'mon'", "{{password}}", "'p@ss/ w'", "{{host}}", "'"+host+"'")
	return "<<'END'\n" + fill.Replace(templates.Lookup(templates.All(nil), name).Grant) + "END"
}

func TestValkey(t *testing.T) {
	p := monitoringtest.NewPeer(t)
	t.Parallel()
	fromConda(t, p)
	p.Serve("Ready to accept", "env bin/valkey-server --bind 127.0.0.1 --port $PORT --unixsocket $PWD/socket --dir $PWD")
	cli := func(command string) {
		p.Run("bin/valkey-cli -s socket --no-auth-warning -a secret " + command + " 2>&1")
	}
	check := func(want, fields string) {
		t.Helper()
		expect(t, want, "redis: {port: %d, %s}, thresholds: {used_percent: {warning: 80}}", p.Port, fields)
	}
	check(`^ok latency_ms=\S+ memory_bytes=\d+ clients=1\nsave ok`, "")
	check(`^ok `, "password: unneeded")
	cli("config set requirepass secret")
	check(`^unknown .*needs a password`, "")
	check(`^unknown .*rejects the account default`, "password: wrong")
	expect(t, `^ok `, "via: _agent, redis: {socket: %s/socket, password: secret}", p.Dir)
	cli("config set maxmemory 600kb")
	check(`^warning .*memory limit`, "password: secret")
	cli("config set maxmemory-policy allkeys-lru")
	check(`^ok `, "password: secret")
	cli("config set maxmemory 4mb maxmemory-policy allkeys-lru")
	const fill = "bin/valkey-benchmark -s socket -a secret -t set -n 600 -r 100000 -d 20000 -c 1 >/dev/null 2>&1 || true"
	p.Run(fill)
	check(`(?m)^writes ok`, "password: secret")
	cli("config set maxmemory-policy volatile-lru")
	p.Run(fill)
	check(`(?m)^writes critical .*refuses writes.* volatile-lru`, "password: secret")
	cli("replicaof 127.0.0.1 1")
	check(`(?m)^master critical .*lost its master 127.0.0.1:1$`, "password: secret")
	p.Run("mkdir dump.rdb")
	cli("bgsave")
	monitoringtest.Await(t, "bgsave_status:err", func() string { return p.Run("bin/valkey-cli -s socket -a secret info 2>&1") })
	check(`(?m)^save critical .*has failed$`, "password: secret")
}

// serveMySQL starts an empty server, and returns the command of its client.
func serveMySQL(t *testing.T, p *monitoringtest.Peer) (client string) {
	t.Helper()
	fromConda(t, p)
	const server = "env bin/mysqld --no-defaults --datadir=$PWD/data --innodb-redo-log-capacity=8M --innodb-flush-method=nosync"
	p.Run(server + " --initialize-insecure")
	p.Serve("ready for connections", server+" --socket=$PWD/socket --pid-file=$PWD/pid --bind-address=127.0.0.1 --port=$PORT --mysqlx=off")
	return "bin/mysql --no-defaults -S socket -u root "
}

func TestMySQL(t *testing.T) {
	p := monitoringtest.NewPeer(t)
	t.Parallel()
	client := serveMySQL(t, p)
	p.Run(client + pasteGrant("mysql", "localhost"))
	expect(t, `^ok value=1`, `via: _agent, sql: {driver: mysql, socket: %s/socket, user: mon, password: "p@ss/ w"}`, p.Dir)
	checkTemplate(t, "mysql", "mon", p.Port, `^ok connections=\d used_percent=`, `^ok oldest_seconds=0 dump_seconds=0 wait_seconds=0$`, `(?m)^mysql ok size_bytes=\d+$`)
	checkTemplate(t, "mysql-replication", "mon", p.Port, `^critical .*REPLICATION CLIENT`)
	p.Run(client + pasteGrant("mysql-replication", "localhost"))
	checkTemplate(t, "mysql-replication", "mon", p.Port, `^ok .*no items`)
	p.Run(client + `-e "CHANGE REPLICATION SOURCE TO source_host='127.0.0.1', source_port=1"`)
	checkTemplate(t, "mysql-replication", "mon", p.Port, `^127.0.0.1 critical +Replica_IO_Running is No; Replica_SQL_Running is No$`)
	expect(t, `^ok latency_ms`, "tcp: {port: %d, mysql: true}", p.Port)
}

// TestMariaDB_PortCheck connects from 127.0.0.2, because the server never blocks 127.0.0.1.
func TestMariaDB_PortCheck(t *testing.T) {
	p := monitoringtest.NewPeer(t)
	t.Parallel()
	const options, client = " --no-defaults --datadir=$PWD/data --innodb-log-file-size=4M", "mariadb --no-defaults -S socket -u root "
	p.Run("mariadb-install-db" + options + " --auth-root-authentication-method=normal --skip-test-db")
	p.Serve("ready for connections", "mariadbd"+options+" --socket=$PWD/socket --pid-file=$PWD/pid --bind-address=127.0.0.1 --port=$PORT --skip-ssl --max-connect-errors=3")
	dialer := net.Dialer{LocalAddr: &net.TCPAddr{IP: net.IPv4(127, 0, 0, 2)}}
	connect := func(talk func(io.ReadWriter) ([]byte, error)) string {
		conn, err := dialer.DialContext(t.Context(), "tcp", fmt.Sprint("127.0.0.1:", p.Port))
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close()
		_, err = talk(conn)
		return fmt.Sprint(err)
	}
	monitoringtest.Await(t, "not allowed to connect", func() string { return connect(mysqlgreeting.Leave) })
	p.Run(client + pasteGrant("mariadb", "%") + "\n" + client + "-e 'FLUSH HOSTS'")
	for i := range 20 {
		if got := connect(mysqlgreeting.Leave); got != "<nil>" {
			t.Fatalf("check %d: %s", i, got)
		}
	}
	monitoringtest.Await(t, "is blocked", func() string {
		connect(func(c io.ReadWriter) ([]byte, error) { return bufio.NewReader(c).Peek(1) }) // as any other port check
		return connect(mysqlgreeting.Leave)
	})
	expect(t, `^ok latency_ms`, "tcp: {port: %d, mysql: true, banner: MariaDB}", p.Port)
}

func TestMySQLPort_RefusingGreeting(t *testing.T) {
	for greeting, want := range map[string]string{
		"\x12\x00\x00\x00\xff\x69\x04Host is blocked": `^critical .* refuses the client: Host is blocked$`,
		"SSH-2.0-OpenSSH\r\n":                         `^critical .*does not greet as MariaDB`,
	} {
		l, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		go func() {
			if conn, err := l.Accept(); err == nil {
				_, _ = io.WriteString(conn, greeting)
				_ = conn.Close()
			}
		}()
		expect(t, want, "tcp: {port: %d, mysql: true}", netip.MustParseAddrPort(l.Addr().String()).Port())
		_ = l.Close()
	}
}

func FuzzServiceReplies(f *testing.F) {
	f.Add([]byte("$20\r\nused_memory:1\r\na:b\r\n\r\n"))
	f.Add([]byte("\x02\x00\x00\x00\x0a1\x01\x00\x00\x02\xfe"))
	f.Fuzz(func(t *testing.T, reply []byte) {
		_, _ = mysqlgreeting.Leave(bufio.NewReadWriter(bufio.NewReader(bytes.NewReader(reply)), bufio.NewWriter(io.Discard)))
		info, _ := readRedisReply(bufio.NewReader(bytes.NewReader(reply)))
		if r := parseRedisInfo(info).result("redis", monitoring.Item{}, nil); len(r) == 0 {
			t.Errorf("%q has no result", reply)
		}
	})
}
