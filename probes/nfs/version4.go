package nfs

import (
	"context"
	"crypto/rand"
	"errors"
	"net/netip"
)

const standardPort = 2049

// tryVersion4 returns another verdict, and true, if the version 3 check failed because the
// export is for version 4 only, or the whole server is and therefore needs no port mapper.
func (p Probe) tryVersion4(ctx context.Context, f *Failure) (*Failure, bool) {
	if p.Version != 0 || p.UDP || f.Version == 4 || ctx.Err() != nil {
		return nil, false
	}
	p.Version = 4
	if f.Stage == StageMount && f.Status != 0 {
		return nil, p.look(ctx) == nil
	}
	if f.Program != programNFS {
		return nil, false
	}
	c, err := dial(ctx, "tcp", netip.AddrPortFrom(p.Server, standardPort), programNFS, 3)
	if err != nil {
		return nil, false
	}
	defer c.close()
	_, err = c.call(ctx, 0, nil)
	if e, _ := errors.AsType[rpcError](err); e.lowest != 4 {
		return nil, false
	}
	c.version = 4
	return p.lookUp(ctx, c, standardPort), true
}

// Operations of NFS 4.1 (RFC 8881, section 18).
const (
	opExchangeID     = 42
	opCreateSession  = 43
	opDestroySession = 44
	opSequence       = 53
	opDestroyClient  = 57
)

// lookUp checks the directory with the lowest minor version that the server has.
func (p Probe) lookUp(ctx context.Context, c *client, port uint16) *Failure {
	f := p.walk(ctx, c, port, 0, nil)
	for minor := uint32(1); f != nil && f.Status == statusMinorVersion && minor <= 2; minor++ {
		f = p.walkInSession(ctx, c, port, minor)
	}
	return f
}

// walkInSession opens the session that minor versions require, and leaves no state behind.
func (p Probe) walkInSession(ctx context.Context, c *client, port uint16, minor uint32) *Failure {
	// one performs a single operation and returns the first n bytes of its result.
	one := func(op uint32, args encoder, n uint32) (encoder, *Failure) {
		d, err := c.call(ctx, compound, append(encoder{}.numbers(0, minor, 1, op), args...))
		f := &Failure{Stage: StageAttributes, Port: port, Version: 4}
		f.Status, f.Err = first(d, err)
		if f.Status != 0 || f.Err != nil {
			return nil, f
		}
		d.opaque()
		d.take(12) // count, operation, status
		if result := append(encoder{}, d.take(n)...); !d.broken {
			return result, nil
		}
		f.Err = errGarbage
		return nil, f
	}
	client, f := one(opExchangeID, encoder{}.numbers(0, 1).opaque("futago "+rand.Text()).numbers(0, 0, 0), 12) // ID and sequence
	if f != nil {
		return f
	}
	defer func() { _, _ = one(opDestroyClient, client[:8], 0) }()
	channel := []uint32{0, 8192, 8192, 1024, 64, 1, 0}
	session, f := one(opCreateSession, client.numbers(0).numbers(channel...).numbers(channel...).numbers(0x40000000, 1, 0), 16)
	if f != nil {
		return f
	}
	defer func() { _, _ = one(opDestroySession, session, 0) }()
	return p.walk(ctx, c, port, minor, append(encoder{}.numbers(opSequence), session...).numbers(1, 0, 0, 0))
}
