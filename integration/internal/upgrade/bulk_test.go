package upgrade

import (
	"fmt"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/futago/futago/integration/internal/release"
	"github.com/futago/futago/internal/test/tier"
)

// sendBursts sends numbered lines to both hosts, in bursts that are large enough for blocks. A
// host that is down misses them. stop returns how many were sent.
func (s *site) sendBursts() (stop func() int) {
	const burst, limit = 200, 60_000
	var wg sync.WaitGroup
	var done atomic.Bool
	sent := 0
	wg.Go(func() {
		for ; !done.Load() && sent < limit; sent += burst {
			var lines []byte
			for i := range burst {
				lines = fmt.Appendf(lines, "<30>1 %s web1 app - - - load-%d\n", time.Now().Format(time.RFC3339), sent+i)
			}
			for _, host := range s.hosts {
				if c, err := new(net.Dialer).DialContext(s.t.Context(), "tcp", host+":5514"); err == nil {
					_, _ = c.Write(lines) // the other host has them
					_ = c.Close()
				}
			}
			time.Sleep(150 * time.Millisecond)
		}
	})
	stop = func() int { done.Store(true); wg.Wait(); return sent }
	s.t.Cleanup(func() { stop() })
	return stop
}

// No line of a burst is lost during an upgrade, while hosts restart and are killed.
func TestBurstsAcrossUpgrade(t *testing.T) {
	tier.Lab(t)
	old, current := binaries(t, release.Latest, "")
	s := newSite(t, old)
	for m, host := range s.hosts {
		s.write(m+".toml", strings.Replace(s.read(m+".toml"), `tcp = ""`, `tcp = "`+host+`:5514"`, 1))
		s.restart(m, old)
		s.must(s.healthy())
	}
	stop := s.sendBursts()
	s.until("load-", old, "events --dir a")
	s.must(s.upgradeFirst(current))
	s.restart("a", current)
	s.await("a", raised)
	for _, m := range []string{"a", "b", "a"} {
		s.must(s.healthy())
		s.lead(m, current)
		time.Sleep(time.Second)
		s.kill(m)
		time.Sleep(time.Second)
		s.restart(m, current)
	}
	s.must(s.healthy())
	sent := stop()
	for m := range s.hosts {
		s.checkTraps(m, sent)
	}
	s.until(fmt.Sprint("load-", sent-1), current, fmt.Sprint("events --dir b load-", sent-1))
	s.must(s.healthy())
	if s.number("b", "SELECT count(*) FROM event_spans WHERE receipts IS NOT NULL") == 0 {
		t.Error("no burst was stored as a chunk")
	}
	for m := range s.hosts {
		s.stop(m)
		s.run(current, "verify --dir "+m)
	}
	t.Logf("%d lines", sent)
}
