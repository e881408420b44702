package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/futago/futago/integration/generate"
	"github.com/futago/futago/internal/futago"
)

// The peer's load and how long it may take to store it.
const (
	peerMessages = 300_000
	peerPatience = 45 * time.Second
	peerHost     = "127.0.0.24"
	peerPort     = 15514
	pgPrimary    = "15432"
	pgStandby    = "15433"
)

// findPostgres looks for what the Debian packages postgresql-15 and
// rsyslog-pgsql bring.
func findPostgres() (bin string, err error) {
	dirs, err := filepath.Glob("/usr/lib/postgresql/*/bin/initdb")
	if err != nil || len(dirs) == 0 {
		return "", errors.New("PostgreSQL is not installed (apt-get install postgresql-15)")
	}
	mods, err := filepath.Glob("/usr/lib/*/rsyslog/ompgsql.so")
	if err != nil || len(mods) == 0 {
		return "", errors.New("rsyslog's ompgsql is not installed (apt-get install rsyslog-pgsql)")
	}
	if _, err := exec.LookPath("rsyslogd"); err != nil {
		return "", errors.New("rsyslog is not installed (apt-get install rsyslog)")
	}
	if _, err := user.Lookup("postgres"); err != nil || os.Geteuid() != 0 {
		return "", errors.New("PostgreSQL needs its own user, so the bench must run as root")
	}
	return filepath.Dir(dirs[len(dirs)-1]), nil
}

// postgres is a primary and a synchronous standby on loopback.
type postgres struct {
	bin, root string
	processes []*process
}

// as runs a program as the user postgres and returns what it printed.
func (p *postgres) as(ctx context.Context, name string, args ...string) (string, error) {
	cmd := p.command(ctx, name, args...)
	var out, errw bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &errw
	if err := cmd.Run(); err != nil {
		return "", fmt.Errorf("%s: %w: %s", filepath.Base(name), err, strings.TrimSpace(errw.String()))
	}
	return strings.TrimSpace(out.String()), nil
}

func (p *postgres) command(ctx context.Context, name string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, filepath.Join(p.bin, name), args...)
	cmd.Dir = p.root
	if u, err := user.Lookup("postgres"); err == nil {
		uid, _ := strconv.ParseUint(u.Uid, 10, 32)
		gid, _ := strconv.ParseUint(u.Gid, 10, 32)
		cmd.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: uint32(uid), Gid: uint32(gid)}}
	}
	return cmd
}

// serve starts a server process on a directory.
func (p *postgres) serve(ctx context.Context, dir, port string) error {
	proc, err := startCommand(p.command(ctx, "postgres", "-D", dir, "-p", port), filepath.Join(p.root, filepath.Base(dir)+".log"))
	if err != nil {
		return err
	}
	p.processes = append(p.processes, proc)
	return eventually(ctx, 30*time.Second, func() error {
		_, err := p.as(ctx, "pg_isready", "-h", "127.0.0.1", "-p", port)
		return err
	})
}

func (p *postgres) sql(ctx context.Context, db, q string) (string, error) {
	return p.as(ctx, "psql", "-X", "-q", "-t", "-A", "-v", "ON_ERROR_STOP=1", "-h", "127.0.0.1", "-p", pgPrimary, "-d", db, "-c", q)
}

func (p *postgres) start(ctx context.Context) error {
	if err := os.Chmod(p.root, 0o777); err != nil { //nolint:gosec // the user postgres works here
		return err
	}
	primary, standby := filepath.Join(p.root, "primary"), filepath.Join(p.root, "standby")
	if _, err := p.as(ctx, "initdb", "-D", primary, "-U", "postgres", "--auth=trust", "-E", "UTF8"); err != nil {
		return err
	}
	conf := fmt.Sprintf(`
listen_addresses = '127.0.0.1'
unix_socket_directories = '%s'
shared_buffers = 256MB
wal_level = replica
max_wal_senders = 4
hot_standby = on
max_wal_size = 4GB
synchronous_commit = on
synchronous_standby_names = '%s'
`, p.root, "%s")
	add := func(dir, standbys string) error {
		f, err := os.OpenFile(filepath.Join(dir, "postgresql.conf"), os.O_APPEND|os.O_WRONLY, 0)
		if err != nil {
			return err
		}
		_, err = fmt.Fprintf(f, conf, standbys)
		return errors.Join(err, f.Close())
	}
	if err := add(primary, ""); err != nil {
		return err
	}
	if err := p.serve(ctx, primary, pgPrimary); err != nil {
		return err
	}
	if _, err := p.as(ctx, "pg_basebackup", "-h", "127.0.0.1", "-p", pgPrimary, "-U", "postgres", "-D", standby, "-R"); err != nil {
		return err
	}
	auto, err := os.OpenFile(filepath.Join(standby, "postgresql.auto.conf"), os.O_APPEND|os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(auto, "primary_conninfo = 'host=127.0.0.1 port=%s user=postgres application_name=standby'\n", pgPrimary)
	if err := errors.Join(err, auto.Close()); err != nil {
		return err
	}
	if err := p.serve(ctx, standby, pgStandby); err != nil {
		return err
	}
	for _, q := range []string{"ALTER SYSTEM SET synchronous_standby_names = 'standby'", "SELECT pg_reload_conf()", `CREATE DATABASE "Syslog"`} {
		if _, err := p.sql(ctx, "postgres", q); err != nil {
			return err
		}
	}
	return eventually(ctx, 30*time.Second, func() error {
		s, err := p.sql(ctx, "postgres", "SELECT sync_state FROM pg_stat_replication")
		if err == nil && s != "sync" {
			err = fmt.Errorf("the standby is %q", s)
		}
		return err
	})
}

func (p *postgres) stop() {
	for _, q := range slices.Backward(p.processes) {
		q.stop(syscall.SIGINT) // fast shutdown
	}
	p.processes = nil
}

// measure sends the load to one rsyslog and counts what is in the table.
func (p *postgres) measure(ctx context.Context, action string, run uint32) (*cost, error) {
	script, err := os.ReadFile("/usr/share/dbconfig-common/data/rsyslog-pgsql/install/pgsql")
	if err != nil {
		return nil, err
	}
	if _, err := p.sql(ctx, "Syslog", "DROP TABLE IF EXISTS SystemEvents, SystemEventsProperties;"+string(script)); err != nil {
		return nil, err
	}
	conf := filepath.Join(p.root, "rsyslog.conf")
	text := fmt.Sprintf(`global(workDirectory="%s" net.enableDNS="off")
module(load="imtcp")
module(load="ompgsql")
input(type="imtcp" address="%s" port="%d")
action(type="ompgsql" server="127.0.0.1" port="%s" db="Syslog" user="postgres" pass="x" %s)
`, p.root, peerHost, peerPort, pgPrimary, action)
	if err := os.WriteFile(conf, []byte(text), 0o644); err != nil { //nolint:gosec // no secret in it
		return nil, err
	}
	daemon, err := startProcess(ctx, filepath.Join(p.root, "rsyslog.log"), "rsyslogd", "-n", "-f", conf, "-i", filepath.Join(p.root, "rsyslog.pid"))
	if err != nil {
		return nil, err
	}
	defer daemon.stop(syscall.SIGKILL)
	time.Sleep(time.Second) // rsyslog says to nobody when it listens
	pid := daemon.cmd.Process.Pid
	used, wrote := p.cpu()+cpu(pid), p.written()+written(pid)
	start := time.Now()
	sent, err := send(ctx, generate.Blast{
		Flavour: generate.SyslogBSDStream, Run: run, Count: peerMessages, Host: "bench",
		Targets: []generate.Target{{Member: futago.MemberA, SyslogTCP: netip.AddrPortFrom(netip.MustParseAddr(peerHost), peerPort)}},
	})
	if err != nil {
		return nil, err
	}
	for stored := ""; stored != strconv.Itoa(sent.Occurrences); {
		if time.Sleep(200 * time.Millisecond); time.Since(sent.Last) > peerPatience {
			return nil, fmt.Errorf("%s of %d messages were stored after %s", stored, sent.Occurrences, peerPatience)
		}
		if stored, err = p.sql(ctx, "Syslog", "SELECT count(*) FROM SystemEvents"); err != nil {
			return nil, err
		}
	}
	n := float64(sent.Occurrences)
	r := &cost{
		Rate: n / time.Since(start).Seconds(), CPU: float64((p.cpu() + cpu(pid) - used).Microseconds()) / n,
		Written: float64(p.written()+written(pid)-wrote) / n,
	}
	size, err := p.sql(ctx, "Syslog", "SELECT pg_total_relation_size('SystemEvents')")
	if err == nil {
		r.Stored, err = strconv.ParseFloat(size, 64)
	}
	r.Stored /= n
	return r, err
}

func (p *postgres) written() (sum int64) {
	for _, q := range p.processes {
		sum += treeWritten(q.cmd.Process.Pid)
	}
	return sum
}

// cpu is the processor time of both servers and of their children.
func (p *postgres) cpu() (sum time.Duration) {
	for _, q := range p.processes {
		sum += treeCPU(q.cmd.Process.Pid)
	}
	return sum
}
