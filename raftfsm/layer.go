package raftfsm

import (
	"context"
	"errors"
	"net"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/futago/futago/internal/cluster/link"
	"github.com/futago/futago/internal/futago"
)

// raftLayer is raft's view of the link. Server addresses are member names, so
// that the Raft configuration never changes when a host gets another address.
// Each start of Raft needs a layer of its own, for Raft closes it.
//
// Closing it closes the connections too, those that were accepted and those that
// were made: the library leaves both open, and a member may start Raft many times.
type raftLayer struct {
	link   *link.Link
	member futago.MemberID
	open   context.Context //nolint:containedctx // net.Listener has no context to pass
	close  context.CancelFunc

	mu    sync.Mutex // guards conns
	conns map[*layerConn]struct{}
}

// layerConn is one of a layer's connections.
type layerConn struct {
	net.Conn
	layer *raftLayer
}

// Close implements [net.Conn].
func (c *layerConn) Close() error {
	c.layer.mu.Lock()
	delete(c.layer.conns, c)
	c.layer.mu.Unlock()
	return c.Conn.Close()
}

func newRaftLayer(l *link.Link, member futago.MemberID) *raftLayer {
	r := &raftLayer{link: l, member: member, conns: map[*layerConn]struct{}{}}
	r.open, r.close = context.WithCancel(context.Background())
	return r
}

// keep makes c one of the layer's, or closes it when the layer is closed.
func (r *raftLayer) keep(c net.Conn) (net.Conn, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.open.Err() != nil {
		return nil, errors.Join(net.ErrClosed, c.Close())
	}
	k := &layerConn{c, r}
	r.conns[k] = struct{}{}
	return k, nil
}

// Accept implements [net.Listener].
func (r *raftLayer) Accept() (net.Conn, error) {
	c, err := r.link.Accept(r.open, link.Raft)
	if err != nil {
		return nil, net.ErrClosed
	}
	return r.keep(c)
}

// Close implements [net.Listener].
func (r *raftLayer) Close() error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.open.Err() != nil {
		return nil
	}
	r.close()
	for c := range r.conns {
		_ = c.Conn.Close() // nothing more is sent on it
	}
	clear(r.conns)
	return nil
}

// memberAddr makes a member's name its address.
type memberAddr futago.MemberID

func (memberAddr) Network() string  { return "futago" }
func (m memberAddr) String() string { return string(m) }

// Addr implements [net.Listener].
func (r *raftLayer) Addr() net.Addr { return memberAddr(r.member) }

// Dial implements [raft.StreamLayer].
func (r *raftLayer) Dial(address raft.ServerAddress, timeout time.Duration) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	m, path := pathOf(address)
	c, err := r.link.DialPath(ctx, m, path, link.Raft)
	if err != nil {
		return nil, err
	}
	return r.keep(c)
}
