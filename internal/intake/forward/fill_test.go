package forward

import (
	"context"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/futago/futago/internal/intake/spool"
)

// Each case appends for 400 ms, and is in the log within 50 ms after that.
func TestForward_FillBatches(t *testing.T) {
	for name, c := range map[string]struct {
		perMillisecond int
		awaited        bool
		least, most    int // batches
	}{
		"fast":           {2, false, 10, 25},
		"faster":         {10, false, 10, 18},
		"full":           {80, false, 38, 50},
		"a sender waits": {10, true, 38, 50},
		"slow":           {1, false, 38, 400},
	} {
		dir := memDir(t)
		synctest.Test(t, func(t *testing.T) {
			s, err := spool.Open(spool.Options{Dir: dir})
			if err != nil {
				t.Fatal(err)
			}
			defer s.Close()
			m, n := newMachine(), 400*c.perMillisecond
			l := newLog(m, 1, false)
			l.latency = 9 * time.Millisecond
			defer l.stop()
			f := New(options(s, l))
			f.FillBatches()
			var running sync.WaitGroup
			defer running.Wait()
			ctx, stop := context.WithCancel(t.Context())
			defer stop()
			running.Go(func() { _ = f.Run(ctx) })
			if c.awaited {
				running.Go(func() { _ = s.WaitAcked(ctx, uint64(n)) })
			}
			p := s.Producer("udp", true)
			for i := 0; i < n; i += c.perMillisecond {
				if _, err := p.Append(recs(i+1, i+c.perMillisecond)); err != nil {
					t.Fatal(err)
				}
				time.Sleep(time.Millisecond)
			}
			time.Sleep(50 * time.Millisecond)
			if acked, batches := s.Acked(), int(f.Status().Batches); acked != uint64(n) || batches < c.least || batches > c.most {
				t.Errorf("%s: %d of %d records in %d batches", name, acked, n, batches)
			}
		})
	}
}
