package host

import (
	"context"
	"reflect"
	"slices"
	"time"

	"github.com/futago/futago/internal/fact/groupfact"
	"github.com/futago/futago/internal/failover/host/observe"
	"github.com/futago/futago/internal/futago"
)

// decision is an action with what it was decided from.
type decision struct {
	action
	order futago.GroupOrder
	seen  observed
}

// step performs the next action. It reports whether another one may follow at once.
func (g *group) step(ctx context.Context) bool {
	g.keepMirror(ctx)
	d, ok := g.decide()
	return !ok || g.perform(ctx, &d)
}

// decide observes the group, and enters the state that [next] chooses. It fails if another order arrives meanwhile.
func (g *group) decide() (d decision, ok bool) {
	d.seen = observed{leased: g.h.permits(g.name), ordered: g.h.ordered()}
	g.mu.Lock()
	d.order = g.order
	g.mu.Unlock()
	d.seen.held = g.h.holds(g.name)              // after the order, which may bring both a hold and another definition
	d.seen.startDelay = g.h.startDelay(&d.order) // it locks every group

	g.mu.Lock()
	defer g.mu.Unlock()
	if g.superseded(&d.order) {
		return d, false
	}
	d.order = g.order
	g.describe(&d.seen)
	d.action = next(&d.order, &d.seen, time.Now())
	g.state = d.state
	if !d.postponesFailure() {
		g.failing = ""
	}
	for _, m := range g.members {
		if slices.Contains(d.excused, m.def.Name) {
			m.seen.crashed = false
		}
	}
	return d, true
}

// superseded reports whether the group has another grant or definition by now. The caller holds mu.
func (g *group) superseded(o *futago.GroupOrder) bool {
	return g.order.Grant != o.Grant || !reflect.DeepEqual(g.order.Group, o.Group)
}

// describe adds what the group knows of itself. The caller holds mu.
func (g *group) describe(seen *observed) {
	seen.state = g.state
	seen.leased = seen.leased && g.stage == serving
	seen.alive, seen.grant = g.alive(), g.grant
	seen.missing = slices.ContainsFunc(g.order.Group.Resources, func(r futago.GroupResource) bool { return g.started(r.Name) == nil })
	seen.stale = len(g.stale()) > 0
	seen.down = len(g.down()) > 0
	seen.suspended = g.mirror.Load().Copy().Suspended
	seen.fit = g.fit()
	seen.restarts, seen.lastRestart = g.restarts, g.calm
	seen.reported = g.on
	for i := range g.def.Monitors {
		if g.failing != "" && g.def.Monitors[i].Name == g.failing {
			seen.failing = &g.def.Monitors[i]
		}
	}
	for _, m := range g.members {
		if m.operated() {
			seen.operated = true
			seen.operating = seen.operating || m.seen.last.Condition == observe.Changing
		}
		crashed := m.on.Phase == futago.GroupRunning && m.seen.crashed
		if crashed || m.ended() {
			seen.ended = append(seen.ended, endedResource{name: m.def.Name, since: m.seen.since, monitored: g.monitorSees(m)})
		}
	}
}

// perform carries out a decision. It reports whether another one may follow at once.
func (g *group) perform(ctx context.Context, d *decision) bool {
	g.wakeAt(d.wake)
	switch d.verb {
	case doHold:
		g.keepHeld(ctx)
	case doRelease:
		g.endHold()
		return true
	case doStop:
		return g.stopAll(ctx)
	case doStandBy:
		g.standBy(ctx)
	case doAnnounce: // the leader cannot, because it sees no state transition; the group-failover alert is raised from this
		g.report(ctx, groupfact.Restarts.New(g.h.o.Host, nil, groupfact.LeaseExpired.New()))
		return true
	case doWait:
	case doAwaitMirror:
		g.change(ctx, &d.order.Group)
		g.awaitMirror()
	case doAwaitOperator:
		return g.awaitOperator(ctx, d.seen.operating)
	case doReplace:
		return g.replace(ctx, &d.order.Group)
	case doStart:
		return g.start(ctx, &d.order)
	case doWatch:
		return g.keepRunning(ctx, &d.order)
	case doRestart, doGiveUp:
		if d.monitor != nil {
			return g.recoverMonitor(ctx, &d.action)
		}
		return g.recoverResource(ctx, &d.action)
	case doAwaitRetry:
		g.watchHost(ctx, &d.order.Group)
	case doSkipRetry:
		g.watchHost(ctx, &d.order.Group)
		g.countRetry()
		return true
	case doRetry:
		g.watchHost(ctx, &d.order.Group)
		return g.retry(ctx, &d.order.Group)
	}
	return false
}

// wakeAt has the worker take its next step by then.
func (g *group) wakeAt(t time.Time) { g.due = earliest(g.due, t) }
