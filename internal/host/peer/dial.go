package peer

import (
	"context"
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
