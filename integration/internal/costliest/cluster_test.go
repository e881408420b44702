package costliest

import (
	"archive/zip"
	"bytes"
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"math/big"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/pelletier/go-toml/v2"
	"golang.org/x/sys/unix"

	"github.com/futago/futago/integration/rig"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/manager"
)

const fleetSize = 300

// cluster is a demo with 1 GiB for each process. It has its own network namespace, so no
// generated name or address reaches another host.
type cluster struct {
	*client.Client
	dir          string
	demo         int // the ID of a process in the namespace
	syslog       []net.Conn
	placeholders *strings.Replacer
	probes       int
	started      map[futago.MemberID]time.Time
	// A field "BUNDLE" becomes one certificate in a dry run, and otherwise as many as a system trusts.
	certificate, bundle []byte
}

func must(tb testing.TB, err error) {
	tb.Helper()
	if err != nil {
		tb.Fatal(err)
	}
}

func await(tb testing.TB, what string, done func() bool) {
	tb.Helper()
	for end := time.Now().Add(time.Minute); !done(); time.Sleep(10 * time.Millisecond) {
		if time.Now().After(end) {
			tb.Fatalf("timed out waiting for %s", what)
		}
	}
}

func start(tb testing.TB, adjust ...func(*config.Config)) *cluster {
	tb.Helper()
	bin := rig.Binary(tb)
	if os.Geteuid() != 0 {
		tb.Skip("needs root or user namespaces")
	}
	dir, err := os.MkdirTemp("", "costliest") //nolint:usetesting // the path of a socket must be short
	must(tb, err)
	tb.Cleanup(func() { _ = os.RemoveAll(dir) })
	writeConfig(tb, dir, "a", "127.0.0.11", adjust)
	writeConfig(tb, dir, "b", "127.0.0.12", adjust)
	must(tb, os.Symlink("/bin/true", filepath.Join(dir, "fence_true"))) // a failing device would lower the redundancy
	out, err := os.Create(filepath.Join(dir, "out"))
	must(tb, err)
	defer out.Close()
	demo := exec.CommandContext(context.Background(), "sh", "-c", `ip link set lo up && ulimit -d 1048576 && unset GOGC && PATH=$1:$PATH exec "$0" demo --rate 0 --data "$1"`, bin, dir)
	demo.Stdout, demo.Stderr, demo.SysProcAttr = out, out, &unix.SysProcAttr{Cloneflags: unix.CLONE_NEWNET}
	must(tb, demo.Start())
	c, memoryEvents := &cluster{dir: dir, demo: demo.Process.Pid}, oomCounters()
	tb.Cleanup(func() {
		if tb.Failed() {
			c.explain(tb, memoryEvents)
		}
		_ = demo.Process.Signal(os.Interrupt)
		_ = demo.Wait()
	})
	await(tb, "the demo", func() bool {
		text, _ := os.ReadFile(out.Name())
		return strings.Contains(string(text), "More to try")
	})
	c.syslog = c.dialSyslog(tb, "127.0.0.1")
	c.connect(tb, "a")
	c.connect(tb, string(c.status(tb).Leader))
	c.prepare(tb)
	return c
}

// writeConfig gives a manager the default timing, where the demo would choose the fastest.
func writeConfig(tb testing.TB, dir, member, host string, adjust []func(*config.Config)) {
	tb.Helper()
	c := config.Default()
	c.DataDir, c.APIListen, c.ClusterListen, c.MinFree = filepath.Join(dir, member), host+":7700", host+":7701", 64<<20
	c.Controller.Listen, c.Controller.User = host+":7704", ""
	c.Syslog.UDP, c.Syslog.TCP, c.Syslog.TLS, c.SNMPTrap.UDP = host+":5514", "", "", ""
	c.CustomTrap.HTTP, c.CustomTrap.HTTPS = "", ""
	c.Groups.Fence, c.Groups.RunDir = config.FenceNone, c.DataDir+"-groups"
	for _, f := range adjust {
		f(&c)
	}
	text, err := toml.Marshal(c)
	must(tb, err)
	must(tb, os.WriteFile(c.DataDir+".toml", text, 0o600))
}

func (c *cluster) connect(tb testing.TB, member string) {
	tb.Helper()
	var err error
	c.Client, err = client.New(client.Config{Socket: filepath.Join(c.dir, member, manager.SocketName), Timeout: time.Minute})
	must(tb, err)
	tb.Cleanup(c.Close)
}

// dial connects from an address within the cluster's network namespace.
func (c *cluster) dial(ctx context.Context, from net.Addr, to string) (conn net.Conn, _ error) {
	ns, err := os.Open(fmt.Sprintf("/proc/%d/ns/net", c.demo))
	if err != nil {
		return nil, err
	}
	done := make(chan error)
	go func() {
		runtime.LockOSThread() // the thread ends with the goroutine
		err := unix.Setns(int(ns.Fd()), unix.CLONE_NEWNET)
		if err == nil {
			conn, err = (&net.Dialer{LocalAddr: from}).DialContext(ctx, from.Network(), to)
		}
		done <- err
	}()
	err = <-done
	return conn, errors.Join(err, ns.Close())
}

// dialSyslog opens a UDP socket from a loopback address to each manager.
func (c *cluster) dialSyslog(tb testing.TB, from string) (conns []net.Conn) {
	tb.Helper()
	for _, to := range []string{"127.0.0.11:5514", "127.0.0.12:5514"} {
		conn, err := c.dial(tb.Context(), &net.UDPAddr{IP: net.ParseIP(from)}, to)
		must(tb, err)
		tb.Cleanup(func() { _ = conn.Close() })
		conns = append(conns, conn)
	}
	return conns
}

// prepare creates what the seeds refer to, and a rule and route for probes. The rule comes last.
func (c *cluster) prepare(tb testing.TB) {
	tb.Helper()
	var ids, nodes []string
	for i := range fleetSize {
		ids = append(ids, fmt.Sprintf(`"n%d"`, i))
		nodes = append(nodes, fmt.Sprintf(`{"id":"n%d","addresses":["127.1.%d.%d"]}`, i, i/250, i%250+1))
		for side := range 2 {
			nodes = append(nodes, fmt.Sprintf(`{"id":"p%d-%d","platform":"linux","addresses":["127.%d.%d.%d"]}`, i, side, 2+side, i/250, i%250+1))
		}
	}
	fleet := "[" + strings.Join(ids, ",") + "]"
	c.certificate, c.bundle = bundle(tb, 1), bundle(tb, 220<<10)
	c.placeholders = strings.NewReplacer("FLEET", fleet, "DIRECTORY", strconv.Quote(c.dir), "ZONES", zones(tb))
	for _, r := range [][3]string{
		{"PUT", "repository", `{"nodes":[` + strings.Join(nodes, ",") + `],"scopes":[{"id":"fleet","nodes":` + fleet + `}]}`},
		{"POST", "jobs", `[{"id":"unit","jobs":[{"id":"j","approval":{"question":"q"}}]}]`},
		{"POST", "rules", `[{"name":"probe","order":1000000,"event":{"pattern":"unrelated trap (?P<key>\\S+)"}}]`},
		{"POST", "routes", `[{"name":"mail","alerts":["probe"],"channels":["mailbox"],"group_wait":"0s"}]`},
	} {
		must(tb, c.Upload(tb.Context(), r[0], "/api/v1/"+r[1], "", "application/json", []byte(r[2]), nil))
	}
}

// bundle returns certificates of at least so many bytes, as a JSON string.
func bundle(tb testing.TB, size int) []byte {
	tb.Helper()
	public, key, err := ed25519.GenerateKey(rand.Reader)
	must(tb, err)
	var text []byte
	for i := int64(1); len(text) < size; i++ {
		template := &x509.Certificate{SerialNumber: big.NewInt(i), IsCA: true, BasicConstraintsValid: true}
		der, err := x509.CreateCertificate(rand.Reader, template, template, public, key)
		must(tb, err)
		text = append(text, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})...)
	}
	quoted, _ := json.Marshal(string(text))
	return quoted
}

// zones returns an archive of many time zones, as a JSON string.
func zones(tb testing.TB) string {
	tb.Helper()
	var buf bytes.Buffer
	archive := zip.NewWriter(&buf)
	for i := range 600 {
		w, err := archive.Create(fmt.Sprint("Zone/Z", i))
		must(tb, err)
		_, err = fmt.Fprint(w, "TZif", strings.Repeat("\x00", 35), "\x01\x00\x00\x00\x04\x00\x00\x00\x00\x00\x00UTC\x00")
		must(tb, err)
	}
	must(tb, archive.Close())
	quoted, _ := json.Marshal(buf.Bytes())
	return string(quoted)
}

func (c *cluster) status(tb testing.TB) futago.ClusterStatus {
	tb.Helper()
	s, err := c.Status(tb.Context())
	must(tb, err)
	return s
}

// send sets copies of a model. It returns only refusals; any other error fails the test.
func (c *cluster) send(t *testing.T, m model, name string, from, count int, dryRun bool) error {
	t.Helper()
	method, path, body := m.request(name, from, count)
	if ca := []byte(`"BUNDLE"`); dryRun {
		body = bytes.ReplaceAll(body, ca, c.certificate)
	} else {
		body = bytes.ReplaceAll(body, ca, c.bundle)
	}
	if len(body) > 8<<20 {
		return futago.Errorf(futago.CodeInvalid, "too large to send")
	}
	if dryRun {
		path += "?dry_run=true"
	}
	err := c.Upload(t.Context(), method, path, "", "application/json", body, nil)
	if code := futago.CodeOf(err); err != nil && code != futago.CodeInvalid && code != futago.CodeConflict && code != futago.CodeNotFound {
		t.Fatalf("%s %s with %d bytes: %s: %.300v", method, path, len(body), code, err)
	}
	return err
}

// probe returns the time from a syslog message to its mail.
func (c *cluster) probe(t *testing.T) time.Duration {
	t.Helper()
	c.probes++
	word, begin := fmt.Sprintf("probe%dz", c.probes), time.Now()
	for _, conn := range c.syslog {
		_, err := fmt.Fprintf(conn, "<11>Jan  4 08:00:00 elsewhere app: an unrelated trap %s from a device that has nothing to do with it", word)
		must(t, err)
	}
	c.awaitMail(t, word)
	return time.Since(begin)
}

func (c *cluster) awaitMail(t *testing.T, word string) {
	t.Helper()
	read := map[string]bool{}
	await(t, "the mail for "+word, func() bool {
		mails, _ := filepath.Glob(filepath.Join(c.dir, "mailbox", "*"))
		for _, name := range mails {
			if read[name] {
				continue
			}
			text, _ := os.ReadFile(name) // it is empty until it is written
			read[name] = len(text) > 0
			if strings.Contains(string(text), word) {
				return true
			}
		}
		return false
	})
}
