package notify_test

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/futago/futago/internal/controller/notify"
	"github.com/futago/futago/internal/host/controllerlink"
)

func TestMain(m *testing.M) {
	if address := os.Getenv(serviceEnv); address != "" {
		if err := service(address); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		return
	}
	goleak.VerifyTestMain(m)
}

// manager is the service manager's end of the protocol.
type manager struct {
	t *testing.T
	c *net.UnixConn
}

func listen(t *testing.T, name string) manager {
	t.Helper()
	c, err := net.ListenUnixgram("unixgram", &net.UnixAddr{Name: name, Net: "unixgram"})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { c.Close() })
	t.Setenv("NOTIFY_SOCKET", name)
	return manager{t, c}
}

func (m manager) receive() string {
	m.t.Helper()
	if err := m.c.SetReadDeadline(time.Now().Add(time.Minute)); err != nil {
		m.t.Fatal(err)
	}
	b := make([]byte, 4096)
	n, err := m.c.Read(b)
	if err != nil {
		m.t.Fatal(err)
	}
	return string(b[:n])
}

func newNotifier(t *testing.T) notify.Notifier {
	t.Helper()
	n, err := notify.New()
	if err != nil {
		t.Fatal(err)
	}
	return n
}

func TestNotifier(t *testing.T) {
	for kind, name := range map[string]string{
		"path":     filepath.Join(t.TempDir(), "notify"),
		"abstract": fmt.Sprintf("@futago-notify-test-%d", os.Getpid()),
	} {
		t.Run(kind, func(t *testing.T) {
			m := listen(t, name)
			n := newNotifier(t)
			if v, ok := os.LookupEnv("NOTIFY_SOCKET"); ok {
				t.Errorf("children inherit the socket %s", v)
			}
			for _, c := range []struct {
				err  error
				want string
			}{
				{n.Ready(), "READY=1"},
				{n.Status("a leads;\nREADY=0"), "STATUS=a leads; READY=0"},
				{n.MainPID(812), "MAINPID=812"},
				{n.Stopping(), "STOPPING=1"},
			} {
				if got := m.receive(); c.err != nil || got != c.want {
					t.Errorf("%q, %v, not %q", got, c.err, c.want)
				}
			}
			before := controllerlink.Now()
			if err := n.Reloading(); err != nil {
				t.Error(err)
			}
			usec, ok := strings.CutPrefix(m.receive(), "RELOADING=1\nMONOTONIC_USEC=")
			if v, err := strconv.ParseInt(usec, 10, 64); !ok || err != nil || v < int64(before)/1000 || v > int64(controllerlink.Now())/1000 {
				t.Errorf("reloading at %q", usec)
			}
		})
	}
}

func TestNotifier_None(t *testing.T) {
	t.Setenv("NOTIFY_SOCKET", "")
	n := newNotifier(t)
	if err := errors.Join(n.Ready(), n.Status("x"), n.Stopping(), n.Reloading(), n.MainPID(1)); err != nil {
		t.Error(err)
	}
	n.Feed(t.Context(), func() bool { t.Error("somebody asks"); return true })
}

func TestNotifier_ManagerGone(t *testing.T) {
	t.Setenv("NOTIFY_SOCKET", filepath.Join(t.TempDir(), "nobody"))
	if err := newNotifier(t).Ready(); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("%v", err)
	}
}

func TestFeed(t *testing.T) {
	m := listen(t, filepath.Join(t.TempDir(), "notify"))
	t.Setenv("WATCHDOG_USEC", "2000")
	t.Setenv("WATCHDOG_PID", strconv.Itoa(os.Getpid()))
	n := newNotifier(t)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	var sick atomic.Bool
	asked, done := make(chan struct{}, 1), make(chan struct{})
	go func() {
		defer close(done)
		n.Feed(ctx, func() bool {
			if sick.Load() {
				select {
				case asked <- struct{}{}:
				default:
				}
				return false
			}
			return true
		})
	}()
	for range 3 {
		if got := m.receive(); got != "WATCHDOG=1" {
			t.Errorf("%q", got)
		}
	}
	sick.Store(true)
	<-asked
	if err := n.Status("sick"); err != nil {
		t.Fatal(err)
	}
	for m.receive() != "STATUS=sick" { // what was fed before
	}
	for range 3 {
		<-asked
	}
	if err := n.Status("still"); err != nil {
		t.Fatal(err)
	}
	if got := m.receive(); got != "STATUS=still" {
		t.Errorf("%q from a service that is not healthy", got)
	}
	cancel()
	<-done
}

func TestNew_Watchdog(t *testing.T) {
	t.Setenv("WATCHDOG_USEC", "1000")
	t.Setenv("WATCHDOG_PID", "1")
	newNotifier(t).Feed(t.Context(), func() bool { t.Error("it feeds another's watchdog"); return true })
	t.Setenv("WATCHDOG_USEC", "soon")
	t.Setenv("WATCHDOG_PID", "")
	if _, err := notify.New(); err == nil {
		t.Error(`WATCHDOG_USEC = "soon" is taken`)
	}
}
