package controller

import (
	"context"
	"encoding/binary"
	"math/rand/v2"
	"net/netip"
	"path/filepath"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/futago/futago/internal/failover/selfcheck"
	"github.com/futago/futago/internal/host/health"
)

// linkFault is what a simulated link does to pings.
type linkFault struct {
	loss      float64
	dropsFull bool
	delay     time.Duration
	// rate, per second, and bucket are those of a token bucket.
	rate, bucket float64
}

type simulatedLink struct {
	mu     sync.Mutex
	fault  linkFault
	tokens float64
	last   time.Time
	sent   int
}

// The kinds of ping. Those of a burst count on from firstOfBurst.
const (
	smallKind = iota
	fullKind
	firstOfBurst
)

// answers draws from the time and the kind, so that the order of simultaneous pings changes nothing.
func (l *simulatedLink) answers(kind byte) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.sent++
	if l.fault.rate > 0 {
		l.tokens = min(l.fault.bucket, l.tokens+l.fault.rate*time.Since(l.last).Seconds())
		l.last = time.Now()
		if l.tokens < 1 {
			return false
		}
		l.tokens--
	}
	seed := [32]byte{kind}
	binary.LittleEndian.PutUint64(seed[1:], uint64(time.Now().UnixNano()))
	tooLarge := kind == fullKind && l.fault.dropsFull
	return !tooLarge && rand.New(rand.NewChaCha8(seed)).Float64() >= l.fault.loss
}

func (l *simulatedLink) ping(kind byte) probe {
	return func(ctx context.Context) error {
		var reply <-chan time.Time
		if l.answers(kind) {
			reply = time.After(time.Millisecond + l.fault.delay)
		}
		select {
		case <-reply:
			return nil
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

func (l *simulatedLink) burst(context.Context) (b burstReplies) {
	for i := range burstSize {
		b = append(b, l.answers(firstOfBurst+byte(i)))
	}
	return b
}

func neverSuspected() time.Time { return time.Time{} }

func simulatedTarget(t *testing.T) (*outsideTarget, *simulatedLink) {
	t.Helper()
	l := &simulatedLink{}
	return &outsideTarget{
		address:   netip.MustParseAddr("192.0.2.1"),
		ping:      pinger{l.ping(smallKind), l.ping(fullKind), l.burst},
		answered:  openAnsweredPings(filepath.Join(t.TempDir(), answeredPingsFile)),
		suspected: neverSuspected,
	}, l
}

// failedChecks checks n times, once a second.
func failedChecks(ctx context.Context, check probe, n int) (failed int) {
	for range n {
		next := time.After(time.Second)
		checking, cancel := context.WithTimeout(ctx, selfcheck.Timeout)
		if check(checking) != nil {
			failed++
		}
		cancel()
		<-next
	}
	return failed
}

func TestOutsideTarget(t *testing.T) {
	const checks = 1000
	for name, c := range map[string]struct {
		fault                linkFault
		fromStart, suspected bool
		least, most          int     // failed checks
		pings                float64 // at most, for each check
	}{
		"healthy":                  {pings: 1},
		"limited":                  {fault: linkFault{rate: 10, bucket: 5}, pings: 1},
		"limited from the start":   {fault: linkFault{rate: 10, bucket: 5}, fromStart: true, pings: 1.3},
		"limited, and suspected":   {fault: linkFault{rate: 10, bucket: 5}, suspected: true, pings: 5},
		"tight limit, suspected":   {fault: linkFault{rate: 2, bucket: 1}, suspected: true, pings: 5},
		"silent":                   {fault: linkFault{loss: 1}, suspected: true, least: checks, most: checks, pings: 1.01},
		"small MTU":                {fault: linkFault{dropsFull: true}, least: checks, most: checks, pings: 2.01},
		"small MTU from the start": {fault: linkFault{dropsFull: true}, fromStart: true, pings: 1.2},
		"1 % loss":                 {fault: linkFault{loss: 0.01}, pings: 1.7},
		"30 % loss":                {fault: linkFault{loss: 0.3}, least: 985, most: checks, pings: 5},
		"50 % loss":                {fault: linkFault{loss: 0.5}, least: 985, most: checks, pings: 5},
		"80 % loss":                {fault: linkFault{loss: 0.8}, least: 985, most: checks, pings: 5},
	} {
		synctest.Test(t, func(t *testing.T) {
			target, link := simulatedTarget(t)
			if !c.fromStart {
				failedChecks(t.Context(), target.check, 1)
				target.answered = openAnsweredPings(target.answered.path) // the evidence outlasts a restart
			}
			if c.suspected {
				target.suspected = time.Now
			}
			link.fault = c.fault
			link.sent = 0
			failed := failedChecks(t.Context(), target.check, checks)
			pings := float64(link.sent) / checks
			t.Logf("%s: %d checks failed, with %.2f pings each", name, failed, pings)
			if failed < c.least || failed > c.most || pings > c.pings {
				t.Errorf("%s: want %d to %d failures, and at most %.2f pings", name, c.least, c.most, c.pings)
			}
			link.fault = linkFault{}
			failed = failedChecks(t.Context(), target.check, 20)
			if failed >= quietChecks {
				t.Errorf("%s: %d checks failed after the repair, want fewer than %d", name, failed, quietChecks)
			}
		})
	}
}

// The check before a vote is the only one that can keep a lossy leader from continuing alone.
func TestOutsideTarget_SuspicionFindsLossAtOnce(t *testing.T) {
	for _, loss := range []float64{0.3, 0.5, 0.8} {
		synctest.Test(t, func(t *testing.T) {
			target, link := simulatedTarget(t)
			target.suspected = time.Now
			found := 0
			const trials = 10_000
			for range trials {
				link.fault.loss = 0
				time.Sleep(limitedPause)
				failedChecks(t.Context(), target.check, 1)
				link.fault.loss = loss
				found += failedChecks(t.Context(), target.check, 1)
			}
			t.Logf("a loss of %.1f was found %d times", loss, found)
			if found < trials*97/100 {
				t.Errorf("a loss of %.1f was found %d times in %d, want at least 97 %%", loss, found, trials)
			}
		})
	}
}

func TestOutsideTarget_QuorumDoesNotEndTrials(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		near, _ := simulatedTarget(t)
		far, link := simulatedTarget(t)
		link.fault.delay = 20 * time.Millisecond
		failedChecks(t.Context(), health.Quorum(1, near.check, far.check), 1)
		if !far.answered.has(far.address, fullPing) || !far.answered.has(far.address, burstPing) {
			t.Errorf("the far target has answered %q, want a full packet and a burst", far.answered.lines)
		}
	})
}
