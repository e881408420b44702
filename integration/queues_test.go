package integration_test

import (
	"context"
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/futago/futago/integration/lab"
	"github.com/futago/futago/integration/realclient"
	"github.com/futago/futago/integration/rig"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/test/tier"
)

// The destination is the one in docs/guide/events.md.
const syslogNGConfig = `@version: current
options { time-reopen(1); use-dns(no); };
source s_sys { unix-dgram(%q); };
destination d_futago { syslog("%s" transport("tcp") port(514)); syslog("%s" transport("tcp") port(514)); };
log { source(s_sys); destination(d_futago); };
`

func startSyslogNG(s *site) (log func(text string) error) {
	root, err := filepath.Abs("../build/syslog-ng")
	s.must(err)
	modules, _ := filepath.Glob(root + "/usr/lib/syslog-ng/[0-9]*")
	if len(modules) == 0 {
		s.t.Fatal("syslog-ng is missing; run integration/deps.sh")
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
	return func(text string) error {
		_, err := host.Run(s.t.Context(), lab.Proc{Path: "logger", Args: []string{"--socket", base, "--tag", "ng", text}})
		return err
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
	// It runs until the lab ends. Stopped in the middle of a delivery, rsyslog can send the message twice.
	return r.Log(ctx, text)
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
		s.must(syslogNG(text + " by syslog-ng"))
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

// queueSenders are rsyslog and syslog-ng in the seeded fault test.
type queueSenders struct {
	*site
	log   map[string]func(text string) error
	total int
}

func newQueueSenders(t *testing.T, r *rig.Rig) *queueSenders {
	t.Helper()
	s := &site{Rig: r, t: t}
	rsyslog, err := realclient.StartRsyslog(t.Context(), s.Lab.Host("d1"), realclient.RsyslogTCP, s.receiver("a"), s.receiver("b"))
	s.must(err)
	return &queueSenders{site: s, log: map[string]func(string) error{
		"rsyslog": func(text string) error { return rsyslog.Log(t.Context(), text) }, "syslog-ng": startSyslogNG(s),
	}}
}

func (q *queueSenders) next(phase string) {
	for name, log := range q.log {
		q.total++
		if err := log(fmt.Sprintf("message %d %s by %s, queued", q.total, phase, name)); err != nil {
			q.t.Error(err)
		}
	}
}

// during sends messages while harm runs.
func (q *queueSenders) during(harm func(context.Context)) func(context.Context) {
	return func(ctx context.Context) {
		var wg sync.WaitGroup
		defer wg.Wait()
		wg.Go(func() { paced(ctx, math.MaxInt, 500*time.Millisecond, func(int) { q.next("under faults") }) })
		harm(ctx)
	}
}

// audit waits for the queues to drain, and requires that all copies have paired. Plain TCP
// can lose or repeat a message when a connection breaks, so receipts are the reference.
func (q *queueSenders) audit() (wrong error) {
	var events []futago.Event
	q.require(2*time.Minute, "both queues drain to both managers", func() (err error) {
		q.next("afterwards")
		time.Sleep(250 * time.Millisecond)
		events, err = q.with("a", ", queued")
		for name := range q.log {
			if !slices.ContainsFunc(events, func(e futago.Event) bool {
				return strings.Contains(e.Trap.Message, "afterwards by "+name) && len(e.Receipts) == 2
			}) {
				return errors.Join(err, fmt.Errorf("%s has not caught up", name))
			}
		}
		return err
	})
	counted, received := map[string]uint64{}, map[futago.MemberID]map[string]uint64{"a": {}, "b": {}}
	var delay time.Duration
	for _, e := range events {
		counted[e.Trap.Message] += e.Count
		for _, r := range e.Receipts {
			received[r.Member][e.Trap.Message] += r.Count
			delay = max(delay, r.First.Sub(e.At).Abs())
		}
	}
	for text, n := range counted {
		if a, b := received["a"][text], received["b"][text]; n != max(a, b) {
			wrong = errors.Join(wrong, fmt.Errorf("%q counts %d times; a received %d and b %d", text, n, a, b))
		}
	}
	q.t.Logf("real senders: %d of %d messages arrived; the latest copy paired after %s", len(counted), q.total, delay.Round(time.Millisecond))
	return wrong
}
