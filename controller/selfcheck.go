package controller

import (
	"context"
	"errors"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/config"
	"github.com/futago/futago/health"
	"github.com/futago/futago/internal/failover/selfcheck"
	"github.com/futago/futago/internal/host/dial"
)

// selfChecks are this host's looks at its network and its name resolution.
type selfChecks struct {
	network probe
	gateway *gateway // nil with health.targets
	names   names

	mu    sync.Mutex // held during a fresh look
	began time.Time  // of the last one
}

// prepareSelfChecks returns them as regular health checks.
func (c *Controller) prepareSelfChecks() []health.Check {
	h, s := c.cfg.Health, &c.self
	s.names.book, s.names.lookup = c.book, net.DefaultResolver.LookupHost
	s.names.refresh()
	full := openFullPings(c.dir.Path(fullPingsFile))
	if len(h.Targets) > 0 {
		var looks []probe
		for _, t := range h.Targets {
			looks = append(looks, target(t, full))
		}
		s.network = health.Quorum(h.Quorum, looks...)
	} else {
		s.gateway = c.newGateway(full)
		s.network = s.gateway.look
	}
	slower := h.Outside
	slower.Interval, slower.Timeout = 2*slower.Interval, 2*slower.Timeout
	return []health.Check{check(selfcheck.Network, h.Outside, s.network), check(selfcheck.Names, slower, s.names.look)}
}

// checkStatuses leaves out the checks that have nothing to look at, because those prove no health.
func (c *Controller) checkStatuses() []futago.CheckStatus {
	return slices.DeleteFunc(c.health.Statuses(), func(s futago.CheckStatus) bool {
		noGateway := s.Name == selfcheck.Network && c.self.gateway != nil && !c.self.gateway.counts()
		noNames := s.Name == selfcheck.Names && len(c.self.names.list()) == 0
		return noGateway || noNames
	})
}

// lookAtSelf probes the network and the names now, for a manager whose peer is silent. A failure
// counts at once. The disk needs no extra probe, because its check does not wait for the network.
func (c *Controller) lookAtSelf(ctx context.Context) {
	asked := time.Now()
	c.self.mu.Lock()
	defer c.self.mu.Unlock()
	if c.self.began.After(asked) {
		return
	}
	c.self.began = time.Now()
	looking, cancel := context.WithTimeout(ctx, selfcheck.Timeout)
	defer cancel()
	probes := map[string]probe{selfcheck.Network: c.self.network, selfcheck.Names: c.self.names.look}
	var looks sync.WaitGroup
	for _, s := range c.checkStatuses() {
		look := probes[s.Name]
		if look == nil || s.State == futago.CheckFailing {
			continue
		}
		looks.Go(func() {
			err := look(looking)
			if err != nil && ctx.Err() == nil {
				c.health.Push(s.Name, err)
			}
		})
	}
	looks.Wait()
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
