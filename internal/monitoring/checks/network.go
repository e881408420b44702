package checks

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/text/compiled"
	"github.com/futago/futago/probes/dns"
	"github.com/futago/futago/probes/nfs"
	"github.com/futago/futago/probes/ntp"
	"github.com/futago/futago/probes/samba"
)

// addressCheck checks a resolved address.
type addressCheck func(context.Context, netip.AddrPort) (monitoring.Result, error)

// at resolves the endpoint before each check, because a name's address may change.
func at(e monitoring.Endpoint, n *futago.Node, defaultPort uint16, check addressCheck) monitoring.Checker {
	host, port := cmp.Or(e.Host, monitoring.Address(n)), cmp.Or(e.Port, defaultPort)
	return func(ctx context.Context) monitoring.Result {
		address, err := netip.ParseAddr(host)
		if err != nil {
			list, err := net.DefaultResolver.LookupNetIP(ctx, "ip", host)
			if err != nil {
				return monitoring.Failure(err)
			}
			address = list[max(0, slices.IndexFunc(list, func(a netip.Addr) bool { return a.Unmap().Is4() }))].Unmap()
		}
		r, err := check(ctx, netip.AddrPortFrom(address, port))
		if err != nil {
			return monitoring.Failure(err)
		}
		return r
	}
}

func resolve(c *monitoring.DNS) addressCheck {
	expect := c.Expect.Regexp()
	return func(ctx context.Context, to netip.AddrPort) (monitoring.Result, error) {
		start := time.Now()
		answers, err := dns.Probe{Server: to, Name: c.Name, Type: c.Type}.Query(ctx)
		item := latency(start).With("answers", float64(len(answers)))
		search := compiled.NewSearch(ctx)
		item.Message = strings.Join(answers, ", ")
		if expect != nil && !slices.ContainsFunc(answers, func(a string) bool { return search.Match(expect, a) }) {
			item.Outcome, item.Message = monitoring.Failed, fmt.Sprintf("no answer for %s matches %q: %s", c.Name, c.Expect, item.Message)
		}
		return monitoring.Result{item}.Searched(search), err
	}
}

func timeServer(ctx context.Context, to netip.AddrPort) (monitoring.Result, error) {
	start := time.Now()
	offset, stratum, err := ntp.Probe{Server: to}.Query(ctx)
	return monitoring.Result{latency(start).With("offset_ms", milliseconds(offset.Abs())).With("stratum", float64(stratum))}, err
}

func share(c *monitoring.Samba) addressCheck {
	return func(ctx context.Context, to netip.AddrPort) (monitoring.Result, error) {
		start := time.Now()
		err := samba.Probe{Server: to, Share: c.Share, User: c.User, Password: string(c.Password)}.Look(ctx)
		return monitoring.Result{latency(start)}, err
	}
}

func export(c *monitoring.NFS) addressCheck {
	return func(ctx context.Context, to netip.AddrPort) (monitoring.Result, error) {
		start := time.Now()
		err := nfs.Probe{Server: to.Addr(), Port: to.Port(), Directory: c.Directory, Version: c.Version}.Look(ctx)
		return monitoring.Result{latency(start)}, err
	}
}
