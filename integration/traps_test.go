package integration_test

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"net/netip"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/futago/futago/integration/generate"
	"github.com/futago/futago/integration/lab"
	"github.com/futago/futago/integration/rig"
	"github.com/futago/futago/integration/vm"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/test/tier"
)

var (
	seeds   = flag.Int("seeds", 2, "how many seeds of the main test")
	first   = flag.Int("first", 1, "the first seed")
	seconds = flag.Int("seconds", 45, "how long faults are made in each")
)

func TestMain(m *testing.M) {
	vm.Main()
	lab.Main[any](m)
}

// pairWithin is short, so that cuts can be longer, and longer than a message over a
// connection is late on a busy machine after the longest outage of a receiver. Long is
// for receivers that stand still for half a minute.
const (
	pairWithin = 10 * time.Second
	pairLong   = 100 * time.Second
)

// rules: exact where repeats are true, window for custom traps.
func rules(pair time.Duration) map[futago.Kind]futago.DedupRule {
	exact := futago.DefaultDedupRule()
	exact.PairWithin = futago.Duration(pair)
	window := futago.DefaultDedupRule()
	window.Mode, window.Window = futago.ModeWindow, futago.Duration(pair)
	return map[futago.Kind]futago.DedupRule{
		futago.KindSyslog: exact, futago.KindSNMPTrap: exact, futago.KindCustomTrap: window,
	}
}

func memberOn(host string) futago.MemberID { return futago.MemberID(host) }

func peer(host string) string { return string(memberOn(host).Peer()) }

// The main test: numbered traps of all kinds to both managers, with true
// repeats in them, and clients at the managers' own addresses and at the floating ones,
// under faults in seeded random order. Afterwards every trap is recorded exactly as
// often as it occurred, both databases are equal, the writes and reads of clients have
// one order, never had two hosts a floating address, and each switch is explained.
//
// Every third seed has disks that can fail, and another third has faults of half a
// minute.
func TestTrapsUnderFaults(t *testing.T) {
	t.Parallel()
	for s := *first; s < *first+*seeds; s++ {
		t.Run(fmt.Sprintf("seed=%d", s), func(t *testing.T) {
			t.Parallel()
			length := time.Duration(*seconds) * time.Second
			c := conditions{binary: rig.Binary(t), pair: pairWithin, disks: s%3 == 1, plan: generate.Plan{
				Seed: uint64(s), Rate: 60, Duration: length + 2*time.Second, Until: length + 2*time.Second, Burst: 0.2, BurstMax: 5,
				Again: 0.2, AgainAfter: 2*pairWithin + 2*time.Second, AgainSpread: 4 * time.Second,
			}}
			if s%3 == 0 {
				c.pair, c.plan.Again = pairLong, 0
			}
			x := newTrial(t, c)
			x.senders = newQueueSenders(t, x.r)
			x.run(length, x.senders.during(x.n.run))
			if err := x.check(90 * time.Second); err != nil {
				t.Error(err)
			}
		})
	}
}

// floating are the addresses that go with the leader.
var floating = []netip.Prefix{netip.MustParsePrefix("10.77.0.100/24"), netip.MustParsePrefix("fd77::100/64")}

// conditions of a trial.
type conditions struct {
	plan   generate.Plan
	binary string
	env    []string
	pair   time.Duration // within which copies pair
	disks  bool          // that can fail, on both managers' hosts
}

// trial is one cluster under load and what is known about it.
type trial struct {
	conditions
	t *testing.T
	r *rig.Rig
	g *generate.Generator
	n *nemesis
	h *history
	w *watch

	senders *queueSenders // optional
}

func newTrial(t *testing.T, c conditions) *trial {
	disks := map[string]*lab.FaultyDisk{}
	r := rig.New(t, rig.Options{
		Binary: c.binary, Settings: rig.Settings(rules(c.pair)), Lab: lab.Config{Seed: c.plan.Seed}, Env: c.env, Floating: floating,
		Place: func(h *lab.Host) string {
			if !c.disks || h.Name() == "w" {
				return ""
			}
			d, err := h.FaultyDisk()
			if errors.Is(err, lab.ErrUnsupported) {
				t.Logf("no faults of disks: %v", err)
				return ""
			}
			if err != nil {
				t.Fatal(err)
			}
			disks[h.Name()] = d
			return filepath.Join(d.Path(), "data")
		},
	})
	if len(disks) == 0 {
		disks = nil
	}
	rng := rand.New(rand.NewPCG(c.plan.Seed, 0x46757461))
	pool := x509.NewCertPool()
	pool.AppendCertsFromPEM(r.CA())
	g, err := generate.New(generate.Config{
		Plan: c.plan, Targets: []generate.Target{r.Target("a"), r.Target("b")}, Network: r.Lab.Host("d1"), SNMPUser: rig.SNMPUser,
		TLS: &tls.Config{RootCAs: pool, MinVersion: tls.VersionTLS12}, Run: uint32(c.plan.Seed),
	})
	if err != nil {
		t.Fatal(err)
	}
	n := &nemesis{r: r, rng: rng, up: &generate.Presence{}, pair: c.pair, disks: disks, downs: map[string]int{}, dead: map[string]time.Time{}}
	n.up.Up("a", time.Now())
	n.up.Up("b", time.Now())
	return &trial{conditions: c, t: t, r: r, g: g, n: n, h: newHistory(r), w: watchAddresses(r)}
}

// run sends traps, and for some time reads and writes, while harm is done.
func (x *trial) run(length time.Duration, harm func(ctx context.Context)) {
	ctx, cancel := context.WithTimeout(x.t.Context(), length)
	defer cancel()
	var wg sync.WaitGroup
	var sendErr error
	wg.Go(func() { sendErr = x.g.Run(x.t.Context()) })
	x.h.start(ctx, &wg)
	tier.Strict(x.t, func() { harm(ctx) }) // a rerun would discard this history unaudited
	wg.Wait()
	if sendErr != nil {
		x.t.Fatal(sendErr)
	}
}

// check returns what is wrong with a cluster that was harmed, and has time to heal.
func (x *trial) check(heal time.Duration) error {
	x.t.Logf("what was done:\n%s", x.n.story())
	begun := time.Now()
	found := []error{x.h.check()}
	x.t.Logf("one order of %d client operations looked for in %s", len(x.h.ops), time.Since(begun).Round(time.Millisecond))
	begun = time.Now()
	if err := x.n.healed(heal); err != nil {
		found = append(found, err, x.w.end())
	} else {
		x.t.Logf("healed in %s", time.Since(begun).Round(time.Millisecond))
		found = append(found, x.serves(), x.w.end(), x.explained())
		for _, host := range []string{"a", "b"} {
			found = append(found, x.audit(host))
		}
		if x.senders != nil {
			found = append(found, x.senders.audit())
		}
		found = append(found, sameDatabases(x.r))
	}
	err := errors.Join(found...)
	if err != nil {
		x.t.Logf("who answered:\n%s", x.w)
	}
	return err
}

// audit compares what was sent with what a manager has recorded.
func (x *trial) audit(host string) error {
	report, err := generate.Audit(generate.AuditConfig{Presence: x.n.up, Rules: rules(x.pair)}, x.g.Journal(), x.r.Events(host))
	if err != nil {
		return fmt.Errorf("history of %s: %w", host, err)
	}
	if host == "a" {
		x.t.Logf("%d traps, %d occurrences, %d recorded, %d uncertain; %d faults; client operations: %s",
			report.Traps, report.Occurrences, report.Recorded, report.Uncertain, len(x.n.done), x.h.summary())
	}
	if err := report.Err(); err != nil {
		return fmt.Errorf("history of %s: %w", host, err)
	}
	return nil
}

var errDiffer = errors.New("databases differ")

// sameDatabases kills both managers and compares every row of what they left.
// A kill in the moment of a commit leaves them an entry apart; then they start
// again, which is a test too.
func sameDatabases(r *rig.Rig) error {
	for range 10 {
		for _, host := range []string{"a", "b"} {
			if err := r.Kill9(host, rig.Controller); err != nil {
				return err
			}
		}
		a, b := r.Verify("a"), r.Verify("b")
		if a.Entry == b.Entry {
			if a.Hash != b.Hash || a.Digest != b.Digest {
				return fmt.Errorf("%w: a %+v, b %+v", errDiffer, a, b)
			}
			return nil
		}
		r.Start("a")
		r.Start("b")
		if err := r.Healed(90 * time.Second); err != nil {
			return err
		}
	}
	return errors.New("the managers were never killed at the same entry")
}
