package controller

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/failover/selfcheck"
)

// lossy is a probe that loses as many packets as it holds.
type lossy struct{ atomic.Int64 }

const always = 1 << 30

func (l *lossy) look(ctx context.Context) error {
	if l.Add(-1) < 0 {
		return nil
	}
	<-ctx.Done()
	return errors.New("no answer")
}

func TestGateway(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var small, full lossy
		var metPeer atomic.Bool
		path := filepath.Join(t.TempDir(), gatewayFile)
		var g *gateway
		for _, step := range []struct {
			what         string
			restart, met bool
			small, full  int64
			counts       bool
			problem      string
		}{
			{what: "it filters pings", restart: true, met: true, small: always, full: always},
			{what: "it filters large pings", met: true, full: always, counts: true},
			{what: "it answers", met: true, counts: true},
			{what: "two packets are lost", met: true, small: 2, full: 2, counts: true},
			{what: "large packets are lost", met: true, full: always, counts: true, problem: "no longer those of 1500 bytes"},
			{what: "they are still lost after a restart", restart: true, met: true, full: always, counts: true, problem: "no longer those of 1500 bytes"},
			{what: "the host is cut off", met: true, small: always, full: always, counts: true, problem: "gateway 192.0.2.1 does not answer"},
			{what: "it starts cut off", restart: true, small: always, full: always, counts: true, problem: "gateway 192.0.2.1 does not answer"},
			{what: "it meets its peer, so the gateway filters pings", met: true, small: always, full: always},
		} {
			if step.restart {
				stored, _ := os.ReadFile(path)
				g = &gateway{
					path: path, stored: string(stored), metPeer: metPeer.Load,
					find: func() netip.Addr { return netip.MustParseAddr("192.0.2.1") },
					newTarget: func(a netip.Addr) *outsideTarget {
						noBursts := func(context.Context) burstReplies { return make(burstReplies, burstSize) }
						return &outsideTarget{
							address: a, ping: pinger{small.look, full.look, noBursts},
							answered: openAnsweredPings(path + answeredPingsFile), suspected: neverSuspected,
						}
					},
				}
			}
			time.Sleep(trialInterval)
			metPeer.Store(step.met)
			small.Store(step.small)
			full.Store(step.full)
			ctx, cancel := context.WithTimeout(t.Context(), selfcheck.Timeout)
			err := g.look(ctx)
			cancel()
			if g.counts() != step.counts || (err == nil) != (step.problem == "") || !strings.Contains(fmt.Sprint(err), step.problem) {
				t.Errorf("%s: counts %t, %v; want %t, %q", step.what, g.counts(), err, step.counts, step.problem)
			}
		}
	})
}

func TestGatewayBetween_NoneOnOneMachine(t *testing.T) {
	loopback, other := netip.MustParseAddr("127.0.0.2"), netip.MustParseAddr("192.0.2.11")
	for _, pair := range [][2]netip.Addr{{loopback, loopback}, {loopback, other}, {other, loopback}, {other, other}, {other, {}}} {
		got := gatewayBetween(pair[0], pair[1])
		if got.IsValid() {
			t.Errorf("%v: got %v, want none", pair, got)
		}
	}
}

func TestUnlessSlow(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var flush time.Duration
		look := unlessSlow(func(context.Context) error { time.Sleep(flush); return nil }, config.Default().Health.Disk)
		for i, c := range []struct {
			ms    int
			fails bool
		}{{100, false}, {800, false}, {800, false}, {100, false}, {400, false}, {400, false}, {400, true}, {400, true}, {10, false}} {
			flush = time.Duration(c.ms) * time.Millisecond
			err := look(t.Context())
			if (err != nil) != c.fails {
				t.Errorf("look %d of %s: %v, want a failure: %t", i, flush, err, c.fails)
			}
		}
	})
}
