package sitelife

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/integration/lab"
	"github.com/futago/futago/integration/rig"
	"github.com/futago/futago/internal/test/tier"
)

func TestMain(m *testing.M) { lab.Main[struct{}](m) }

// site has manager a and the witness w in one zone, and manager b in another, 10 ms away. The
// hosts h1 and h2 reach nothing but the router, which forwards ports and runs HAProxy.
type site struct {
	*lab.Lab
	t      *testing.T
	binary string
	// names expands $DIR, and the addresses $A, $B, $W and $ROUTER.
	names *strings.Replacer
}

func newSite(t *testing.T) *site {
	t.Helper()
	far := []string{"b", "h1", "h2"}
	s := &site{t: t, binary: rig.Binary(t)}
	for _, program := range []string{"haproxy", "sshd", "nft"} {
		if _, err := exec.LookPath(program); err != nil {
			t.Skip("needs ", program)
		}
	}
	s.Lab = lab.New(t, lab.Config{Fabric: lab.Switch, Hosts: append([]string{"a", "w", "router"}, far...), Second: append([]string{"router"}, far...)})
	second := func(host string) string { return s.Host(host).Interface("eth1").Addr().String() }
	s.names = strings.NewReplacer("$DIR", s.Dir(), "$A", s.Addr("a").String(), "$B", second("b"), "$W", s.Addr("w").String(), "$ROUTER", second("router"))
	s.must(os.Mkdir(s.Dir()+"/bin", 0o755))
	s.must(os.Symlink(s.binary, s.Dir()+"/bin/futago"))
	for _, host := range far {
		s.must(s.Host(host).Interface("eth0").Down())
	}
	s.must(s.Host("a").SetGateway(s.Addr("router")))
	s.must(s.Host("w").SetGateway(s.Addr("router")))
	s.run("b", "ip route add default via $ROUTER")
	s.run("h1", "ip route add unreachable $B")
	s.run("h2", "ip route add unreachable $B")
	s.must(s.Delay("b", "router", 5*time.Millisecond, 0))
	s.must(s.Delay("router", "b", 5*time.Millisecond, 0))
	s.run("router", `echo 1 >/proc/sys/net/ipv4/ip_forward; nft 'table ip nat {
		chain in { type nat hook prerouting priority dstnat; tcp dport 17701 dnat to $A:7700; tcp dport 17702 dnat to $B:7700; }
		chain out { type nat hook postrouting priority srcnat; ct status dnat masquerade; }
	}'`)
	return s
}

func (s *site) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

func (s *site) write(name, text string) {
	s.t.Helper()
	s.must(os.WriteFile(filepath.Join(s.Dir(), name), []byte(s.names.Replace(text)), 0o700))
}

func (s *site) shell(host, script string) lab.Proc {
	env := []string{"PATH=" + s.Dir() + "/bin:" + os.Getenv("PATH"), "FUTAGO_DIR=" + s.Dir() + "/" + host}
	return lab.Proc{Path: "sh", Args: []string{"-ec", s.names.Replace(script)}, Env: env}
}

func (s *site) run(host, script string) string {
	s.t.Helper()
	out, err := s.Host(host).Run(s.t.Context(), s.shell(host, script))
	if err != nil {
		s.t.Fatalf("%s on %s: %v\n%s", script, host, err, out)
	}
	return strings.TrimSpace(out)
}

func (s *site) start(host, name, command string) *lab.Process {
	s.t.Helper()
	proc := s.shell(host, "exec "+command)
	proc.Name = name
	p, err := s.Host(host).Start(s.t.Context(), proc)
	s.must(err)
	s.t.Cleanup(func() {
		if s.t.Failed() {
			log := p.Log()
			s.t.Logf("%s on %s:\n%s", name, host, log[max(0, len(log)-1500):])
		}
	})
	return p
}

// await repeats a script until its output matches a pattern, and returns the match.
func (s *site) await(host, script, pattern string) string {
	s.t.Helper()
	want := regexp.MustCompile("(?s)" + s.names.Replace(pattern))
	for deadline := time.Now().Add(40 * time.Second); ; time.Sleep(300 * time.Millisecond) {
		out := s.run(host, "("+script+") 2>&1 || true")
		if want.MatchString(out) {
			return want.FindString(out)
		}
		if time.Now().After(deadline) {
			tier.Expired(s.t, script, fmt.Errorf("want %s in:\n%s", want, out))
		}
	}
}

// require is await for data. A timeout means that something is lost or doubled, so the test is not rerun.
func (s *site) require(host, script, pattern string) {
	s.t.Helper()
	tier.Strict(s.t, func() { s.await(host, script, pattern) })
}
