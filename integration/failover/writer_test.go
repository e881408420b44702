package failover

import (
	"context"
	"errors"
	"net"
	"net/http"
	"sync"
	"testing"
	"time"

	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
)

// How long a writer waits for a connection and for an answer. Then it drops the
// connection, as a person reloads a page, so that what is measured is the
// service and not the patience of a client's TCP.
const (
	connectPatience = 25 * time.Millisecond
	answerPatience  = 250 * time.Millisecond
)

// writer makes one change after the other at one address, a few milliseconds
// apart, and notes when each was acknowledged. It is not sent on to the leader.
type writer struct {
	cfg    client.Config
	path   string // of a user that is its alone
	cancel context.CancelFunc
	wg     sync.WaitGroup

	mu    sync.Mutex // guards what follows
	conns []net.Conn
	acks  []time.Time
	why   error // the newest change failed
}

func startWriter(t *testing.T, cfg client.Config, user string) *writer {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	w := &writer{path: "/api/v1/users/" + user, cancel: cancel}
	dial := cfg.Dial
	cfg.StayPut, cfg.Timeout = true, answerPatience
	cfg.Dial = func(ctx context.Context, network, address string) (net.Conn, error) {
		ctx, cancel := context.WithTimeout(ctx, connectPatience)
		defer cancel()
		conn, err := dial(ctx, network, address)
		if err == nil {
			w.mu.Lock()
			w.conns = append(w.conns, conn)
			w.mu.Unlock()
		}
		return conn, err
	}
	w.cfg = cfg
	c, err := client.New(cfg)
	must(t, err)
	w.wg.Go(func() { w.run(ctx, c) })
	return w
}

func (w *writer) run(ctx context.Context, c *client.Client) {
	roles := []futago.Role{futago.RoleViewer, futago.RoleOperator}
	for i := 0; ctx.Err() == nil; i++ {
		err := c.Do(ctx, http.MethodPut, w.path, "", map[string]futago.Role{"role": roles[i%2]}, nil)
		w.mu.Lock()
		if w.why = err; err == nil {
			w.acks = append(w.acks, time.Now())
		}
		w.mu.Unlock()
		if _, answered := errors.AsType[*futago.Error](err); err != nil && (!answered || futago.CodeOf(err) == futago.CodeUnavailable || futago.CodeOf(err) == futago.CodeUnknown) {
			w.hangUp()
			if fresh, err := client.New(w.cfg); err == nil {
				c = fresh
			}
		}
		select {
		case <-ctx.Done():
		case <-time.After(2 * time.Millisecond):
		}
	}
	w.hangUp()
}

// hangUp closes every connection, those too on which an answer is outstanding.
func (w *writer) hangUp() {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, c := range w.conns {
		c.Close()
	}
	w.conns = nil
}

// last is when the newest change was acknowledged, zero for never, and why the
// newest one was not.
func (w *writer) last() (at time.Time, why error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if n := len(w.acks); n > 0 {
		at = w.acks[n-1]
	}
	return at, w.why
}

// stop ends the writer and returns when its changes were acknowledged.
func (w *writer) stop() []time.Time {
	w.cancel()
	w.wg.Wait()
	return w.acks
}
