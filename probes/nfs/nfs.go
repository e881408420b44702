// Package nfs looks whether an NFS server exports a directory and answers for it, in
// versions 3 and 4. Nothing is mounted on this host.
package nfs

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/probes/network"
)

// Probe does what a client does before it uses a directory.
type Probe struct {
	Server netip.Addr
	// Port is that of NFS; 0 has the port mapper asked. Version 3 needs a port mapper in
	// any case, for the mount protocol.
	Port uint16
	// Directory is the exported one, from the root of the server's file system. Version 4
	// has it where the server shows it, as a rule at the same place.
	Directory string
	// Version is 3 or 4; 0 is 3 where the server has it, and 4 where it has not.
	Version int
	// UDP uses it in place of TCP. Version 4 has TCP alone.
	UDP bool
}

// OwnAddress is one of this host's, which others reach it by; the zero Addr for none. A
// server that exports to its network does not always export to 127.0.0.1.
func OwnAddress() (own netip.Addr) {
	list, err := net.InterfaceAddrs()
	if err != nil {
		return own
	}
	for _, a := range list {
		p, err := netip.ParsePrefix(a.String())
		if err == nil && p.Addr().IsGlobalUnicast() && (!own.IsValid() || own.Is6() && p.Addr().Is4()) {
			own = p.Addr()
		}
	}
	return own
}

// Programs and versions.
const (
	programPortMapper = 100000
	programNFS        = 100003
	programMount      = 100005
)

// Look finds the directory and asks for its attributes. What is wrong, the wrapped
// [Failure] tells programs.
func (p Probe) Look(ctx context.Context) error {
	switch {
	case !p.Server.IsValid():
		return futago.Errorf(futago.CodeInvalid, "an NFS probe has no address")
	case !strings.HasPrefix(p.Directory, "/") || len(p.Directory) > maxPath:
		return futago.Errorf(futago.CodeInvalid, "%q is no directory that a server could export", p.Directory)
	case p.Version != 0 && p.Version != 3 && p.Version != 4, p.Version == 4 && p.UDP:
		return futago.Errorf(futago.CodeInvalid, "an NFS probe has versions 3 and 4, and 4 over TCP alone")
	}
	start := time.Now()
	f := p.look(ctx)
	if f != nil {
		if verdict, ok := p.tryVersion4(ctx, f); ok {
			f = verdict
		}
	}
	if f == nil {
		return nil
	}
	return p.explain(f, network.Waited(time.Since(start)))
}

func (p Probe) look(ctx context.Context) *Failure {
	port, version, f := p.find(ctx)
	if f != nil {
		return f
	}
	fail := func(stage Stage, err error) *Failure { return &Failure{Stage: stage, Port: port, Err: err} }
	c, err := dial(ctx, p.network(), netip.AddrPortFrom(p.Server, port), programNFS, version)
	if err != nil {
		return fail(StageConnect, err)
	}
	defer c.close()
	_, err = c.call(ctx, 0, nil) // does nothing
	if e, ok := errors.AsType[rpcError](err); ok && p.Version == 0 && e.lowest == 4 && !p.UDP {
		c.version = 4
		_, err = c.call(ctx, 0, nil)
	}
	if err != nil {
		return fail(StageNull, err)
	}
	if c.version == 4 {
		return p.lookUp(ctx, c, port)
	}
	handle, f := p.mount(ctx)
	if f != nil {
		return f
	}
	status, err := first(c.call(ctx, getAttr, encoder{}.opaque(handle)))
	if err != nil || status != 0 {
		return &Failure{Stage: StageAttributes, Port: port, Status: status, Err: err}
	}
	return nil
}

// find returns where the server listens, and the version to begin with.
func (p Probe) find(ctx context.Context) (port uint16, version uint32, f *Failure) {
	if version = uint32(p.Version); version == 0 {
		version = 3
	}
	if p.Port != 0 {
		return p.Port, version, nil
	}
	port, f = p.port(ctx, programNFS, version)
	if f != nil && f.Stage == StageRegistration && p.Version == 0 && !p.UDP {
		if port, f4 := p.port(ctx, programNFS, 4); f4 == nil {
			return port, 4, nil
		}
	}
	return port, version, f
}

func (p Probe) network() string {
	if p.UDP {
		return "udp"
	}
	return "tcp"
}

// first reads the status that a result begins with.
func first(d *decoder, err error) (Status, error) {
	if err != nil {
		return 0, err
	}
	s := Status(d.number())
	if d.broken {
		return 0, errGarbage
	}
	return s, nil
}
