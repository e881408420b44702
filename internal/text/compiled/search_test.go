package compiled

import (
	"context"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
)

const slowPattern = `(\w{1,1000})\s[xy]\d`

func mustCompile(t *testing.T, pattern string) *Pattern {
	t.Helper()
	p, err := Regexp(pattern)
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func TestLongSearchAgreesWithRegexp(t *testing.T) {
	text := strings.Repeat("é -\xff", 1800) + "\nid=42 end"
	for _, pattern := range []string{`(?P<n>\d{1,300}) (x)?end$`, `^id=\d{1,300}`, `(?m)^id=(\d{1,300})\b`, `\x{FFFD}\n\w{1,300}`, `absent\w{1,300}`} {
		p, s := mustCompile(t, pattern), NewSearch(t.Context())
		if got, want := Groups(text, s.Find(p, text)), p.FindStringSubmatch(text); !slices.Equal(got, want) || s.Err() != nil || p.work(text) <= directWork {
			t.Errorf("%s: got %q, %v, want %q", pattern, got, s.Err(), want)
		}
	}
}

func TestStoppedSearchMatchesNothing(t *testing.T) {
	text := strings.Repeat("a", 1<<20) + "!"
	for _, pattern := range []string{`\w{1,1000}$`, "(?i)" + strings.Repeat("a", 2000) + "b"} {
		ctx, cancel := context.WithTimeout(t.Context(), 20*time.Millisecond)
		s := NewSearch(ctx)
		if s.Match(mustCompile(t, pattern), text) || futago.CodeOf(s.Err()) != futago.CodeInvalid {
			t.Errorf("%.20s: %v", pattern, s.Err())
		}
		cancel()
	}
}

// The slow searches would run for many minutes together, so the quick one ends only by overtaking them.
func TestQuickSearchOvertakesSlowOnes(t *testing.T) {
	slow, text := mustCompile(t, slowPattern), strings.Repeat("a", 1<<20)
	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	for range 50 + runtime.GOMAXPROCS(0) {
		running.Go(func() {
			s := NewSearch(ctx)
			s.Match(slow, text)
			if s.Err() == nil {
				t.Error("a slow search has ended before the quick one")
			}
		})
	}
	for queued := 0; queued < 50; runtime.Gosched() {
		searches.mu.Lock()
		queued = len(searches.waiting)
		searches.mu.Unlock()
	}
	if s := NewSearch(ctx); s.Match(slow, strings.Repeat(text, 15)) || !strings.Contains(s.Err().Error(), "too much text") {
		t.Errorf("above the queue's limit: %v", s.Err())
	}
	if !NewSearch(ctx).Match(mustCompile(t, `[b-z]{1,9}$`), text[:30_000]+"z") {
		t.Error("no match")
	}
	cancel()
	running.Wait()
	if searches.free != runtime.GOMAXPROCS(0) || len(searches.waiting) != 0 {
		t.Errorf("%d slots are free, and %d searches wait", searches.free, len(searches.waiting))
	}
}
