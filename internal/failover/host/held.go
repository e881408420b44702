package host

import (
	"context"
	"slices"

	"github.com/futago/futago/internal/futago"
)

// keepHeld reports the state of a held group, and acts on nothing.
func (g *group) keepHeld(ctx context.Context) {
	g.mu.Lock()
	g.on.Held = true
	alive, def := g.alive(), g.def
	def.Monitors = g.order.Group.Monitors
	if !alive {
		g.grant = g.order.Grant
	}
	g.mu.Unlock()
	if !alive {
		g.phase(futago.GroupBroken, "", "it does not run, and starts only after the release")
		return
	}
	phase := g.watch(ctx, &def)
	monitor, resource, problem := g.heldFailure()
	if problem != "" {
		phase = futago.GroupBroken
	}
	g.phaseOf(phase, monitor, resource, problem)
}

// heldFailure returns what is wrong now. That is all that the release will act on.
func (g *group) heldFailure() (monitor, resource, problem string) {
	g.mu.Lock()
	defer g.mu.Unlock()
	for _, m := range g.members {
		m.seen.crashed = false
		switch name := m.def.Name; {
		case slices.Contains(g.order.Unwatched, name):
		case m.ended():
			resource, problem = name, name+": "+m.problem()
		case m.on.Phase != futago.GroupRunning:
			resource, problem = name, name+": it does not run"
		}
	}
	g.on.Ended = resource != ""
	for _, s := range g.monitors {
		if s.State == futago.CheckFailing && !g.warm.excuses(s) {
			g.failing = s.Name
			return s.Name, "", s.Detail
		}
	}
	return "", resource, problem
}

// holds reports whether a group is to be left alone. A shutdown ends it anyway, so it then stops in order.
func (h *Host) holds(group string) bool {
	held := h.lease(group).Held
	h.mu.Lock()
	defer h.mu.Unlock()
	return held && !h.final.halting
}

// endHold withdraws what was reported as broken during a hold, because this host has yet to act on it.
func (g *group) endHold() {
	g.mu.Lock()
	failed, alive := g.on.Phase == futago.GroupBroken, g.alive()
	g.mu.Unlock()
	switch {
	case failed && alive:
		g.phase(futago.GroupStarting, "", "")
	case failed:
		g.phase(futago.GroupStopped, "", "")
	}
	g.mu.Lock()
	g.on.Held = false
	g.mu.Unlock()
	g.h.changed()
}
