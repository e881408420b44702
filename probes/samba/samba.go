// Package samba looks whether a file server lets a client have a share, by SMB 2.0.2
// to 3.1.1: Samba, Windows, a NAS.
package samba

import (
	"context"
	"fmt"
	"net"
	"net/netip"
	"os"
	"strings"
	"time"

	smb2 "github.com/cloudsoda/go-smb2"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/probes/network"
)

// Port is that of SMB over TCP.
const Port = 445

// Type is what a share gives access to, as its server says ([MS-SMB2] 2.2.10).
type Type uint8

// The types that there are.
const (
	Disk    Type = 1
	Pipe    Type = 2 // IPC$, by which servers are managed
	Printer Type = 3
)

// String names the type as a user would.
func (t Type) String() string {
	switch t {
	case Disk:
		return "disk"
	case Pipe:
		return "pipe"
	case Printer:
		return "printer"
	}
	return "unknown"
}

// Probe signs in and connects to a share, as a client does before it opens a file. It
// signs and encrypts when the server wants that.
type Probe struct {
	// Server is its address; port 0 is [Port].
	Server netip.AddrPort
	Share  string
	// User may be DOMAIN\NAME or NAME@DOMAIN. Without a user, the server has to let
	// guests in.
	User, Password string
	// Type is what the share must be; 0 is a disk or a printer.
	Type Type
}

// Look connects to the share. What is wrong, the wrapped [Failure] tells programs.
func (p Probe) Look(ctx context.Context) error {
	_, err := p.Connect(ctx)
	return err
}

// Connect is Look, and returns what the share is, also when that is not as it must be.
func (p Probe) Connect(ctx context.Context) (Type, error) {
	switch {
	case !p.Server.Addr().IsValid():
		return 0, futago.Errorf(futago.CodeInvalid, "a Samba probe has no address")
	case p.Share == "" || strings.ContainsAny(p.Share, `\/`):
		return 0, futago.Errorf(futago.CodeInvalid, "%q is not the name of a share", p.Share)
	}
	if p.Server.Port() == 0 {
		p.Server = netip.AddrPortFrom(p.Server.Addr(), Port)
	}
	start := time.Now()
	t, f := p.connect(ctx)
	if f != nil && f.Stage == StageNegotiate && f.Status == 0 && p.onlySMB1(ctx) {
		f.Err = errOnlySMB1
	}
	if f == nil && t != p.Type && (p.Type != 0 || t != Disk && t != Printer) {
		f = &Failure{Stage: StageType, Type: t}
	}
	if f == nil {
		return t, nil
	}
	return t, p.explain(f, network.Waited(time.Since(start)))
}

func (p Probe) connect(ctx context.Context) (Type, *Failure) {
	var nd net.Dialer
	conn, err := nd.DialContext(ctx, "tcp", p.Server.String())
	if err != nil {
		return 0, &Failure{Stage: StageConnect, Err: err}
	}
	// The library waits for answers until its context ends, not until they cannot come.
	lost, cancel := context.WithCancel(ctx)
	defer cancel()
	w := &wire{Conn: conn, lost: cancel}
	defer w.Close()

	initiator := &smb2.NTLMInitiator{User: p.User, Password: p.Password}
	if domain, user, ok := strings.Cut(p.User, `\`); ok {
		initiator.Domain, initiator.User = domain, user
	}
	err = p.join(lost, w, initiator)
	t, f := w.outcome(err, initiator.SessionKey)
	if f != nil && f.Status == 0 && ctx.Err() != nil {
		f.Err = &net.OpError{Op: "read", Net: "tcp", Addr: conn.RemoteAddr(), Err: os.ErrDeadlineExceeded}
	}
	return t, f
}

// join signs in and connects to the share. The library believes the server, and panics for
// some answers that no server should give.
func (p Probe) join(ctx context.Context, w *wire, initiator smb2.Initiator) (err error) {
	defer func() {
		if r := recover(); r != nil {
			err = fmt.Errorf("%w: %v", errNoSMB, r)
		}
	}()
	d := smb2.Dialer{Initiator: initiator}
	s, err := d.DialConn(ctx, w, host(p.Server.Addr()))
	if err == nil {
		_, err = s.WithContext(ctx).Mount(p.Share)
	}
	return err
}

// host is the server's name in that of a share, where colons cannot be.
func host(a netip.Addr) string {
	if a.Is4() || a.Is4In6() {
		return a.Unmap().String()
	}
	return strings.ReplaceAll(a.WithZone("").String(), ":", "-") + ".ipv6-literal.net"
}
