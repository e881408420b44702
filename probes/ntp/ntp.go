// Package ntp checks that a time server is synchronised (RFC 4330).
package ntp

import (
	"cmp"
	"context"
	"encoding/binary"
	"math/rand/v2"
	"net"
	"net/netip"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/probes/network"
)

// Probe sends one client request.
type Probe struct {
	Server netip.AddrPort
}

type packet struct {
	Flags, Stratum            uint8
	_                         [10]byte
	ReferenceID               [4]byte
	_                         uint64
	Origin, Receive, Transmit uint64
}

const (
	clientV4       = 4<<3 | 3
	modeServer     = 4
	unsynchronised = 3 // a leap indicator
	unixEpoch      = 2_208_988_800
)

// Look fails unless the server responds and is synchronised.
func (p Probe) Look(ctx context.Context) error {
	_, _, err := p.Query(ctx)
	return err
}

// Query is Look, and returns how far the server's clock is ahead of this host's.
func (p Probe) Query(ctx context.Context) (offset time.Duration, stratum int, _ error) {
	sent := time.Now()
	r, err := p.exchange(ctx)
	switch code := string(r.ReferenceID[:]); {
	case err != nil:
		return 0, 0, futago.Errorf(futago.CodeUnavailable, "no response from time server %s", p.Server).Wrap(cmp.Or(ctx.Err(), network.Cause(err)))
	case r.Stratum == 0 && (code == "RATE" || code == "DENY" || code == "RSTR"):
		return 0, 0, futago.Errorf(futago.CodeForbidden, "time server %s refused the request (%s)", p.Server, code)
	case r.Flags>>6 == unsynchronised || r.Stratum == 0 || r.Stratum > 15 || r.Transmit == 0:
		return 0, 0, futago.Errorf(futago.CodeUnavailable, "time server %s is not synchronised", p.Server)
	}
	return (difference(r.Receive, sent) + difference(r.Transmit, time.Now())) / 2, int(r.Stratum), nil
}

// difference subtracts modulo 2^64, so it stays correct when timestamps wrap in 2036.
func difference(timestamp uint64, t time.Time) time.Duration {
	own := uint64(t.Unix()+unixEpoch)<<32 | uint64(t.Nanosecond())<<32/1e9
	return time.Duration(float64(int64(timestamp-own)) / (1 << 32) * 1e9)
}

func (p Probe) exchange(ctx context.Context) (reply packet, err error) {
	c, err := new(net.Dialer).DialContext(ctx, "udp", p.Server.String())
	if err != nil {
		return reply, err
	}
	defer c.Close()
	defer context.AfterFunc(ctx, func() { _ = c.Close() })()
	nonce := rand.Uint64()
	err = binary.Write(c, binary.BigEndian, packet{Flags: clientV4, Transmit: nonce})
	for buf, n := make([]byte, 512), 0; err == nil; {
		n, err = c.Read(buf)
		if used, _ := binary.Decode(buf[:n], binary.BigEndian, &reply); used > 0 && reply.Origin == nonce && reply.Flags&7 == modeServer {
			break
		}
	}
	return reply, err
}
