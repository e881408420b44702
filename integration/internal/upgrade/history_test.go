package upgrade

import (
	"bufio"
	"crypto/sha256"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/futago/futago/integration/internal/release"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/test/tier"
)

// A history written by the first release is compressed online, and stays whole although
// the managers are killed meanwhile.
func TestHistoryMigrates(t *testing.T) {
	tier.Lab(t)
	const events = 40_000
	old, current := binaries(t, release.First, "")
	s := newSite(t, old)
	s.closeEventsEarly(old)
	for m, host := range s.hosts {
		s.write(m+".toml", strings.Replace(s.read(m+".toml"), `tcp = ""`, `tcp = "`+host+`:5514"`, 1))
		s.restart(m, old)
		s.must(s.healthy())
	}
	s.sendLines("a", events)
	s.until(fmt.Sprint("line ", events), old, "events --dir b")
	count, want := s.history("b")
	if count != events {
		t.Fatalf("the first release stored %d events", count)
	}
	s.eventually(func() error {
		if n := s.number("b", "SELECT horizon FROM applied"); n < events {
			return fmt.Errorf("events from %d on are still open", n)
		}
		return nil
	})
	unchanged := func(m, when string) {
		if n, got := s.history(m); got != want {
			t.Fatalf("%s, %s has a different history of %d events", when, m, n)
		}
	}
	s.stop("b")
	before := s.allocated("b")
	s.stop("a")
	s.restart("b", current)
	const rows = "SELECT count(*) FROM events"
	left := s.number("b", rows)
	if left < events {
		t.Fatal("events were packed before the version was raised")
	}

	s.restart("a", current)
	for range 3 {
		s.eventually(func() error {
			if n := s.number("b", rows); n >= left && n > 2048 {
				return errors.New("the migration makes no progress")
			}
			return nil
		})
		s.kill("b")
		s.kill("a")
		left = s.number("b", rows)
		t.Logf("killed with %d rows left", left)
		s.restart("a", current)
		s.restart("b", current)
	}
	s.must(s.healthy())
	unchanged("a", "after the kills")
	s.eventually(func() error {
		if n, now := s.number("b", rows), s.allocated("b"); n > 2048 || now > before/2 {
			return fmt.Errorf("%d rows and %d of %d bytes are left", n, now, before)
		}
		return nil
	})
	unchanged("b", "after the migration")
	s.until("line 4711", current, "events --dir b 4711")
	s.until("no retention policy", current, "status --dir a")
	s.until("Would delete 20000 events", current, "purge --dir a --before 0s --kind syslog --severities debug --dry-run")
	s.until("Deleted 20000 events", current, "purge --dir a --before 0s --kind syslog --severities debug --yes")
	s.must(s.healthy())
	for m := range s.hosts {
		s.stop(m)
		s.run(current, "verify --dir "+m)
	}
}

func (s *site) closeEventsEarly(bin string) {
	var settings futago.IntakeSettings
	s.must(json.Unmarshal([]byte(s.run(bin, "settings show -o json --dir a")), &settings))
	rule := futago.DefaultDedupRule()
	rule.PairWithin = rule.Fold
	settings.Dedup = map[futago.Kind]futago.DedupRule{futago.KindSyslog: rule}
	b, err := json.Marshal(settings)
	s.must(err)
	s.write("settings.json", string(b))
	s.run(bin, "settings apply settings.json --dir a")
}

func (s *site) sendLines(m string, n int) {
	c, err := new(net.Dialer).DialContext(s.t.Context(), "tcp", s.hosts[m]+":5514")
	s.must(err)
	w := bufio.NewWriter(c)
	headers := []string{"<30>Nov 22 03:04:05 web1 app[7]: \x89\xf1\x90\xfc", `<31>1 2026-11-22T03:04:05Z db1 app 7 - [a@1 b="c"] 回線`}
	for i := 1; i <= n; i++ {
		fmt.Fprintf(w, "%s line %d\n", headers[i%2], i)
	}
	s.must(errors.Join(w.Flush(), c.Close()))
}

// history hashes all syslog events as the API returns them, with raw bytes, keys and receipts.
func (s *site) history(m string) (count int, sum [32]byte) {
	c, h := s.client(m), sha256.New()
	for q := (futago.EventQuery{Kinds: []futago.Kind{futago.KindSyslog}, Limit: futago.MaxPage}); ; {
		page, err := c.Events(s.t.Context(), q)
		s.must(err)
		for _, e := range page.Events {
			s.must(json.NewEncoder(h).Encode(e))
			count++
		}
		q.Before = page.Next
		if page.Next == 0 {
			return count, [32]byte(h.Sum(nil))
		}
	}
}

func (s *site) number(m, query string) (n int) {
	db, err := sql.Open("sqlite", "file:"+s.path(m+"/state.db")+"?mode=ro&_pragma=busy_timeout(10000)")
	s.must(err)
	defer db.Close()
	s.eventually(func() error { return db.QueryRowContext(s.t.Context(), query).Scan(&n) })
	return n
}

func (s *site) allocated(m string) int64 {
	var st syscall.Stat_t
	s.must(syscall.Stat(s.path(m+"/state.db"), &st))
	return st.Blocks * 512
}

// kill sends SIGKILL to a controller and its manager, and waits until both have exited.
func (s *site) kill(m string) {
	cmd := s.procs[m]
	delete(s.procs, m)
	s.must(cmd.Process.Signal(syscall.SIGSTOP)) // so that it restarts nothing
	stats, err := filepath.Glob("/proc/[0-9]*/status")
	s.must(err)
	for _, path := range stats {
		if b, _ := os.ReadFile(path); !strings.Contains(string(b), fmt.Sprintf("\nPPid:\t%d\n", cmd.Process.Pid)) {
			continue
		}
		pid, err := strconv.Atoi(filepath.Base(filepath.Dir(path)))
		s.must(err)
		s.must(syscall.Kill(pid, syscall.SIGKILL))
		s.eventually(func() error {
			if b, err := os.ReadFile(path); err == nil && !strings.Contains(string(b), "\nThreads:\t1\n") {
				return errors.New("the manager still runs")
			}
			return nil
		})
	}
	s.must(cmd.Process.Kill())
	_ = cmd.Wait() // reports the signal
}
