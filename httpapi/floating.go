package httpapi

import (
	"context"
	"net"
	"net/http"
	"net/netip"
	"slices"
	"sync"
	"time"
)

// departurePatience is how long a planned transfer waits for the clients at a floating address.
const departurePatience = time.Second

// Floating knows the clients whose replies would be lost if the floating addresses moved now.
// It only ever delays the start of a planned transfer, and has no part in leases.
type Floating struct {
	addresses []netip.Prefix

	mu sync.Mutex // guards the rest
	// held has a channel for each connection with such a client. Both are closed together.
	held map[net.Conn]chan struct{}
	// leaving is closed while transfers is not 0.
	leaving   chan struct{}
	transfers int
}

func newFloating(addresses []netip.Prefix) *Floating {
	return &Floating{addresses: addresses, held: map[net.Conn]chan struct{}{}, leaving: make(chan struct{})}
}

type floatingConnKey struct{}

// ConnContext is for the [http.Server] of [API.Handler].
func (f *Floating) ConnContext(ctx context.Context, c net.Conn) context.Context {
	local, isTCP := c.LocalAddr().(*net.TCPAddr)
	if !isTCP {
		return ctx
	}
	address := local.AddrPort().Addr().Unmap().WithZone("")
	if !slices.ContainsFunc(f.addresses, func(p netip.Prefix) bool { return p.Addr() == address }) {
		return ctx
	}
	return context.WithValue(ctx, floatingConnKey{}, c)
}

// ConnState is for the same server.
func (f *Floating) ConnState(c net.Conn, state http.ConnState) {
	if state != http.StateClosed && state != http.StateHijacked {
		return
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	closed := f.held[c]
	if closed != nil {
		close(closed)
		delete(f.held, c)
	}
}

// floatingConn returns a request's connection if that is to a floating address, and otherwise nil.
func floatingConn(ctx context.Context) net.Conn {
	c, _ := ctx.Value(floatingConnKey{}).(net.Conn)
	return c
}

// hold makes a planned transfer wait for a request's reply, which ends its connection. The
// returned channel is closed when a transfer begins. It is nil at other addresses.
func (f *Floating) hold(w http.ResponseWriter, r *http.Request) <-chan struct{} {
	c := floatingConn(r.Context())
	if c == nil {
		return nil
	}
	w.Header().Set("Connection", "close")
	f.mu.Lock()
	defer f.mu.Unlock()
	isOpen := r.Context().Err() == nil
	if f.held[c] == nil && isOpen {
		f.held[c] = make(chan struct{})
	}
	return f.leaving
}

// Depart interrupts the waits at floating addresses, and returns once their clients have their replies,
// or after a second. No further wait begins there until done is called.
func (f *Floating) Depart(ctx context.Context) (done func()) {
	ctx, cancel := context.WithTimeout(ctx, departurePatience)
	defer cancel()
	for _, closed := range f.beginTransfer() {
		select {
		case <-closed:
		case <-ctx.Done():
		}
	}
	return f.endTransfer
}

func (f *Floating) beginTransfer() (held []chan struct{}) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.transfers == 0 {
		close(f.leaving)
	}
	f.transfers++
	for _, closed := range f.held {
		held = append(held, closed)
	}
	return held
}

func (f *Floating) endTransfer() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.transfers--
	if f.transfers == 0 {
		f.leaving = make(chan struct{})
		clear(f.held) // those that are left have had their second
	}
}
