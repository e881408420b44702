package watchdog

import (
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"go.uber.org/goleak"
	"golang.org/x/sys/unix"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/test/tier"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// deviceVar names a watchdog that TestDevice may use. When the test fails the
// machine restarts, so it belongs into a virtual one.
const deviceVar = "FUTAGO_TEST_WATCHDOG"

func TestDevice(t *testing.T) {
	tier.Lab(t)
	path := os.Getenv(deviceVar)
	if path == "" {
		tier.Lacks(t, "a watchdog device, which %s would name", deviceVar)
	}
	const timeout = 3 * time.Second
	d, err := Open(path, timeout)
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("%s, timeout %s", d.Name(), d.Timeout())
	if d.Name() == "" || d.Timeout() != timeout {
		t.Errorf("device %q has a timeout of %s", d.Name(), d.Timeout())
	}
	if _, err := Open(path, timeout); futago.CodeOf(err) != futago.CodeConflict {
		t.Errorf("a second Open: %v", err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 2*timeout)
	defer cancel()
	if err := d.Feed(ctx, func() bool { return true }); err != nil {
		t.Error(err)
	}
	if err := d.Close(); err != nil {
		t.Error(err)
	}
	time.Sleep(2 * timeout) // it has stopped
}

func TestOpen_Fails(t *testing.T) {
	file := filepath.Join(t.TempDir(), "disk")
	if err := os.WriteFile(file, []byte("precious"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		path    string
		timeout time.Duration
		code    futago.Code
		action  string
	}{
		{filepath.Join(t.TempDir(), "watchdog"), time.Minute, futago.CodeNotFound, "modprobe softdog"},
		{file, time.Minute, futago.CodeInvalid, "/dev/watchdog"},
		{"/dev/watchdog", 1500 * time.Millisecond, futago.CodeInvalid, "whole seconds"},
		{"/dev/watchdog", 0, futago.CodeInvalid, "whole seconds"},
	} {
		d, err := Open(c.path, c.timeout)
		if d != nil || futago.CodeOf(err) != c.code || !strings.Contains(err.Error(), c.action) {
			t.Errorf("Open(%s, %s): %v", c.path, c.timeout, err)
		}
	}
	if b, err := os.ReadFile(file); err != nil || string(b) != "precious" {
		t.Errorf("it wrote to what is no watchdog: %q, %v", b, err)
	}
	if err := openError("/dev/watchdog", unix.EBUSY); futago.CodeOf(err) != futago.CodeConflict {
		t.Error(err)
	}
}

// A pipe stands for the device where only writes matter. TestDevice has a real one.
func TestFeed(t *testing.T) {
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	d := &Device{f: w, name: "pipe", timeout: 4 * time.Millisecond}
	fed := make([]byte, 3)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	var asks, sick atomic.Int64
	done := make(chan error)
	go func() {
		done <- d.Feed(ctx, func() bool {
			if asks.Add(1) > 3 && sick.Add(1) == 3 {
				cancel()
			}
			return sick.Load() == 0
		})
	}()
	if _, err := io.ReadFull(r, fed); err != nil || strings.ContainsRune(string(fed), 'V') {
		t.Errorf("fed with %q, %v", fed, err)
	}
	if err := <-done; err != nil {
		t.Error(err)
	}
	if err := d.Close(); err != nil {
		t.Error(err)
	}
	// Nothing while it was sick, then the good-bye that stops a watchdog.
	if b, err := io.ReadAll(r); err != nil || string(b) != "V" {
		t.Errorf("after the end: %q, %v", b, err)
	}
	if err := d.Feed(t.Context(), func() bool { return true }); !errors.Is(err, os.ErrClosed) {
		t.Errorf("feeding a closed one: %v", err)
	}
}
