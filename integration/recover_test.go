package integration_test

import (
	"context"
	"errors"
	"net/netip"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/integration/lab"
	"github.com/futago/futago/integration/rig"
	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/test/tier"
)

// begin starts a command of the product on a host, and returns a function that waits for
// its end and returns what it printed.
func (s *site) begin(host string, args ...string) func() string {
	s.t.Helper()
	log := filepath.Join(s.t.TempDir(), "output")
	p, err := s.Lab.Host(host).Start(context.WithoutCancel(s.t.Context()), lab.Proc{Name: args[0], Path: rig.Binary(s.t), Args: args, Log: log})
	s.must(err)
	return func() string {
		s.t.Helper()
		select {
		case <-p.Done():
		case <-time.After(time.Minute):
			tier.Missedf(s.t, "futago %s on %s does not end:\n%s", args[0], host, p.Log())
		}
		return p.Log()
	}
}

// mends is futago recover on a host.
func (s *site) mends(host string, args ...string) func() string {
	return s.begin(host, append([]string{"recover", "--yes", "--wait", "40s", "--config", filepath.Join(s.Lab.Dir(), host+".toml")}, args...)...)
}

// found checks that a recovery has found a failure, and mended it.
func (s *site) found(out, what string) {
	s.t.Helper()
	s.t.Log(out)
	if !strings.Contains(out, what) || !strings.Contains(out, "the redundancy is FULL") {
		s.t.Errorf("it has not found %q, or not mended it", what)
	}
}

// Each failure of a host for real, and the one command for all of them. Nothing that was
// received meanwhile is lost.
func TestRecover(t *testing.T) {
	t.Parallel()
	s := newSite(t, rig.Options{})
	s.lead("a")
	value, first := s.writes("a"), s.send()
	s.only("b", first, "a", "b")

	s.kill("b")
	mended := s.mends("b")
	time.Sleep(time.Second) // it has seen that, and waits
	s.start("b")
	s.found(mended(), "No controller is running on this host")

	s.stop("b")
	log := filepath.Join(s.Path("b"), "raft.db")
	b, err := os.ReadFile(log)
	s.must(err)
	for at := 2 * 4096; at < len(b); at += 4096 {
		b[at+8] ^= 0xff // the kind of page
	}
	s.must(os.WriteFile(log, b, 0o600))
	s.start("b")
	s.word("a", "NO-SPARE", "raft.db")
	text := s.send("b")
	s.require(10*time.Second, "the trap is in b's spool or already forwarded", func() error {
		st, err := s.Status("b")
		if err == nil && slices.ContainsFunc(st.Members, func(m futago.MemberStatus) bool { return m.Member == futago.MemberB && m.Local.Spool.Depth == 1 }) {
			return nil
		}
		if found, err := s.with("a", text); err != nil || len(found) == 1 {
			return err
		}
		return errors.Join(err, errors.New("it is in neither place"))
	})
	s.found(s.mends("b")(), "nothing is deleted")
	s.only("a", text, "b")
	if kept, _ := filepath.Glob(filepath.Join(s.Path("b"), "aside/*/raft.db")); len(kept) != 1 {
		t.Errorf("kept are %v", kept)
	}

	// The disk is wiped, but for the certificate, which is enough.
	s.stop("b")
	for _, name := range []string{"node.json", "raft.db", "state.db", "snapshots", "thirdvote.json", "aside"} {
		s.must(os.RemoveAll(filepath.Join(s.Path("b"), name)))
	}
	mended = s.mends("b", "--peer", s.Lab.Host("a").AddrPort(7701).String())
	s.Await(20*time.Second, "b has rejoined", func() error { _, err := os.Stat(filepath.Join(s.Path("b"), "node.json")); return err })
	s.start("b")
	s.found(mended(), "through manager a")

	s.stop("w")
	s.must(os.Remove(s.record()))
	s.start("w")
	s.word("b", "NO-SPARE", "the third vote does not answer")
	s.found(s.mends("b")(), "recreate the record")

	s.holds("a", value)
	s.recovered(first, value)
}

// The third member has no API, and is mended all the same.
func TestRecover_ThirdMember(t *testing.T) {
	t.Parallel()
	s := newSite(t, rig.Options{Third: true})
	s.stop("w")
	s.must(os.Truncate(filepath.Join(s.Path("w"), "raft.db"), 5000))
	s.start("w")
	s.word("a", "NO-SPARE", "the third member w does not take part")
	if out := s.mends("w")(); !strings.Contains(out, "rejoin through manager "+s.leads()) || !strings.Contains(out, "The third member takes part.") {
		t.Error(out)
	}
	s.AwaitFull(20 * time.Second)
}

// drillRefused matches the errors of a drill that has not started, and can start later.
var drillRefused = regexp.MustCompile(`the last switch was|a drill could stop the service|is not the leader`)

// A drill of each kind with its report, by clients of the managers and of the floating
// address. How long the pauses are is for a quiet machine to say.
func TestDrill(t *testing.T) {
	t.Parallel()
	s := newSite(t, rig.Options{Configure: func(_ string, c *config.Config) {
		c.Timing = config.Timing{Profile: config.Fast}
		c.Floating.Addresses = []netip.Prefix{netip.MustParsePrefix("10.77.0.100/24")}
	}})
	for kind, why := range map[string]string{"planned": "as planned", "process": "whose process died", "freeze": "whose process hung"} {
		var l, out string
		// On the fast profile, a busy machine may change the leader or lose redundancy between attempts.
		s.Await(30*time.Second, "the cluster accepts a drill", func() error {
			l = s.leads()
			out = s.begin(l, "drill", kind, "-v", "--dir", s.Path(l))()
			if drillRefused.MatchString(out) {
				time.Sleep(time.Second)
				return errors.New(out)
			}
			return nil
		})
		t.Logf("%s:\n%s", kind, out)
		if regexp.MustCompile(`sent no heartbeat for .*: detect \d\d?\.\d .* ms`).MatchString(out) {
			t.Error("the failover's time omits the hang")
		}
		for _, want := range []string{
			`manager ` + peer(l) + ` took over from ` + l + `.*(` + why + ` \(drill by token of the local operator|which fell silent).*address [0-9.]+ = [0-9.]+ ms`,
			`\nwrites +[0-9.]+m?s +[0-9]+ms +(PASS|FAIL)\n`, `\naddress 10.77.0.100 +[0-9.]+m?s +[0-9]+ms +(PASS|FAIL)\n`,
			`\nspooled traps +peak \d+, 0 now .*PASS\n`, `\nredundancy FULL again +after [0-9.]+s +PASS\n`,
		} {
			if !regexp.MustCompile(want).MatchString(out) {
				t.Errorf("no %s", want)
			}
		}
	}
	s.same()
}
