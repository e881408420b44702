package host

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/futago/futago/internal/fact/groupfact"
	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/failover/host/observe"
	"github.com/futago/futago/internal/host/sleep"
)

// stopInOrder stops a resource within its timeout, unless the lease demands force sooner.
func (g *group) stopInOrder(ctx context.Context, m *member) error {
	g.mu.Lock()
	forced := g.forced
	if m.blocked { // force has failed, so only this stop can end it
		forced = nil
	}
	latest := groupdef.Resource(&g.order.Group, m.def.Name)
	if latest != nil && groupdef.Same(m.def, *latest) { // an operator may have corrected the stop script
		m.adjust(*latest)
	}
	g.mu.Unlock()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go func() {
		select {
		case <-forced:
			cancel()
		case <-ctx.Done():
		}
	}()
	_, limit := m.timeouts(ctx)
	one, cancelOne := context.WithTimeout(ctx, limit)
	defer cancelOne()
	if err := one.Err(); err != nil {
		return err
	}
	return call(one, m.r.Stop)
}

// stopFailed records a stop that has to be forced. Retries report it once.
func (g *group) stopFailed(ctx context.Context, m *member, cause error) {
	g.mu.Lock()
	repeated := g.on.StopFailed != "" && g.on.Retries > 0
	g.on.StopFailed = m.def.Name + ": " + cause.Error()
	g.mu.Unlock()
	g.h.log.Warn("stopping a resource by force", "group", g.name, "resource", m.def.Name, "err", cause)
	if !repeated {
		g.report(ctx, groupfact.StoppedByForce.New(m.def.Name, g.h.o.Host, groupfact.OfScript(cause.Error())))
	}
}

// force returns when nothing of a resource is left, or ctx ends. What cannot be killed resets the host.
// What may overlap, or only its own script can stop, blocks the group instead, and its stop is retried.
func (g *group) force(ctx context.Context, m *member) error {
	for attempt := 0; ctx.Err() == nil; attempt++ {
		one, cancel := context.WithTimeout(ctx, forceTime)
		err := call(one, m.r.Force)
		cancel()
		if err == nil {
			return nil
		}
		g.mu.Lock()
		sparesHost := m.def.Address == nil && m.mayOverlap()
		blocked := errors.Is(err, observe.ErrStillRuns) || sparesHost
		m.blocked = blocked
		m.on.Problem = err.Error()
		if blocked {
			m.stuck = 0
		} else if m.stuck == 0 {
			m.stuck = g.h.now()
		}
		g.mu.Unlock()
		g.h.changed()
		if !blocked {
			sleep.For(ctx, forcePause)
			continue
		}
		sleep.For(ctx, min(groupdef.Pause(attempt), observe.Interval))
		if g.stopInOrder(ctx, m) == nil {
			return nil
		}
	}
	return ctx.Err()
}

// timeouts returns the limits of a resource's start and stop.
func (m *member) timeouts(ctx context.Context) (start, stop time.Duration) {
	start, stop = timeout(0), timeout(0)
	timed, ok := m.r.(observe.Timed)
	if ok {
		start, stop = timed.Timeouts(ctx)
	}
	return cmp.Or(m.def.StartTimeout.D(), start), cmp.Or(m.def.StopTimeout.D(), stop)
}
