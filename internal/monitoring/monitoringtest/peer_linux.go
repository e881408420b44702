package monitoringtest

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/futago/futago/internal/test/tier"
)

const nobody = 65534

// CurrentPeers is the variable in which make test-peers names a directory with newer servers than the system's.
const CurrentPeers = "FUTAGO_TEST_PEERS"

// Peer runs real servers without privileges, in a directory of their own. Shell commands
// find a free loopback port in $PORT.
type Peer struct {
	Dir  string
	Port uint16
	t    testing.TB
}

// NewPeer puts the test in the lab tier.
func NewPeer(t testing.TB) *Peer {
	t.Helper()
	tier.Lab(t)
	dir, err := os.MkdirTemp("/tmp", "futago-peer") //nolint:usetesting // another user must reach it, by a path short enough for sockets
	if err == nil && os.Geteuid() == 0 {
		err = os.Chown(dir, nobody, nobody)
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	return &Peer{dir, freePort(t), t}
}

// Peers' ports are below Linux's ephemeral range, so that no client takes one before its server has started.
const (
	firstPort = 25000
	portCount = 7000
)

// usedPorts has the ports that this process has given to its peers.
var usedPorts sync.Map

// freePort returns a loopback port that is free for both TCP and UDP.
func freePort(t testing.TB) uint16 {
	t.Helper()
	const attempts = 100
	for range attempts {
		port := firstPort + rand.N[uint16](portCount)
		if _, isUsed := usedPorts.LoadOrStore(port, true); !isUsed && isFree(t.Context(), port) {
			return port
		}
	}
	t.Fatal("found no free port")
	return 0
}

func isFree(ctx context.Context, port uint16) bool {
	var config net.ListenConfig
	address := fmt.Sprint("127.0.0.1:", port)
	tcp, err := config.Listen(ctx, "tcp", address)
	if err != nil {
		return false
	}
	defer tcp.Close()
	udp, err := config.ListenPacket(ctx, "udp", address)
	if err != nil {
		return false
	}
	defer udp.Close()
	return true
}

func (p *Peer) command(line string) *exec.Cmd {
	postgres, _ := filepath.Glob("/usr/lib/postgresql/*/bin")
	cmd := exec.CommandContext(p.t.Context(), "sh", "-c", line)
	cmd.Dir, cmd.SysProcAttr = p.Dir, &syscall.SysProcAttr{Setpgid: true}
	cmd.Env = []string{
		"PATH=" + strings.Join(append(postgres, cmp.Or(os.Getenv(CurrentPeers), "/usr/sbin"), "/usr/sbin:/usr/bin:/sbin:/bin"), ":"), fmt.Sprint("PORT=", p.Port),
		fmt.Sprint("PGPORT=", p.Port), "PGHOST=" + p.Dir, "PGUSER=postgres",
	}
	if os.Geteuid() == 0 {
		cmd.SysProcAttr.Credential = &syscall.Credential{Uid: nobody, Gid: nobody}
	}
	return cmd
}

// Run returns the output of a shell command that must succeed.
func (p *Peer) Run(line string) string {
	p.t.Helper()
	out, err := p.command(line).CombinedOutput()
	if err != nil {
		p.t.Fatalf("%s: %v (integration/deps.sh installs the servers)\n%s", line, err, out)
	}
	return string(out)
}

// Serve starts a server until the test ends, and waits for a pattern in its output.
func (p *Peer) Serve(ready, line string) (pid int) {
	p.t.Helper()
	log := filepath.Join(p.Dir, strings.Fields(line)[0]+".log")
	cmd := p.command("exec " + line + " >" + log + " 2>&1")
	cmd.Cancel, cmd.WaitDelay = func() error { return cmd.Process.Signal(syscall.SIGTERM) }, 3*time.Second
	if err := cmd.Start(); err != nil {
		p.t.Fatal(err)
	}
	p.t.Cleanup(func() {
		_ = cmd.Wait()
		_ = syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL)
	})
	Await(p.t, ready, func() string {
		out, _ := os.ReadFile(log)
		return string(out)
	})
	return cmd.Process.Pid
}

// PostgreSQL serves a new database cluster. Its user postgres needs the password only over TCP.
func (p *Peer) PostgreSQL(password string) (pid int) {
	p.t.Helper()
	p.Run("echo '" + password + "' >password && initdb -N -E UTF8 -U postgres --pwfile password --auth-local trust --auth-host scram-sha-256 data")
	return p.Serve("ready to accept", "postgres -D data -h 127.0.0.1 -k $PWD")
}

const clickHouseConfig = `<yandex><logger><console>1</console><level>information</level></logger>
<listen_host>127.0.0.1</listen_host><http_port>%d</http_port><path>%s/data/</path><mark_cache_size>5368709120</mark_cache_size>
<users><default><password>%s</password><networks><ip>127.0.0.1</ip></networks><profile>default</profile><quota>default</quota></default></users>
<profiles><default/></profiles><quotas><default/></quotas></yandex>`

// ClickHouse serves its HTTP interface to the user default.
func (p *Peer) ClickHouse(password string) {
	p.t.Helper()
	err := os.WriteFile(filepath.Join(p.Dir, "config.xml"), fmt.Appendf(nil, clickHouseConfig, p.Port, p.Dir, password), 0o644) //nolint:gosec // another user runs the server
	if err != nil {
		p.t.Fatal(err)
	}
	p.Serve("Ready for connections", "clickhouse-server --config-file=config.xml")
}
