package controller

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/failover/selfcheck"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/dial"
	"github.com/futago/futago/internal/host/health"
)

// selfChecks are this host's looks at its network and its name resolution.
type selfChecks struct {
	gateway  *gateway // nil with health.targets
	names    names
	answered *answeredPings
	shared   sharedFaults
	// voteAsked is when the manager last asked for a check before using the third vote.
	voteAsked atomic.Pointer[time.Time]

	freshNetwork, freshNames freshLook
}

// prepareSelfChecks returns them as regular health checks.
func (c *Controller) prepareSelfChecks() []health.Check {
	h, s := c.cfg.Health, &c.self
	s.names.book, s.names.lookup = c.book, net.DefaultResolver.LookupHost
	s.names.refresh()
	s.shared.grace = time.Duration(h.Outside.Failures+quietChecks+2) * h.Outside.Interval.D()
	s.answered = openAnsweredPings(c.dir.Path(answeredPingsFile))
	var network probe
	if len(h.Targets) > 0 {
		var looks []probe
		for _, t := range h.Targets {
			looks = append(looks, c.target(t))
		}
		network = health.Quorum(h.Quorum, looks...)
	} else {
		s.gateway = c.newGateway()
		network = s.gateway.look
	}
	s.freshNetwork.probe, s.freshNames.probe = network, s.names.look
	slower := h.Outside
	slower.Interval, slower.Timeout = 2*slower.Interval, 2*slower.Timeout
	return []health.Check{check(selfcheck.Network, h.Outside, network), check(selfcheck.Names, slower, s.names.look)}
}

func (c *Controller) newTarget(a netip.Addr) *outsideTarget {
	return &outsideTarget{address: a, ping: newPinger(a), answered: c.self.answered, suspected: c.networkSuspected}
}

// networkSuspected returns when the manager last missed its peer, or a path to the peer went up or down.
func (c *Controller) networkSuspected() (last time.Time) {
	asked := c.self.voteAsked.Load()
	if asked != nil {
		last = *asked
	}
	p := c.peer.Load()
	if p == nil {
		return last
	}
	for _, path := range p.Paths() {
		// Since is in the future after the clock was set back.
		if path.Since.After(last) && !path.Since.After(time.Now()) {
			last = path.Since
		}
	}
	return last
}

// checkStatuses are the checks as every decision reads them. One that fails on both hosts has no
// Switch, so it neither moves the leadership nor delays a failover.
func (c *Controller) checkStatuses() []futago.CheckStatus {
	shared := c.sharedChecks()
	list := c.countingChecks()
	for i, s := range list {
		if !slices.Contains(shared, s.Name) {
			continue
		}
		list[i].Switch = false
		if s.Name == selfcheck.Network && c.self.gateway != nil {
			list[i].Detail = c.self.gateway.blame().Error()
		}
	}
	return list
}

// unanswered names the checks that a restart has turned from failing into not counting.
func (c *Controller) unanswered() []string {
	if c.self.gateway == nil || !c.self.gateway.fellSilent() {
		return nil
	}
	return []string{selfcheck.Network}
}

// countingChecks leaves out the checks that have nothing to look at, because those prove no health.
func (c *Controller) countingChecks() []futago.CheckStatus {
	return slices.DeleteFunc(c.health.Statuses(), func(s futago.CheckStatus) bool {
		noGateway := s.Name == selfcheck.Network && c.self.gateway != nil && !c.self.gateway.counts()
		noNames := s.Name == selfcheck.Names && len(c.self.names.list()) == 0
		return noGateway || noNames
	})
}

// lookAtSelf probes the network and the names now, for a manager whose peer is silent. A failure
// counts at once. The disk needs no extra probe, because its check does not wait for the network.
func (c *Controller) lookAtSelf(ctx context.Context, networkOnly bool) {
	fresh := map[string]*freshLook{selfcheck.Network: &c.self.freshNetwork}
	if networkOnly {
		c.self.voteAsked.Store(new(time.Now()))
	} else {
		fresh[selfcheck.Names] = &c.self.freshNames
	}
	var looks sync.WaitGroup
	for _, s := range c.checkStatuses() {
		look := fresh[s.Name]
		if look == nil || !s.Switch || s.State == futago.CheckFailing {
			continue
		}
		looks.Go(func() { look.run(ctx, func(err error) { c.health.Push(s.Name, err) }) })
	}
	looks.Wait()
}

// freshLook lets those who ask at the same time share one look.
type freshLook struct {
	probe probe

	mu    sync.Mutex // held during a look
	began time.Time  // of the last one
}

// run returns after a look that began after the call.
func (f *freshLook) run(ctx context.Context, failed func(error)) {
	asked := time.Now()
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.began.After(asked) {
		return
	}
	f.began = time.Now()
	looking, cancel := context.WithTimeout(ctx, selfcheck.Timeout)
	defer cancel()
	err := f.probe(looking)
	if err != nil && ctx.Err() == nil {
		failed(err)
	}
}

// names checks the host names by which the manager reaches the members and the register.
type names struct {
	book   *dial.Book
	lookup func(ctx context.Context, host string) ([]string, error)
	stored atomic.Pointer[[]string]
}

// refresh reads the names from the disk, which must not delay a look.
func (n *names) refresh() {
	list := n.book.Reload()
	n.stored.Store(&list)
}

func (n *names) list() []string { return *n.stored.Load() }

func (n *names) look(ctx context.Context) error {
	for _, name := range n.list() {
		_, err := n.lookup(ctx, name)
		if err == nil {
			continue
		}
		action := "check this host's name servers"
		if dns, ok := errors.AsType[*net.DNSError](err); ok && dns.IsNotFound {
			action = "add it to DNS or to /etc/hosts"
		}
		return futago.Errorf(futago.CodeUnavailable, "the name %s does not resolve", name).WithAction("%s", action)
	}
	return nil
}

const (
	// slowFlush is the least time for one flush that makes a disk too slow. A commit needs several.
	slowFlush = 250 * time.Millisecond
	// slowLooks in a row make a failure, so that a burst of other writes does not.
	slowLooks = 3
)

// unlessSlow makes a probe of the disk fail if the disk works, but is persistently slow.
func unlessSlow(look probe, k config.CheckConfig) probe {
	limit := max(slowFlush, k.Timeout.D()/4)
	slow := 0 // a check makes one look at a time
	return func(ctx context.Context) error {
		start := time.Now()
		err := look(ctx)
		took := time.Since(start)
		slow++
		if took < limit {
			slow = 0
		}
		if err != nil || slow < slowLooks {
			return err
		}
		return futago.Errorf(futago.CodeUnavailable, "the disk needs %s for one flush", took.Round(10*time.Millisecond)).
			WithAction("check the disk and what else uses it")
	}
}
