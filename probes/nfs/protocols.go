package nfs

import (
	"context"
	"net/netip"
	"strconv"
	"strings"
)

// Procedures of the port mapper (RFC 1833), of the mount protocol and of NFS 3 (RFC 1813).
const (
	portMapperPort = 111
	getPort        = 3
	getAddr        = 3 // in version 3, which IPv6 needs
	mountMount     = 1
	mountUnmount   = 3
	getAttr        = 1

	// maxPath is the longest path in the mount protocol.
	maxPath = 1024
)

// port asks the port mapper where a program listens.
func (p Probe) port(ctx context.Context, program, version uint32) (uint16, *Failure) {
	mapper := uint32(2)
	if p.Server.Is6() && !p.Server.Is4In6() {
		mapper = 3
	}
	fail := func(err error) *Failure {
		return &Failure{Stage: StagePortMapper, Port: portMapperPort, Program: program, Version: version, Err: err}
	}
	c, err := dial(ctx, p.network(), netip.AddrPortFrom(p.Server, portMapperPort), programPortMapper, mapper)
	if err != nil {
		return 0, fail(err)
	}
	defer c.close()
	var port uint64
	if mapper == 2 {
		protocol := uint32(6)
		if p.UDP {
			protocol = 17
		}
		d, err := c.call(ctx, getPort, encoder{}.numbers(program, version, protocol, 0))
		if err != nil {
			return 0, fail(err)
		}
		if port = uint64(d.number()); d.broken {
			return 0, fail(errGarbage)
		}
	} else {
		d, err := c.call(ctx, getAddr, encoder{}.numbers(program, version).opaque(p.network()+"6").opaque("").opaque(""))
		if err != nil {
			return 0, fail(err)
		}
		if port = universal(d.opaque()); d.broken {
			return 0, fail(errGarbage)
		}
	}
	if port == 0 || port > 1<<16-1 {
		return 0, &Failure{Stage: StageRegistration, Port: portMapperPort, Program: program, Version: version, Err: errNotRegistered}
	}
	return uint16(port), nil
}

// universal returns the port of an address like ::1.8.1, whose last two numbers are its
// bytes (RFC 5665 section 5.2.3), 0 for none.
func universal(address string) uint64 {
	f := strings.Split(address, ".")
	if len(f) < 3 {
		return 0
	}
	high, err := strconv.ParseUint(f[len(f)-2], 10, 8)
	low, err2 := strconv.ParseUint(f[len(f)-1], 10, 8)
	if err != nil || err2 != nil {
		return 0
	}
	return high<<8 | low
}

// mount asks for the handle of the directory, and has the server forget the client again.
func (p Probe) mount(ctx context.Context) (handle string, f *Failure) {
	const version = 3
	port, f := p.port(ctx, programMount, version)
	if f != nil {
		return "", f
	}
	f = &Failure{Stage: StageMount, Port: port, Program: programMount, Version: version}
	c, err := dial(ctx, p.network(), netip.AddrPortFrom(p.Server, port), programMount, version)
	if err != nil {
		f.Err = err
		return "", f
	}
	defer c.close()
	d, err := c.call(ctx, mountMount, encoder{}.opaque(p.Directory))
	if f.Status, f.Err = first(d, err); f.Status != 0 || f.Err != nil {
		return "", f
	}
	if handle = d.opaque(); d.broken || handle == "" {
		f.Err = errGarbage
		return "", f
	}
	if _, err := c.call(ctx, mountUnmount, encoder{}.opaque(p.Directory)); err != nil {
		f.Err = err
		return "", f
	}
	return handle, nil
}

// Of NFS 4.0 (RFC 7530).
const (
	compound      = 1
	opGetAttr     = 9
	opLookUp      = 15
	opPutRoot     = 24
	attributeType = 1 << 1
)

// walk goes from the root to the directory and asks for its type, all in one call.
func (p Probe) walk(ctx context.Context, c *client, port uint16, minor uint32, sequence encoder) *Failure {
	var names []string
	for name := range strings.SplitSeq(p.Directory, "/") {
		if name != "" {
			names = append(names, name)
		}
	}
	ops := len(names) + 2 + min(len(sequence), 1)
	args := append(encoder{}.numbers(0, minor, uint32(ops)), sequence...).numbers(opPutRoot)
	for _, name := range names {
		args = args.numbers(opLookUp).opaque(name)
	}
	d, err := c.call(ctx, compound, args.numbers(opGetAttr, 1, attributeType))
	f := &Failure{Stage: StageAttributes, Port: port, Version: 4}
	if f.Status, f.Err = first(d, err); f.Status == 0 && f.Err == nil {
		return nil
	}
	if f.Err == nil {
		d.opaque()
		if done := int(d.number()); done == ops-1 && f.Status == statusSecurity {
			return nil // it is exported, for Kerberos only
		} else if done < ops { // it ends at the operation that fails
			f.Stage = StageMount
		}
	}
	return f
}
