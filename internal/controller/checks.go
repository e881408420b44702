package controller

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/controller/address"
	"github.com/futago/futago/internal/controller/peer"
	"github.com/futago/futago/internal/failover/selfcheck"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/beat"
	"github.com/futago/futago/internal/host/controllerlink"
	"github.com/futago/futago/internal/host/health"
	"github.com/futago/futago/probes/clock"
	"github.com/futago/futago/probes/disk"
	"github.com/futago/futago/probes/link"
	"github.com/futago/futago/probes/space"
	"github.com/futago/futago/probes/tcp"
)

// The names of the checks, as in the configuration.
const (
	checkDisk      = selfcheck.Disk
	checkSpace     = "space"
	checkInterface = selfcheck.Interface
	checkAddress   = "address"
	checkContest   = "contest" // a part of address that no switch mends
	checkClock     = "clock"
)

// checks are those that make sense on this host.
func (c *Controller) checks() []health.Check {
	h, dir := c.cfg.Health, c.cfg.DataDir
	list := []health.Check{
		check(checkDisk, h.Disk, unlessSlow(disk.InPlace(dir).Look, h.Disk)),
		check(checkSpace, h.Space, space.Probe{Dir: dir, MinFree: uint64(c.cfg.MinFree)}.Look),
		check(checkClock, h.Clock, (&clock.Probe{}).Look),
	}
	if l := c.links(); len(l.Addresses)+len(l.Interfaces) > 0 {
		list = append(list, interfaceCheck(h.Interface, l.Look))
	}
	if c.reign != nil {
		contest := h.Address
		contest.Switch = false
		list = append(list,
			check(checkAddress, h.Address, func(context.Context) error { return without(c.reign.addrs.Check(), address.ErrContested) }),
			check(checkContest, contest, func(context.Context) error {
				if err := c.reign.addrs.Check(); errors.Is(err, address.ErrContested) {
					return err
				}
				return nil
			}))
	}
	return append(list, c.prepareSelfChecks()...)
}

// without returns what is left of joined errors but for those that are cause.
func without(err, cause error) error {
	joined, ok := err.(interface{ Unwrap() []error }) //nolint:errorlint // the parts are looked at one by one
	if !ok {
		if errors.Is(err, cause) {
			return nil
		}
		return err
	}
	var left []error
	for _, e := range joined.Unwrap() {
		left = append(left, without(e, cause))
	}
	return errors.Join(left...)
}

func check(name string, k config.CheckConfig, look func(context.Context) error) health.Check {
	return health.Check{Name: name, Interval: k.Interval.D(), Timeout: k.Timeout.D(), Failures: k.Failures, Switch: k.Switch, Look: look}
}

// target is the look at an address of the configuration, which was validated.
func (c *Controller) target(t string) func(context.Context) error { return targetProbe(t, c.newTarget) }

func targetProbe(t string, newTarget func(netip.Addr) *outsideTarget) probe {
	if ap, err := netip.ParseAddrPort(t); err == nil {
		target := newTarget(ap.Addr())
		target.connect = tcp.Probe{Address: ap, Host: true}.Look
		return target.check
	}
	a, err := netip.ParseAddr(strings.Trim(t, "[]"))
	if err != nil {
		return func(context.Context) error { return err }
	}
	return newTarget(a).check
}

// links are the interfaces that this host cannot do without.
func (c *Controller) links() (p link.Probe) {
	if host, _, err := net.SplitHostPort(c.node.Members[c.node.Member].Cluster); err == nil {
		if a, err := netip.ParseAddr(host); err == nil && !a.IsLoopback() {
			p.Addresses = append(p.Addresses, a)
		}
	}
	if i := c.cfg.Floating.Interface; i != "" {
		p.Interfaces = append(p.Interfaces, i)
		return p // the addresses may be routed to it from another network
	}
	for _, a := range c.cfg.Floating.Addresses {
		p.Addresses = append(p.Addresses, a.Addr())
	}
	return p
}

// checkChanged reports the change of a check's state, and acts on it. Calls come one
// after another.
func (c *Controller) checkChanged(s futago.CheckStatus) {
	failed := c.failed[s.Name]
	c.failed[s.Name] = s.State == futago.CheckFailing
	switch {
	case s.State == futago.CheckFailing:
		c.report("check-"+s.Name, futago.SeverityError, fmt.Sprintf("check %s fails on the host of %s: %s", s.Name, c.node.Member, s.Detail))
	case failed:
		c.report("check-"+s.Name, futago.SeverityNotice, fmt.Sprintf("check %s is healthy again on the host of %s", s.Name, c.node.Member))
	}
	c.weigh()
}

// ill are the checks that fail here and lead to a switch.
func (c *Controller) ill() (list []futago.CheckStatus) {
	for _, s := range c.checkStatuses() {
		if s.State == futago.CheckFailing && s.Switch {
			list = append(list, s)
		}
	}
	return list
}

// suspect names the checks for which the other host should keep the leadership. A router or name
// server fails for both hosts at once, so here the first failed look counts.
func (c *Controller) suspect() (names []string) {
	for _, s := range c.countingChecks() {
		shared := s.Name == selfcheck.Network || s.Name == selfcheck.Names
		if s.Switch && (s.State == futago.CheckFailing || (shared && s.Detail != "")) {
			names = append(names, s.Name)
		}
	}
	return names
}

// unchecked names the checks that have not had a result since this controller started.
func (c *Controller) unchecked() (names []string) {
	for _, s := range c.health.Statuses() {
		if s.At.IsZero() {
			names = append(names, s.Name)
		}
	}
	return names
}

// weighEvery is how often a host that is not well looks again whether it may give the
// leadership away.
const weighEvery = time.Second

// watchHealth makes the checks until ctx ends.
func (c *Controller) watchHealth(ctx context.Context) {
	if l := c.links(); len(l.Addresses)+len(l.Interfaces) > 0 && c.cfg.Health.Interface.Interval > 0 {
		go func() { // ends with ctx
			if err := l.Watch(ctx, func(err error) { c.health.Push(checkInterface, err) }); err != nil {
				c.log.Warn("link notifications are unavailable; polling instead", "err", err)
			}
		}()
	}
	go func() { // ends with ctx
		for {
			select {
			case <-ctx.Done():
				return
			case <-beat.After(weighEvery):
				c.weigh()
			}
		}
	}()
	c.health.Run(ctx)
}

// weigh gives the leadership to the other manager if this host is not well, the other
// one is, and it has not gone to and fro too often.
func (c *Controller) weigh() {
	p := c.manager.last()
	ill := c.ill()
	if !p.Acting || len(ill) == 0 {
		return
	}
	c.govern.Lock()
	defer c.govern.Unlock()
	d := c.governor.Decide(controllerlink.Now(), c.peerWell(ill))
	if !d.Allowed() {
		if d.Reason != c.refused {
			c.refused = d.Reason
			c.report("no-switch", futago.SeverityError, fmt.Sprintf("manager %s still leads although check %s fails: %s", c.node.Member, ill[0].Name, d))
		}
		return
	}
	c.refused = ""
	detail := fmt.Sprintf("check %s: %s", ill[0].Name, ill[0].Detail)
	if err := c.manager.send(controllerlink.Message{HandOver: &controllerlink.HandOver{Cause: futago.CauseHealth, Detail: detail}}); err != nil {
		c.log.Warn("cannot ask the manager to transfer leadership", "err", err)
	}
}

// peerWell reports whether the other manager could lead now, and passes the checks that fail here.
func (c *Controller) peerWell(failing []futago.CheckStatus) bool {
	p := c.peer.Load()
	if p == nil {
		return false
	}
	s, ok := p.State()
	s.Ill = except(s.Ill, c.sharedChecks())
	return ok && isHealthier(s, failing)
}

func isHealthier(s peer.State, failing []futago.CheckStatus) bool {
	unproven := slices.ContainsFunc(failing, func(k futago.CheckStatus) bool { return slices.Contains(s.Unchecked, k.Name) })
	return s.Fit && len(s.Ill) == 0 && !unproven
}
