package integration_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/integration/lab"
	"github.com/futago/futago/integration/realclient"
	"github.com/futago/futago/integration/rig"
	"github.com/futago/futago/internal/tier"
)

// The destination is the one in docs/intake-syslog.md.
const syslogNGConfig = `@version: current
options { time-reopen(1); use-dns(no); };
source s_sys { unix-dgram(%q); };
destination d_futago { syslog("%s" transport("tcp") port(514)); syslog("%s" transport("tcp") port(514)); };
log { source(s_sys); destination(d_futago); };
`

func startSyslogNG(s *site) (log func(text string)) {
	root, err := filepath.Abs("../build/syslog-ng")
	s.must(err)
	modules, _ := filepath.Glob(root + "/usr/lib/syslog-ng/[0-9]*")
	if len(modules) == 0 {
		s.t.Skip("syslog-ng is missing; run integration/deps.sh")
	}
	host, base := s.Lab.Host("d1"), filepath.Join(s.Lab.Dir(), "ng")
	s.must(os.WriteFile(base+".conf", fmt.Appendf(nil, syslogNGConfig, base, s.Lab.Addr("a"), s.Lab.Addr("b")), 0o600))
	p, err := host.Start(s.t.Context(), lab.Proc{
		Path: root + "/usr/sbin/syslog-ng",
		Args: []string{"-F", "--no-caps", "--module-path", modules[0], "-f", base + ".conf", "-R", base + ".persist", "-p", base + ".pid", "-c", base + ".ctl"},
		Env:  []string{fmt.Sprintf("LD_LIBRARY_PATH=%[1]s/usr/lib/syslog-ng:%[1]s/usr/lib/x86_64-linux-gnu:%[1]s/lib/x86_64-linux-gnu", root)},
	})
	s.must(err)
	s.require(20*time.Second, "syslog-ng's socket", func() error {
		if _, err := os.Stat(base); err != nil {
			return fmt.Errorf("%w: %s", err, p.Log())
		}
		return nil
	})
	return func(text string) {
		_, err := host.Run(s.t.Context(), lab.Proc{Path: "logger", Args: []string{"--socket", base, "--tag", "ng", text}})
		s.must(err)
	}
}

// sendToBoth sends one occurrence. Two rsyslog daemons in turn would stamp their messages
// seconds apart, which makes two occurrences, so one daemon serves both managers.
func (s *site) sendToBoth(ctx context.Context, c realclient.Client, text string) error {
	host, a, b := s.Lab.Host("d1"), s.receiver("a"), s.receiver("b")
	via, daemon := map[string]realclient.RsyslogTransport{
		"rsyslog-udp": realclient.RsyslogUDP, "rsyslog-tcp": realclient.RsyslogTCP, "rsyslog-tls": realclient.RsyslogTLS,
	}[c.Name]
	if !daemon {
		return errors.Join(c.Send(ctx, host, a, text), c.Send(ctx, host, b, text))
	}
	r, err := realclient.StartRsyslog(ctx, host, via, a, b)
	if err != nil {
		return err
	}
	return errors.Join(r.Log(ctx, text), r.Stop(ctx))
}

// Real senders deliver their queues after pair_within has passed.
func TestClients_LateQueues(t *testing.T) {
	tier.Lab(t)
	t.Parallel()
	s := newSite(t, rig.Options{Settings: rig.Settings(map[futago.Kind]futago.DedupRule{futago.KindSyslog: exactRule(fold)})})
	syslogNG := startSyslogNG(s)
	rsyslog, err := realclient.StartRsyslog(t.Context(), s.Lab.Host("d1"), realclient.RsyslogTCP, s.receiver("a"), s.receiver("b"))
	s.must(err)
	expect := func(text string, receivers ...string) {
		s.only(receivers[0], text+" by rsyslog", receivers...)
		s.only(receivers[0], text+" by syslog-ng", receivers...)
	}
	send := func(text string, receivers ...string) {
		s.must(rsyslog.Log(t.Context(), text+" by rsyslog"))
		syslogNG(text + " by syslog-ng")
		expect(text, receivers...)
	}
	send("first", "a", "b")
	up := s.leads()
	down := peer(up)

	s.must(s.Lab.Cut("d1", down))
	send("link down", up)
	time.Sleep(shortPair + fold)
	s.must(s.Lab.Heal("d1", down))
	expect("link down", up, down)

	s.kill(down)
	send("lost in the old connection", up)
	send("manager down", up)
	time.Sleep(shortPair + fold)
	s.start(down)
	s.AwaitFull(20 * time.Second)
	expect("manager down", up, down)
	send("reconnected", up, down)
	s.must(rsyslog.Stop(t.Context()))
	s.same()
}
