package address

import (
	"context"
	"errors"
	"net/netip"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/futago/futago/integration/lab"
	"github.com/futago/futago/internal/host/controllerlink"
)

// slack is for answers that come in after the next question was sent.
const slack = 20 * time.Millisecond

// answers is when the last question was asked that a host's kernel answered, for
// each way to ask.
type answers struct {
	mu   sync.Mutex
	last map[string]controllerlink.Instant
	stop context.CancelFunc
	wg   sync.WaitGroup
}

// sample keeps asking for the floating addresses from host c, every few
// milliseconds: by ARP and neighbour discovery, by new connections, which the
// kernel refuses, and by questions on connections that exist, to a server in this
// process, which nobody freezes.
func (s site) sample() *answers {
	s.t.Helper()
	ctx, stop := context.WithCancel(s.t.Context())
	a := &answers{last: map[string]controllerlink.Instant{}, stop: stop}
	ways := map[string]func() bool{}
	for _, p := range floating {
		c, err := s.dial("c", p.Addr(), 10*time.Second)
		if err != nil {
			s.t.Fatal(err)
		}
		ways["connection "+p.Addr().String()] = func() bool {
			_, err := c.who(5 * time.Millisecond)
			return err == nil
		}
		closed := netip.AddrPortFrom(p.Addr(), 9).String()
		ways["SYN "+p.Addr().String()] = func() bool {
			ctx, cancel := context.WithTimeout(ctx, 5*time.Millisecond)
			defer cancel()
			_, err := s.Host("c").DialContext(ctx, "tcp", closed)
			return errors.Is(err, syscall.ECONNREFUSED)
		}
		w := s.wire("c", p.Addr())
		s.t.Cleanup(w.close)
		ways["neighbour "+p.Addr().String()] = func() bool {
			claimants, err := w.ask(5 * time.Millisecond)
			return err == nil && len(claimants) > 0
		}
	}
	for way, ask := range ways {
		a.wg.Go(func() {
			for ctx.Err() == nil {
				now := controllerlink.Now()
				if ask() {
					a.mu.Lock()
					a.last[way] = now
					a.mu.Unlock()
				}
				time.Sleep(time.Millisecond)
			}
		})
	}
	s.t.Cleanup(a.end)
	until(s.t, "everything is answered", func() bool {
		a.mu.Lock()
		defer a.mu.Unlock()
		return len(a.last) == len(ways)
	})
	return a
}

func (a *answers) end() {
	a.stop()
	a.wg.Wait()
}

// silentAfter fails the test for each way that was answered after a moment.
func (a *answers) silentAfter(t *testing.T, moment controllerlink.Instant) {
	t.Helper()
	a.mu.Lock()
	defer a.mu.Unlock()
	for way, last := range a.last {
		if late := last.Sub(moment); late > slack {
			t.Errorf("%s: answered %s after the deadline", way, late)
		}
	}
}

// A process that is frozen or killed cannot say good-bye. Its host falls silent at
// the deadline all the same, and then loses the address.
func TestHolderGone(t *testing.T) {
	for name, end := range map[string]func(*lab.Process) error{
		"frozen": (*lab.Process).Freeze,
		"killed": (*lab.Process).Kill9,
	} {
		t.Run(name, func(t *testing.T) {
			s := newSite(t)
			s.serve("a")
			p := startHolder(t, s.Host("a"))
			seen := s.sample()
			time.Sleep(lease) // it must be the renewals that keep it
			before := controllerlink.Now()
			if err := end(p); err != nil {
				t.Fatal(err)
			}
			deadline := controllerlink.Now().After(lease)
			time.Sleep(2 * lease)
			seen.silentAfter(t, deadline)
			seen.mu.Lock()
			for way, last := range seen.last {
				if last < before.Before(lease) {
					t.Errorf("%s: not answered any more while the holder lived", way)
				}
			}
			seen.mu.Unlock()
			for _, f := range floating {
				require(t, "the address vanishes", func() bool { return !s.has("a", f.Addr()) })
			}
			if name == "frozen" {
				if err := p.Thaw(); err != nil {
					t.Fatal(err)
				}
				time.Sleep(lease)
				seen.silentAfter(t, deadline)
			}
		})
	}
}
