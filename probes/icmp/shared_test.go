package icmp

import (
	"context"
	"net/netip"
	"os"
	"sync"
	"testing"
	"time"

	"github.com/futago/futago/integration/lab"
)

func TestSharedSocket(t *testing.T) {
	for kind, groups := range map[string]string{"raw": "1 0", "datagram": "0 0"} {
		t.Run(kind, func(t *testing.T) {
			l := lab.New(t, lab.Config{Hosts: []string{"a", "b"}})
			a, b := l.Host("a"), l.Host("b")
			err := a.Do(func() error { return os.WriteFile("/proc/sys/net/ipv4/ping_group_range", []byte(groups), 0o600) })
			if err != nil {
				t.Fatal(err)
			}
			checkSharedSocket(t, a, &sharedSocket{family: v4}, b.Addr())
			checkSharedSocket(t, a, &sharedSocket{family: v6}, b.Addr6())
		})
	}
}

// checkSharedSocket wants a host answered through the socket, and also while silent hosts fill it.
func checkSharedSocket(t *testing.T, from *lab.Host, s *sharedSocket, healthy netip.Addr) {
	t.Helper()
	echo := func(ctx context.Context, to netip.Addr, limit time.Duration) error {
		ctx, cancel := context.WithTimeout(ctx, limit)
		defer cancel()
		return from.Do(func() error {
			_, err := s.echo(ctx, to)
			return err
		})
	}
	waiting := func() int {
		s.mu.Lock()
		defer s.mu.Unlock()
		return len(s.waiting)
	}
	for try := 1; echo(t.Context(), healthy, 100*time.Millisecond) != nil; try++ { // a new IPv6 address is late
		if try == 100 {
			t.Fatalf("%s does not answer", healthy)
		}
	}
	file := s.file
	if file == nil || s.room == 0 {
		t.Fatal("the request did not use the shared socket")
	}
	defer file.SetReadDeadline(time.Unix(1, 0)) //nolint:errcheck // goleak reports a reader that stays

	s.room = 4
	silent := healthy
	for range 40 {
		silent = silent.Next()
	}
	ctx, stop := context.WithCancel(t.Context())
	var requests sync.WaitGroup
	defer requests.Wait()
	defer stop()
	for range 2 * s.room {
		requests.Go(func() {
			if echo(ctx, silent, time.Minute) == nil {
				t.Errorf("%s has answered", silent)
			}
		})
	}
	for try := 0; try < 1000 && waiting() < s.room; try++ {
		time.Sleep(10 * time.Millisecond)
	}
	err := echo(ctx, healthy, 10*time.Second)
	if err != nil || waiting() != s.room {
		t.Errorf("got %v with %d requests in the socket, want an answer with %d", err, waiting(), s.room)
	}
}
