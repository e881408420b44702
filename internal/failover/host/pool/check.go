package pool

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"net/netip"
	"time"

	"github.com/futago/futago/internal/failover/host/monitor"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/health"
	"github.com/futago/futago/probes/dns"
	httpprobe "github.com/futago/futago/probes/http"
	"github.com/futago/futago/probes/icmp"
	"github.com/futago/futago/probes/tcp"
)

const defaultInterval = time.Second

// checkOf returns the health check of one real server.
func (p *Pool) checkOf(v *futago.GroupVirtualService, server netip.AddrPort) health.Check {
	c := v.Check
	at := netip.AddrPortFrom(server.Addr(), cmp.Or(uint16(c.Port), server.Port()))
	interval := cmp.Or(c.Interval.D(), defaultInterval)
	check := health.Check{Name: server.String(), Interval: interval, Timeout: cmp.Or(c.Timeout.D(), interval), Failures: c.Retries + 1, Successes: 1}
	switch c.Type {
	case "tcp":
		check.Look = tcp.Probe{Address: at}.Look
	case "ping":
		check.Look = icmp.Probe{Address: at.Addr()}.Look
	case "dns":
		check.Look = dns.Probe{Server: at, Name: c.Host}.Look
	case "http", "https":
		// A real server is addressed by its IP address, which its certificate rarely names.
		probe := httpprobe.Probe{URL: fmt.Sprintf("%s://%s%s", c.Type, at, c.Path), Contains: c.Contains, Insecure: true}
		check.Look = func(ctx context.Context) error {
			_, err := probe.Exchange(ctx, httpprobe.Request{Header: http.Header{"Host": {c.Host}}, Status: c.Status})
			return err
		}
	case "command":
		line := fmt.Sprintf("export FUTAGO_SERVER=%s FUTAGO_SERVER_PORT=%d\n%s", at.Addr(), at.Port(), c.Command)
		check.Look = func(ctx context.Context) error {
			return monitor.CheckCommand(ctx, p.o.Group, p.o.Resource, line)
		}
	default:
		check.Look = func(context.Context) error { return fmt.Errorf("this version has no check of type %q", c.Type) }
	}
	return check
}

// checker checks one real server until it is stopped.
type checker struct {
	*health.Checker
	stop context.CancelFunc
	// confirm checks at once, and a failure counts regardless of retries.
	confirm func()
}

func (p *Pool) startChecker(c health.Check) *checker {
	ctx, stop := context.WithCancel(context.Background())
	h := health.New(health.Options{Checks: []health.Check{c}, Changed: func(futago.CheckStatus) { p.o.Changed() }, Logger: p.o.Logger})
	go h.Run(ctx)
	return &checker{h, stop, func() {
		one, cancel := context.WithTimeout(ctx, c.Timeout)
		defer cancel()
		if err := c.Look(one); err != nil && ctx.Err() == nil {
			h.Push(c.Name, err)
		}
	}}
}
