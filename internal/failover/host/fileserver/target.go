package fileserver

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/probes/nfs"
	"github.com/futago/futago/probes/samba"
)

// target is what a monitor looks at.
type target struct {
	name string
	look func(context.Context) error
}

// newTarget finds out the address. An error is a *message.
func newTarget(ctx context.Context, kind Kind, o options) (t target, err error) {
	if kind == Samba {
		p := samba.Probe{Share: o.target}
		if o.user != "" {
			p.User, p.Password = o.user, o.password
		}
		if p.Server, err = netip.ParseAddrPort(o.address); err != nil { // with a port
			a, err := server(ctx, o.address, netip.MustParseAddr("127.0.0.1"))
			if err != nil {
				return t, err
			}
			p.Server = netip.AddrPortFrom(a, samba.Port)
		}
		t.name = fmt.Sprintf(`\\%s\%s`, p.Server.Addr(), o.target)
		t.look = func(ctx context.Context) error {
			got, err := p.Connect(ctx)
			if err == nil {
				p.Type = got // a share that becomes something else has failed
			}
			return err
		}
		return t, nil
	}
	p := nfs.Probe{Port: o.port, Directory: o.target}
	if p.Server, err = server(ctx, o.address, nfs.OwnAddress()); err != nil {
		return t, err
	}
	return target{name: fmt.Sprintf("%s:%s", p.Server, o.target), look: p.Look}, nil
}

// server reads an address or looks up a name.
func server(ctx context.Context, text string, preset netip.Addr) (netip.Addr, error) {
	if text == "" {
		if !preset.IsValid() {
			return preset, usage(msgNoServer, "this host has no address; give the server's with -a")
		}
		return preset, nil
	}
	if a, err := netip.ParseAddr(text); err == nil {
		return a.Unmap(), nil
	}
	list, err := net.DefaultResolver.LookupNetIP(ctx, "ip", text)
	if err != nil {
		return preset, usage(msgNoServer, "the server's address cannot be found out: %v", err)
	}
	return list[0].Unmap(), nil
}

// explain says in messages how a look has failed.
func explain(kind Kind, err error) []*message {
	m := &message{code: futago.CodeOf(err), severity: futago.SeverityWarning, text: withErrno(err)}
	if e, ok := errors.AsType[*futago.Error](err); ok {
		m.text = withErrno(&futago.Error{Message: e.Message, Err: e.Err}) + "; " + e.Action
		m.cause = string(e.Code) + e.Action // what to do tells causes apart
	}
	if kind == Samba {
		m.number = sambaNumber(err)
		return []*message{m}
	}
	f, ok := errors.AsType[*nfs.Failure](err)
	if n, network := networkNumber(err); network && ok && f.Stage != nfs.StagePortMapper {
		m.number = n
	}
	return []*message{m, {number: msgNFS, code: m.code, severity: m.severity, text: "the NFS check has failed"}}
}

func sambaNumber(err error) int {
	if n, ok := networkNumber(err); ok {
		return n
	}
	f, ok := errors.AsType[*samba.Failure](err)
	if !ok {
		return msgBadParameter
	}
	switch f.Stage {
	case samba.StageAdmission:
		return msgNotServed
	case samba.StageNegotiate:
		return msgNegotiation
	case samba.StageType:
		return msgShareType
	default:
		return msgRefused
	}
}

// networkNumber is for errors of the network.
func networkNumber(err error) (n int, ok bool) {
	op, ok := errors.AsType[*net.OpError](err)
	if !ok {
		return 0, false
	}
	call, _ := errors.AsType[*os.SyscallError](err)
	switch {
	case call != nil && call.Syscall == "socket":
		return msgSocket, true
	case op.Op == "dial":
		return msgConnect, true
	case op.Op == "write":
		return msgSend, true
	case op.Timeout():
		return msgWait, true
	}
	return msgReceive, true
}
