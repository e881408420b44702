// Package tcp looks whether something accepts connections at an address.
package tcp

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"time"

	"golang.org/x/sys/unix"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/probes/network"
)

// Probe connects, and hangs up without a word.
type Probe struct {
	Address netip.AddrPort
	// Host asks for the host alone: one that refuses the connection is there,
	// and that is all that matters.
	Host bool
}

// Look makes one connection.
func (p Probe) Look(ctx context.Context) error { return p.Converse(ctx, nil) }

// Converse is Look, and calls talk with the connection unless talk is nil. Reads and writes
// fail once ctx ends.
func (p Probe) Converse(ctx context.Context, talk func(net.Conn) error) error {
	if !p.Address.IsValid() {
		return futago.Errorf(futago.CodeInvalid, "a TCP probe has no address")
	}
	start := time.Now()
	if talk == nil && p.Address.Addr().Zone() == "" {
		return p.explain(knock(ctx, p.Address), start)
	}
	d := net.Dialer{KeepAlive: -1}
	c, err := d.DialContext(ctx, "tcp", p.Address.String())
	if err != nil {
		return p.explain(err, start)
	}
	defer c.Close() // it was accepted, whatever becomes of it now
	if talk == nil {
		return nil
	}
	defer context.AfterFunc(ctx, func() { _ = c.SetDeadline(time.Unix(1, 0)) })()
	return talk(c)
}

// explain turns the result of a connection attempt into the probe's.
func (p Probe) explain(err error, start time.Time) error {
	if err == nil {
		return nil
	}
	if errors.Is(err, unix.ECONNREFUSED) {
		if p.Host {
			return nil
		}
		return network.Refused(p.Address)
	}
	if e, ok := errors.AsType[net.Error](err); ok && e.Timeout() {
		return network.Silent(p.Address, time.Since(start))
	}
	return network.Unreachable(p.Address, err)
}
