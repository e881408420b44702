package manager

import (
	"crypto/tls"
	"net"
	"runtime"
	"sync/atomic"
)

// handshakes is a listener for HTTPS whose handshakes take turns at the processor. When thousands of
// agents connect at once, each handshake would else wait for all others between its steps, until its client
// gives up, and so would every change that the managers make meanwhile.
type handshakes struct {
	net.Listener
	with  *tls.Config
	turns chan struct{} // one element for each that has its turn
}

func newHandshakes(ln net.Listener, with *tls.Config) *handshakes {
	return &handshakes{ln, with, make(chan struct{}, runtime.GOMAXPROCS(0))}
}

// Accept implements [net.Listener].
func (h *handshakes) Accept() (net.Conn, error) {
	c, err := h.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return tls.Server(&greeted{Conn: c, turns: h.turns}, h.with), nil
}

// greeted is a connection that has its turn whenever something has come from the client, until it waits for
// more or has answered for the first time: most of the work is done then.
type greeted struct {
	net.Conn
	turns    chan struct{}
	turn     atomic.Bool // it has one
	answered atomic.Bool
}

func (g *greeted) Read(b []byte) (int, error) {
	if g.answered.Load() {
		return g.Conn.Read(b)
	}
	g.leave()
	n, err := g.Conn.Read(b)
	if err == nil {
		g.turns <- struct{}{}
		g.turn.Store(true)
	}
	return n, err
}

func (g *greeted) Write(b []byte) (int, error) {
	if !g.answered.Swap(true) {
		defer g.leave()
	}
	return g.Conn.Write(b)
}

// Close may come at any time, and the goroutine that has the turn writes or closes afterwards.
func (g *greeted) Close() error {
	g.leave()
	return g.Conn.Close()
}

// NetConn returns the connection itself.
func (g *greeted) NetConn() net.Conn { return g.Conn }

func (g *greeted) leave() {
	if g.turn.Swap(false) {
		<-g.turns
	}
}
