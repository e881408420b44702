package integration_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/futago/futago/integration/rig"
	"github.com/futago/futago/internal/host/processlog"
)

// A monitor's target aborts whichever manager checks it, as a failed allocation would.
func TestSafeMode(t *testing.T) {
	t.Parallel()
	testSafeMode(t, func(string, int) {})
}

// A manager with many goroutines, or on a busy host, prints its stack traces for longer than
// the hang timeout. Here it is stopped once it has begun, so its controller has to kill it.
func TestSafeMode_SlowCrash(t *testing.T) {
	t.Parallel()
	testSafeMode(t, func(dir string, pid int) {
		for syscall.Kill(pid, 0) == nil {
			if !processlog.CrashedAt(dir, "manager").IsZero() {
				_ = syscall.Kill(pid, syscall.SIGSTOP) // it may have exited
				return
			}
			time.Sleep(time.Millisecond)
		}
	})
}

// testSafeMode calls aborted with the data directory and process ID of each manager that it aborts.
func testSafeMode(t *testing.T, aborted func(dir string, pid int)) {
	s := newSite(t, rig.Options{})
	s.AwaitFull(time.Minute)
	var crashes, checks atomic.Int64
	var deadly atomic.Bool
	deadly.Store(true)
	l, err := s.Lab.Host("d1").Listen(t.Context(), "tcp", s.Lab.Host("d1").AddrPort(9001).String())
	s.must(err)
	target := &httptest.Server{Listener: l, Config: &http.Server{ReadHeaderTimeout: time.Second, Handler: http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		checks.Add(1)
		for _, host := range []string{"a", "b"} {
			if pid, err := s.Manager(host); err == nil && deadly.Load() && netip.MustParseAddrPort(r.RemoteAddr).Addr() == s.Lab.Host(host).AddrPort(0).Addr() {
				if syscall.Kill(pid, syscall.SIGABRT) == nil {
					crashes.Add(1)
					aborted(s.Path(host), pid)
					<-r.Context().Done()
				}
			}
		}
	})}}
	target.Start()
	t.Cleanup(func() { target.CloseClientConnections(); target.Close() })
	p := newPager(s.Rig)
	put := func(kind, doc string) {
		s.must(s.Client("a").Do(t.Context(), http.MethodPost, "/api/v1/"+kind, "", json.RawMessage("["+doc+"]"), nil))
	}
	s.run("a", "node", "set", "n1", "--address", "192.0.2.1", "--dir", s.Path("a"))
	put("channels", fmt.Sprintf(`{"name":"ops","webhook":{"url":%q}}`, p.url))
	put("routes", `{"name":"all","channels":["ops"],"group_wait":"0s"}`)
	put("rules", linkRule)
	put("monitors", fmt.Sprintf(`{"name":"fine","on":"n1","every":"1s","http":{"url":%q}}`, p.url))
	// The reply may be lost in the first crash.
	_ = s.Client("a").Do(t.Context(), http.MethodPost, "/api/v1/monitors", "", json.RawMessage(fmt.Sprintf(`[{"name":"bomb","on":"n1","every":"1s","http":{"url":"http://%s/"}}]`, l.Addr())), nil)

	shows := func(want string, args ...string) {
		t.Helper()
		s.require(time.Minute, want, func() error {
			if out, err := s.Run("b", append(args, "--dir", s.Path("b"))...); err != nil || !strings.Contains(strings.Join(strings.Fields(out), " "), want) {
				return fmt.Errorf("after %d crashes: %s (%w)", crashes.Load(), out, err)
			}
			return nil
		})
	}
	shows("safe mode: the leader runs without monitor bomb", "status")
	s.AwaitFull(time.Minute)
	if out, err := s.Run("b", "status", "--check", "--dir", s.Path("b")); err == nil {
		t.Errorf("the check passes in safe mode: %s", out)
	}
	shows("safe-mode", "alerts")
	shows("bomb n1 - unknown", "monitor", "status")
	shows("fine n1 - ok", "monitor", "status")
	before := checks.Load()
	sendPort(s.Rig, 7, "down", "a", "b")
	s.require(time.Minute, "a notification", func() error {
		if len(p.told("ops")["7"]) == 0 {
			return fmt.Errorf("got %+v", p.pages())
		}
		return nil
	})
	if n := crashes.Load(); n > 6 || checks.Load() != before {
		t.Errorf("%d crashes, and %d checks in safe mode", n, checks.Load()-before)
	}

	deadly.Store(false)
	if out := s.run("a", "safe-mode", "end", "--dir", s.Path("a")); !strings.Contains(out, "Resumed monitor bomb") {
		t.Errorf("got %s", out)
	}
	shows("bomb n1 - ok", "monitor", "status")
	s.same()
}
