package tier

import (
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"
)

// Stalls measures how long this process waits for a CPU or for the disk.
type Stalls struct {
	mu      sync.Mutex // guards what follows
	last    time.Time
	longest time.Duration
}

// WatchStalls measures until the test ends, by flushing a byte every few milliseconds.
func WatchStalls(tb testing.TB) *Stalls {
	tb.Helper()
	f, err := os.Create(filepath.Join(tb.TempDir(), "stalls"))
	if err != nil {
		tb.Fatal(err)
	}
	s := &Stalls{last: time.Now()}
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

// measure returns the longest stall until now.
func (s *Stalls) measure() time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.longest = max(s.longest, time.Since(s.last))
	s.last = time.Now()
	return s.longest
}

// Blame ends a test in which one of the product's timeouts expired. That is a missed
// deadline if the process stalled for least or longer, and otherwise a wrong result.
func (s *Stalls) Blame(tb testing.TB, least time.Duration, what string) {
	tb.Helper()
	longest := s.measure()
	if longest < least {
		tb.Fatalf("%s, and the process never stalled for more than %s", what, longest)
	}
	Missedf(tb, "%s after a stall of %s", what, longest)
}
