package peer

import (
	"context"
	"crypto/tls"
	"net"
)

// DialFunc opens a connection.
type DialFunc func(ctx context.Context, network, address string) (net.Conn, error)

type dialKey struct{}

// WithDial replaces the network of [Dial] in a simulation. Nil leaves the real one.
func WithDial(ctx context.Context, dial DialFunc) context.Context {
	return context.WithValue(ctx, dialKey{}, dial)
}

// Dial connects to a directory or provider.
func Dial(ctx context.Context, network, address string) (net.Conn, error) {
	dial, _ := ctx.Value(dialKey{}).(DialFunc)
	if dial == nil {
		dial = new(net.Dialer).DialContext
	}
	return dial(ctx, network, address)
}

// CloseWrite ends what is sent over a connection. With TLS it also closes TCP for writing, because
// some servers, such as those built on Netty, ignore TLS's own notice.
func CloseWrite(conn net.Conn) error {
	switch c := conn.(type) {
	case *tls.Conn:
		if err := c.CloseWrite(); err != nil {
			return err
		}
		_ = CloseWrite(c.NetConn()) // a server that has obeyed the notice may be gone, and reading shows a reset
	case interface{ CloseWrite() error }:
		return c.CloseWrite()
	}
	return nil
}
