package link

import (
	"context"
	"errors"
	"net"
	"net/http"
	"sync"
	"time"

	"github.com/futago/futago/internal/futago"
)

// idleTimeout is how long a connection for requests is kept without one.
const idleTimeout = 2 * time.Minute

// Client returns a client for requests to member m. The URLs' scheme is https,
// their host does not matter.
func (d *Dialer) Client(m futago.MemberID) *http.Client {
	return client(func(ctx context.Context) (net.Conn, error) { return d.Dial(ctx, m, Requests) })
}

// ClientAt returns a client for requests to member m at one of its addresses.
func (d *Dialer) ClientAt(m futago.MemberID, addr string) *http.Client {
	return client(func(ctx context.Context) (net.Conn, error) { return d.DialAt(ctx, m, addr, Requests) })
}

func client(dial func(ctx context.Context) (net.Conn, error)) *http.Client {
	return &http.Client{Transport: &http.Transport{
		DialTLSContext:      func(ctx context.Context, _, _ string) (net.Conn, error) { return dial(ctx) },
		MaxIdleConnsPerHost: 16, IdleConnTimeout: idleTimeout / 2,
	}}
}

// ServeHTTP answers the others' requests until ctx ends. On return nothing is
// answered any more, on no connection: whoever comes next speaks for this member, and
// an answer of the past would be taken for evidence of the present (docs/guide/third-vote.md, R8).
func (l *Link) ServeHTTP(ctx context.Context, h http.Handler) error {
	var running sync.RWMutex // held while a request is answered
	over := false
	srv := &http.Server{ReadHeaderTimeout: handshakeTimeout, IdleTimeout: idleTimeout}
	srv.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		// These speak for the host and not for whoever serves now, and may take long.
		if always, pattern := l.handlers.Handler(r); pattern != "" {
			always.ServeHTTP(w, r)
			return
		}
		running.RLock()
		defer running.RUnlock()
		if over {
			w.Header().Set("Connection", "close")
			http.Error(w, "this member's replica is closed", http.StatusServiceUnavailable)
			return
		}
		h.ServeHTTP(w, r)
	})
	defer func() {
		_ = srv.Close() // closes the connections, which ends what is being answered
		running.Lock()
		defer running.Unlock()
		over = true
	}()
	// Serve returns when the listener sees the end of ctx.
	err := srv.Serve(&listener{l, ctx})
	if errors.Is(err, http.ErrServerClosed) || ctx.Err() != nil {
		return nil
	}
	return err
}

// listener ends with its server and not with the link, which outlives it.
type listener struct {
	l   *Link
	ctx context.Context //nolint:containedctx // net.Listener has no context to pass
}

func (s *listener) Accept() (net.Conn, error) {
	c, err := s.l.Accept(s.ctx, Requests)
	if err != nil {
		return nil, http.ErrServerClosed
	}
	return c, nil
}

// Close does nothing: the port belongs to the Link.
func (s *listener) Close() error   { return nil }
func (s *listener) Addr() net.Addr { return s.l.Addr() }
