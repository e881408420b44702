package monitor

import (
	"context"
	"net/netip"
	"os"
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/health"
	"github.com/futago/futago/internal/text/textfile"
	"github.com/futago/futago/probes/disk"
	"github.com/futago/futago/probes/http"
	"github.com/futago/futago/probes/icmp"
	"github.com/futago/futago/probes/nfs"
	"github.com/futago/futago/probes/samba"
	"github.com/futago/futago/probes/space"
	"github.com/futago/futago/probes/tcp"
)

// look makes the look of a monitor.
func (m *Monitors) look(o *Options, d *futago.GroupMonitor) (func(context.Context) error, error) {
	switch {
	case d.Resource != nil:
		return func(context.Context) error {
			if problem := o.Problem(d.Resource.Name); problem != "" {
				return futago.Errorf(futago.CodeUnavailable, "resource %s: %s", d.Resource.Name, problem)
			}
			return nil
		}, nil
	case d.Process != nil:
		return m.watchProcess(o, d).look, nil
	case d.GuestProbe != nil:
		return m.watchGuest(d), nil
	case d.Samba != nil:
		return lookSamba(*d.Samba)
	case d.NFS != nil:
		return lookNFS(*d.NFS)
	case d.TCP != nil:
		a, err := netip.ParseAddrPort(d.TCP.Address)
		return tcp.Probe{Address: a}.Look, err
	case d.HTTP != nil:
		return http.Probe{URL: d.HTTP.URL, Contains: d.HTTP.Contains, Insecure: d.HTTP.Insecure}.Look, nil
	case d.Ping != nil:
		var looks []func(context.Context) error
		for _, a := range d.Ping.Addresses {
			looks = append(looks, icmp.Probe{Address: a}.Look)
		}
		return health.Quorum(max(d.Ping.Quorum, 1), looks...), nil
	case d.Interface != nil:
		return m.watchLink(d).Look, nil
	case d.Disk != nil:
		return lookDisk(o.Group.Name, d), nil
	case d.Command != nil:
		return command{group: o.Group.Name, monitor: d.Name, line: d.Command.Command, user: d.Command.User}.look, nil
	}
	return nil, futago.Errorf(futago.CodeInvalid, "it has no check")
}

func lookSamba(s futago.MonitorSamba) (func(context.Context) error, error) {
	// What the share was at the first look says nothing: the first one after a restart, or on the
	// other host, may find the fault.
	p := samba.Probe{Share: s.Share, User: s.User, Server: netip.MustParseAddrPort("127.0.0.1:445"), Type: samba.Disk}
	if s.Printer {
		p.Type = samba.Printer
	}
	if s.Server != "" {
		var err error
		if p.Server, err = netip.ParseAddrPort(s.Server); err != nil { // without a port
			a, err := netip.ParseAddr(s.Server)
			if err != nil {
				return nil, err
			}
			p.Server = netip.AddrPortFrom(a, samba.Port)
		}
	}
	return func(ctx context.Context) error {
		if s.PasswordFile != "" {
			b, err := os.ReadFile(s.PasswordFile)
			if err != nil {
				return futago.Errorf(futago.CodeInvalid, "the password of user %s cannot be read", s.User).Wrap(err).
					WithAction("write it into that file, readable only by root")
			}
			p.Password = strings.TrimRight(textfile.TrimBOM(b), "\r\n")
		}
		return p.Look(ctx)
	}, nil
}

func lookNFS(n futago.MonitorNFS) (func(context.Context) error, error) {
	p := nfs.Probe{Port: uint16(n.Port), Directory: n.Directory}
	if n.Server != "" {
		var err error
		p.Server, err = netip.ParseAddr(n.Server)
		return p.Look, err
	}
	return func(ctx context.Context) error {
		p := p
		if p.Server = nfs.OwnAddress(); !p.Server.IsValid() {
			return futago.Errorf(futago.CodeUnavailable, "this host has no address at which to check its NFS server").
				WithAction("give the monitor a server, or check whether the interfaces are up")
		}
		return p.Look(ctx)
	}, nil
}

// lookDisk has a file for each monitor: two that write to the same one would take the other's
// block for damage.
func lookDisk(group string, d *futago.GroupMonitor) func(context.Context) error {
	write := &disk.Probe{Dir: d.Disk.Directory, File: "futago-" + group + "-" + d.Name + ".probe"}
	room := space.Probe{Dir: d.Disk.Directory, MinFree: d.Disk.MinFree}
	return func(ctx context.Context) error {
		if err := write.Look(ctx); err != nil || d.Disk.MinFree == 0 {
			return err
		}
		return room.Look(ctx)
	}
}
