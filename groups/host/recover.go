package host

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/fact/groupfact"
	"github.com/futago/futago/internal/failover/groupdef"
)

// monitorsFirst is the head start of monitors that are notified of an exit, because they know its cause.
const monitorsFirst = 300 * time.Millisecond

// endedResource returns a resource whose failure is the worker's to handle, or nil.
func (g *group) endedResource() *member {
	g.mu.Lock()
	defer g.mu.Unlock()
	notified := slices.ContainsFunc(g.order.Group.Monitors, func(m futago.GroupMonitor) bool { return m.Process != nil || m.GuestProbe != nil })
	for _, m := range g.members {
		switch {
		case m.on.Phase != futago.GroupRunning, !m.ended() && !m.seen.crashed:
		case slices.Contains(g.order.Unwatched, m.def.Name), g.monitorSees(m):
			m.seen.crashed = false
		case notified && time.Since(m.seen.since) < monitorsFirst:
			g.wakeAt(m.seen.since.Add(monitorsFirst))
		default:
			return m
		}
	}
	return nil
}

// monitorSees reports whether a resource's own monitor fails for the same reason. The caller holds mu.
func (g *group) monitorSees(m *member) bool {
	return slices.ContainsFunc(g.order.Group.Monitors, func(monitor futago.GroupMonitor) bool {
		switch {
		case groupdef.Subject(&monitor) != m.def.Name:
			return false
		case monitor.Resource != nil:
			return m.ended()
		}
		return m.seen.crashed || m.r.State().PID == 0
	})
}

// revive restarts a resource that has ended, or leaves it to the leader once its restarts are used up.
func (g *group) revive(ctx context.Context, m *member) bool {
	if g.h.shutsDown(ctx) {
		return true
	}
	g.mu.Lock()
	name := m.def.Name
	problem := name + ": " + cmp.Or(m.problem(), "systemd has restarted it after a failure")
	m.seen.crashed = false
	limits := groupdef.OfEnded(&g.order.Group, name)
	again := g.useRestart(cmp.Or(limits.Monitor, "+"+name), limits.Restarts) // no monitor's name has a plus sign
	g.on.Ended = true
	g.mu.Unlock()
	if !again {
		g.giveUp(name, problem)
		return true
	}
	g.report(ctx, groupfact.Restarts.New(g.h.o.Host, nil, groupfact.ResourceEnded.New(name, nil, groupfact.OfScript(problem))))
	return g.restart(ctx, map[string]bool{name: true})
}

// useRestart reports whether a restart is left, and counts it. The caller holds mu.
func (g *group) useRestart(counter string, limit int) bool {
	if time.Since(g.calm) > futago.GroupCalm {
		clear(g.restarts)
	}
	if g.restarts[counter] >= limit {
		return false
	}
	g.restarts[counter]++
	g.calm = time.Now()
	return true
}

// restart stops resources with their dependants. The next step starts them.
func (g *group) restart(ctx context.Context, names map[string]bool) bool {
	g.look.stop()
	g.mu.Lock()
	targets := g.dependent(names)
	g.failing = ""
	g.mu.Unlock()
	return len(targets) == 0 || g.stop(ctx, targets) == nil
}

// down names the resources that have ended or could not start. The caller holds mu.
func (g *group) down() map[string]bool {
	names := map[string]bool{}
	for _, r := range g.order.Group.Resources {
		names[r.Name] = true
	}
	for _, m := range g.members {
		excused := !m.ended() || slices.Contains(g.order.Unwatched, m.def.Name)
		if m.on.Phase == futago.GroupRunning && excused {
			delete(names, m.def.Name)
		}
	}
	return names
}

// willRetry reports whether a broken group has resources to start again. The caller holds mu.
func (g *group) willRetry() bool {
	return g.gaveUp && len(g.down()) > 0 && groupdef.OfFailure(&g.order.Group, &g.on).Final == futago.FinalNone
}

// fit reports whether every monitor with Always has passed. The caller holds mu.
func (g *group) fit() bool {
	return !slices.ContainsFunc(g.order.Group.Monitors, func(m futago.GroupMonitor) bool {
		passed := func(s futago.CheckStatus) bool { return s.Name == m.Name && s.State == futago.CheckOK }
		return m.Always && !slices.ContainsFunc(g.monitors, passed)
	})
}

// retry starts the failed resources of a broken group again, with backoff. The first pause lets
// the leader move the group instead.
func (g *group) retry(ctx context.Context, def *futago.Group) bool {
	if g.look.cancel == nil { // after a failed start
		g.look.start(ctx, g, *def, true)
	}
	if time.Now().Before(g.retryAt) {
		g.wakeAt(g.retryAt)
		return false
	}
	g.mu.Lock()
	down, failure := g.down(), g.on
	recovered := len(down) == 0 && failure.Monitor == ""
	if !recovered && !g.willRetry() {
		g.mu.Unlock()
		return false
	}
	g.on.Retries++
	g.retryAt = time.Now().Add(groupdef.Pause(g.on.Retries))
	proceed := recovered || g.fit()
	g.gaveUp = !proceed
	g.mu.Unlock()
	if !proceed {
		return true
	}
	// The retry may succeed before the leader has raised any alert.
	if failure.Ended && time.Since(g.announced) > futago.GroupCalm {
		g.announced = time.Now()
		g.report(ctx, groupfact.Restarts.New(g.h.o.Host, nil, groupfact.Failure(def, failure)))
	}
	return g.restart(ctx, down)
}

// settle forgets the failures of a group that has run for long enough.
func (g *group) settle() {
	g.mu.Lock()
	defer g.mu.Unlock()
	stable := g.on.Since.Add(groupdef.Stable)
	switch {
	case g.on.Phase != futago.GroupRunning:
	case g.on.Retries > 0 && time.Now().Before(stable):
		g.wakeAt(stable)
	default:
		g.on.Retries = 0
		g.on.Ended = false
		g.on.StopFailed = ""
	}
}

// wakeAt has the worker take its next step by then.
func (g *group) wakeAt(t time.Time) {
	if g.due.IsZero() || t.Before(g.due) {
		g.due = t
	}
}
