package tasktest

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"sync"
	"time"
)

// network is what managers reach by channels and destinations. Nothing leaves the process.
type network struct {
	mu        sync.Mutex
	listeners map[string]*listener
	servers   []*http.Server
}

// Listen accepts the connections to host:port, until the listener or the simulation is closed.
// Other addresses refuse connections.
func (s *Sim) Listen(address string) net.Listener {
	n, l := &s.network, &listener{conns: make(chan net.Conn)}
	l.open, l.cancel = context.WithCancel(context.Background())
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.listeners == nil {
		n.listeners = map[string]*listener{}
	} else if old := n.listeners[address]; old != nil {
		old.cancel()
	}
	n.listeners[address] = l
	return l
}

// Serve answers the requests to http://host/.
func (s *Sim) Serve(host string, handler http.HandlerFunc) {
	server, l := &http.Server{Handler: handler, ErrorLog: log.New(io.Discard, "", 0)}, s.Listen(host+":80")
	s.network.servers = append(s.network.servers, server)
	go func() { _ = server.Serve(l) }() // until the listener is closed
}

func (n *network) close() {
	for _, server := range n.servers {
		_ = server.Close()
	}
	for _, l := range n.listeners {
		l.cancel()
	}
}

func (p *process) dial(ctx context.Context, _, address string) (net.Conn, error) {
	n, refused := &p.sim.network, fmt.Errorf("dial %s: connection refused", address)
	n.mu.Lock()
	l := n.listeners[address]
	n.mu.Unlock()
	if l == nil || p.ctx.Err() != nil {
		return nil, refused
	}
	clientIn, serverOut := net.Pipe()
	serverIn, clientOut := net.Pipe()
	select {
	case l.conns <- conn{serverIn, serverOut}:
		return conn{clientIn, clientOut}, nil
	case <-l.open.Done():
		return nil, refused
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

type listener struct {
	conns  chan net.Conn
	open   context.Context
	cancel context.CancelFunc
}

func (l *listener) Accept() (net.Conn, error) {
	select {
	case c := <-l.conns:
		return c, nil
	case <-l.open.Done():
		return nil, net.ErrClosed
	}
}

func (l *listener) Close() error { l.cancel(); return nil }
func (*listener) Addr() net.Addr { return &net.TCPAddr{} }

// conn has a pipe for each direction, so that one can be closed alone.
type conn struct {
	net.Conn // for reading
	out      net.Conn
}

func (c conn) Write(b []byte) (int, error)        { return c.out.Write(b) }
func (c conn) CloseWrite() error                  { return c.out.Close() }
func (c conn) Close() error                       { return errors.Join(c.Conn.Close(), c.out.Close()) }
func (c conn) SetWriteDeadline(t time.Time) error { return c.out.SetWriteDeadline(t) }
func (c conn) SetDeadline(t time.Time) error {
	return errors.Join(c.SetReadDeadline(t), c.SetWriteDeadline(t))
}
