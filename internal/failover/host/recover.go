package host

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/groupfact"
	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/futago"
)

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

// recoverMonitor restarts the target of a failed monitor, or gives up. It does neither if an
// operator or a shutdown turns out to be the cause.
func (g *group) recoverMonitor(ctx context.Context, a *action) bool {
	g.askProcesses(ctx)
	if g.operated() || g.h.shutsDown(ctx) {
		return true
	}
	m := a.monitor
	g.mu.Lock()
	if !watches(&g.order.Group, m.Name) { // it was paused meanwhile
		g.mu.Unlock()
		return true
	}
	detail, recovered := "", false
	for _, s := range g.monitors {
		if s.Name == m.Name {
			detail = s.Detail
			recovered = s.State == futago.CheckOK
		}
	}
	if recovered && a.verb == doGiveUp { // no later result would end the state broken
		g.findFailing()
		g.mu.Unlock()
		return true
	}
	names := map[string]bool{}
	for _, r := range g.members {
		if m.Target == "" || r.def.Name == m.Target {
			names[r.def.Name] = true
		}
	}
	said := groupfact.MonitorSaid(&g.order.Group, m.Name, detail)
	g.countRestart(a)
	g.on.Ended = len(g.down()) > 0
	g.warm.suspect = a.verb == doRestart && !g.on.Ended
	if a.verb == doGiveUp {
		g.breakDown()
		g.on.Monitor = m.Name // so that its recovery counts from now on
		g.mu.Unlock()
		g.phase(futago.GroupBroken, m.Name, detail)
		return true
	}
	g.mu.Unlock()
	g.h.log.Warn("a monitor failed; restarting its target", "group", g.name, "monitor", m.Name, "detail", detail)
	what := cmp.Or(fact.Output(m.Target), groupfact.WholeGroup.New())
	g.report(ctx, groupfact.TargetRestarts.New(m.Name, g.h.o.Host, what, said))
	return g.restart(ctx, names)
}

// recoverResource restarts a resource that has ended, or gives up. It does neither during a shutdown.
func (g *group) recoverResource(ctx context.Context, a *action) bool {
	if g.h.shutsDown(ctx) {
		return true
	}
	name := a.resource
	g.mu.Lock()
	m := g.started(name)
	problem := name + ": " + cmp.Or(m.problem(), "systemd has restarted it after a failure")
	m.seen.crashed = false
	g.countRestart(a)
	g.on.Ended = true
	g.mu.Unlock()
	if a.verb == doGiveUp {
		g.giveUp(name, problem)
		return true
	}
	g.report(ctx, groupfact.Restarts.New(g.h.o.Host, nil, groupfact.ResourceEnded.New(name, nil, groupfact.OfScript(problem))))
	return g.restart(ctx, map[string]bool{name: true})
}

// countRestart drops the counts that have lapsed, and counts an action if it is a restart. The caller holds mu.
func (g *group) countRestart(a *action) {
	now := time.Now()
	if calmSince(g.calm, now) {
		clear(g.restarts)
	}
	if a.verb == doRestart {
		g.restarts[a.counter]++
		g.calm = now
	}
}

// breakDown enters the state broken. The caller holds mu.
func (g *group) breakDown() {
	g.state = state{mode: broken, revision: g.order.Group.Revision, retryAt: time.Now().Add(groupdef.Pause(g.on.Retries))}
}

// giveUp reports a failed resource, and lets the leader decide until the next retry.
func (g *group) giveUp(resource, problem string) {
	g.mu.Lock()
	g.breakDown()
	g.grant = g.order.Grant
	g.mu.Unlock()
	g.phaseOf(futago.GroupBroken, "", resource, problem)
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
	return g.state.mode == broken && len(g.down()) > 0 && retriable(&g.order.Group, &g.on)
}

// fit reports whether every monitor with Always has passed. The caller holds mu.
func (g *group) fit() bool {
	return !slices.ContainsFunc(g.order.Group.Monitors, func(m futago.GroupMonitor) bool {
		passed := func(s futago.CheckStatus) bool { return s.Name == m.Name && s.State == futago.CheckOK }
		return m.Always && !slices.ContainsFunc(g.monitors, passed)
	})
}

// watchHost runs the monitors with Always after a failed start, which has stopped all monitors.
func (g *group) watchHost(ctx context.Context, def *futago.Group) {
	if g.look.cancel == nil {
		g.look.start(ctx, g, *def, true)
	}
}

func (g *group) countRetry() {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.on.Retries++
}

// retry stops the failed resources of a broken group. The next step starts them.
func (g *group) retry(ctx context.Context, def *futago.Group) bool {
	g.mu.Lock()
	down, failure := g.down(), g.on
	g.mu.Unlock()
	g.countRetry()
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
