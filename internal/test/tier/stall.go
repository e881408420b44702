package tier

import (
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
)

// shortestStall is the least delay that counts as a stall.
const shortestStall = 15 * time.Millisecond

// Period is a span of time.
type Period struct{ From, To time.Time }

// Overlap returns how long two periods coincide.
func (p Period) Overlap(other Period) time.Duration {
	from, to := p.From, p.To
	if other.From.After(from) {
		from = other.From
	}
	if other.To.Before(to) {
		to = other.To
	}
	return max(to.Sub(from), 0)
}

// Stalls records when this process waits for a CPU or for the disk.
type Stalls struct {
	began time.Time

	mu     sync.Mutex // guards what follows
	last   time.Time
	stalls []Period
}

// WatchStalls measures until the test ends, by flushing a byte every few milliseconds.
func WatchStalls(tb testing.TB) *Stalls {
	tb.Helper()
	f, err := os.Create(filepath.Join(tb.TempDir(), "stalls"))
	if err != nil {
		tb.Fatal(err)
	}
	s := &Stalls{began: time.Now(), last: time.Now()}
	ctx, done := tb.Context(), make(chan struct{})
	go func() {
		defer close(done)
		defer f.Close()
		for ; ctx.Err() == nil; time.Sleep(5 * time.Millisecond) {
			_, _ = f.WriteAt([]byte{0}, 0) // a failure only hides a stall
			_ = f.Sync()
			s.measure()
		}
	}()
	tb.Cleanup(func() { <-done })
	return s
}

// measure records the time since its last call, if that is a stall.
func (s *Stalls) measure() {
	s.mu.Lock()
	defer s.mu.Unlock()
	now := time.Now()
	if now.Sub(s.last) >= shortestStall {
		s.stalls = append(s.stalls, Period{s.last, now})
	}
	s.last = now
}

// longest returns the longest part of a period that one stall covers.
func (s *Stalls) longest(p Period) (longest time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, stall := range s.stalls {
		longest = max(longest, stall.Overlap(p))
	}
	return longest
}

// Blame ends a test in which one of the product's timeouts has expired since [WatchStalls], which
// the test calls just before the step. That is a missed deadline if the process stalled for least
// or longer, and otherwise a wrong result.
func (s *Stalls) Blame(tb testing.TB, least time.Duration, what string) {
	tb.Helper()
	s.blame(tb, Period{s.began, time.Now()}, least, what)
}

// BlameElection is [Stalls.Blame] for a change of leader that a timeout has caused.
// Only a stall during the silence before the election counts.
func (s *Stalls) BlameElection(tb testing.TB, change futago.Switch, heartbeat time.Duration) {
	tb.Helper()
	s.blame(tb, Silence(change, heartbeat), heartbeat/5, change.String())
}

// Silence returns the time before an election in which the old leader was not heard.
// A leader is unavailable for up to two heartbeats before the others can detect that.
func Silence(change futago.Switch, heartbeat time.Duration) Period {
	fault := change.At.Add(-change.Writes().D())
	return Period{From: fault.Add(-2 * heartbeat), To: fault.Add(change.Detect.D())}
}

func (s *Stalls) blame(tb testing.TB, p Period, least time.Duration, what string) {
	tb.Helper()
	s.measure()
	longest := s.longest(p)
	if longest < least {
		tb.Fatalf("%s, and the longest stall of the process at that time took %s", what, longest)
	}
	Missedf(tb, "%s %s after a stall of %s", StallMarker, what, longest)
}
