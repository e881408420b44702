// Package link is the way between the hosts of a cluster: TCP ports with mutual
// TLS that only members may use, each for several protocols. Managers have one
// port, their controllers another.
package link

import (
	"context"
	"crypto/tls"
	"errors"
	"io"
	"log/slog"
	"maps"
	"net"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/dial"
	"github.com/futago/futago/internal/host/loglimit"
	"github.com/futago/futago/internal/host/quietconn"
)

// The protocols, chosen by ALPN.
const (
	Raft     = "futago-raft/1"
	Traps    = "futago-traps/1"
	Requests = "http/1.1"
)

// handshakeTimeout bounds the TLS handshake of either end.
const handshakeTimeout = 5 * time.Second

// Dialer connects to the other members. It is safe for concurrent use.
type Dialer struct {
	cluster string
	keys    *member.Keys
	book    atomic.Pointer[dial.Book]

	mu      sync.Mutex // guards what follows
	addrs   map[futago.MemberID]string
	further map[futago.MemberID][]string
}

// NewDialer returns a Dialer for the members at the given addresses (host:port).
func NewDialer(clusterID string, keys *member.Keys, addrs map[futago.MemberID]string) *Dialer {
	d := &Dialer{cluster: clusterID, keys: keys, addrs: map[futago.MemberID]string{}, further: map[futago.MemberID][]string{}}
	maps.Copy(d.addrs, addrs)
	return d
}

// UseBook makes the Dialer use the members' last known addresses while DNS is down.
func (d *Dialer) UseBook(b *dial.Book) { d.book.Store(b) }

// SetAddress tells where a member is, from now on.
func (d *Dialer) SetAddress(m futago.MemberID, addr string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.addrs[m] = addr
}

// DialAt connects to a member at one of its addresses.
func (d *Dialer) DialAt(ctx context.Context, m futago.MemberID, addr, proto string) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, handshakeTimeout)
	defer cancel()
	raw, err := d.book.Load().Via(net.Dialer{})(ctx, "tcp", addr)
	if err != nil {
		return nil, err
	}
	c := tls.Client(quietconn.Wrap(raw), d.keys.PeerTLS(d.cluster, m, proto))
	if err := c.HandshakeContext(ctx); err != nil {
		_ = raw.Close()
		return nil, err
	}
	return c, nil
}

// Options of a Link.
type Options struct {
	// Address to listen on.
	Address string
	Node    member.Node
	Keys    *member.Keys
	// Members are where the others listen for the same protocols.
	Members map[futago.MemberID]string
	// Protocols that are served here.
	Protocols []string
	Logger    *slog.Logger
}

// Link is one port, and the way to the same port of the others.
type Link struct {
	*Dialer
	log     *slog.Logger
	ln      net.Listener
	refused *loglimit.Log

	handlers  *http.ServeMux           // see Handle
	accepted  map[string]chan net.Conn // by protocol; never changed
	done      chan struct{}
	closeOnce sync.Once
	wg        sync.WaitGroup
}

// Listen opens the port.
func Listen(ctx context.Context, o Options) (*Link, error) {
	var lc net.ListenConfig
	ln, err := lc.Listen(ctx, "tcp", o.Address)
	if err != nil {
		return nil, err
	}
	l := &Link{
		Dialer: NewDialer(o.Node.ClusterID, o.Keys, o.Members),
		log:    o.Logger.With("component", "link"), ln: ln, refused: loglimit.New(time.Now), handlers: http.NewServeMux(), accepted: map[string]chan net.Conn{}, done: make(chan struct{}),
	}
	for _, p := range o.Protocols {
		l.accepted[p] = make(chan net.Conn)
	}
	l.wg.Go(l.accept)
	return l, nil
}

// Addr is the address that the link listens on.
func (l *Link) Addr() net.Addr { return l.ln.Addr() }

// Close closes the port and waits for the accepting goroutines. Connections
// handed out belong to their takers.
func (l *Link) Close() error {
	var err error
	l.closeOnce.Do(func() {
		close(l.done)
		err = l.ln.Close()
		l.wg.Wait()
	})
	return err
}

func (l *Link) accept() {
	cfg := l.keys.PeerTLS(l.cluster, "", slices.Sorted(maps.Keys(l.accepted))...)
	for {
		c, err := l.ln.Accept()
		if err != nil {
			if errors.Is(err, net.ErrClosed) {
				return
			}
			l.log.Warn("cannot accept a member connection", "err", err)
			select {
			case <-time.After(50 * time.Millisecond): // out of file descriptors, most likely
			case <-l.done:
				return
			}
			continue
		}
		l.wg.Go(func() { l.handshake(tls.Server(quietconn.Wrap(c), cfg)) })
	}
}

func (l *Link) handshake(c *tls.Conn) {
	ctx, cancel := context.WithTimeout(context.Background(), handshakeTimeout)
	defer cancel()
	stop := context.AfterFunc(ctx, func() { _ = c.Close() })
	err := c.HandshakeContext(ctx)
	stop()
	if err != nil {
		remote := c.RemoteAddr().String()
		if errors.Is(err, io.EOF) { // a TCP check, such as the other manager's
			l.log.Debug("member link closed without a handshake", "remote", remote)
		} else if left, ok := l.refused.Due(remote + err.Error()); ok {
			l.log.Warn("member link refused", "remote", remote, "err", err, "repeated", left)
		}
		_ = c.Close()
		return
	}
	to, ok := l.accepted[c.ConnectionState().NegotiatedProtocol]
	if !ok {
		to = l.accepted[Requests] // a client that names no protocol
	}
	select {
	case to <- c:
	case <-ctx.Done(): // nobody serves now; the other end dials again
		_ = c.Close()
	case <-l.done:
		_ = c.Close()
	}
}

// Accept waits for a connection with the given protocol, until ctx ends or the
// link is closed ([net.ErrClosed]).
func (l *Link) Accept(ctx context.Context, proto string) (net.Conn, error) {
	select {
	case c := <-l.accepted[proto]:
		return c, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	case <-l.done:
		return nil, net.ErrClosed
	}
}

// TurnAway closes what comes with the given protocol, until ctx ends.
func (l *Link) TurnAway(ctx context.Context, proto string) {
	for {
		c, err := l.Accept(ctx, proto)
		if err != nil {
			return
		}
		_ = c.Close()
	}
}
