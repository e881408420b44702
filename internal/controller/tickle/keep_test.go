package tickle

import (
	"context"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"
)

// keep runs Keep on the host until the returned call.
func (v *server) keep(path string) (stop func()) {
	ctx, cancel := context.WithCancel(v.t.Context())
	var wg sync.WaitGroup
	wg.Go(func() {
		_ = v.host.Do(func() error { Keep(ctx, floating4.Addr(), path, slog.New(slog.DiscardHandler)); return nil })
	})
	stop = func() { cancel(); wg.Wait() }
	v.t.Cleanup(stop)
	return stop
}

// The next host finds the clients in the file; those that live are not disturbed.
func TestKeep(t *testing.T) {
	s := newSite(t)
	path := filepath.Join(t.TempDir(), "connections")
	s.a.take()
	end := s.a.keep(path)
	c := s.connect(floating4.Addr())
	known := func() bool {
		b, err := os.ReadFile(path)
		return err == nil && strings.Contains(string(b), c.LocalAddr().String())
	}
	await(t, "the file has the client", known)
	end()
	s.a.keep(path)
	if c.isReset(500 * time.Millisecond) {
		t.Error("a client was sent away that has its server")
	}
	if err := s.Host("a").PowerOff(); err != nil {
		t.Fatal(err)
	}
	s.b.take()
	s.b.keep(path)
	areReset([]*client{c})
	await(t, "the file has no client any more", func() bool { return !known() })
}
