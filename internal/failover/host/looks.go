package host

import (
	"context"
	"reflect"
	"slices"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/groupfact"
	"github.com/futago/futago/internal/failover/host/monitor"
	"github.com/futago/futago/internal/failover/host/resource"
	"github.com/futago/futago/internal/futago"
)

// looks are the monitors of a group that look now. It belongs to the group's worker.
type looks struct {
	def    futago.Group
	always bool
	cancel context.CancelFunc // nil when none look
	end    chan struct{}
}

// start has the monitors of a definition look, unless they do already: all of them, or those
// that always look.
func (l *looks) start(ctx context.Context, g *group, def futago.Group, always bool) {
	if l.cancel != nil && l.always == always && reflect.DeepEqual(l.def, def) {
		return
	}
	l.stop()
	if !slices.ContainsFunc(def.Monitors, func(m futago.GroupMonitor) bool { return m.Always || !always }) {
		g.forget()
		return
	}
	m, err := g.h.o.Watch(monitor.Options{
		Group: def, Always: always, PID: g.pid, Problem: g.problem, ExitReason: g.exitReason,
		Changed: func(s futago.CheckStatus) { g.observe(&def, s) }, Logger: g.h.log,
	})
	if err != nil {
		g.h.log.Error("a group's monitors cannot run", "group", g.name, "err", err)
		g.forget()
		return
	}
	g.forget()
	g.mu.Lock()
	g.checks, _ = m.(checkResults)
	_, rechecks := m.(rechecker)
	if rechecks && !always && g.warm.due {
		g.warm.begin(&def)
	}
	g.mu.Unlock()
	ctx, cancel := context.WithCancel(ctx)
	l.def, l.always, l.cancel, l.end = def, always, cancel, make(chan struct{})
	end := l.end
	go func() {
		defer close(end)
		m.Run(ctx)
	}()
}

// stop returns when the monitors do not look any more.
func (l *looks) stop() {
	if l.cancel == nil {
		return
	}
	l.cancel()
	<-l.end
	l.cancel = nil
}

// checkResults are monitors that also know of the failed checks which they still tolerate.
type checkResults interface{ Statuses() []futago.CheckStatus }

// monitorResults gives each monitor the Detail of its latest failed check, including a healthy one
// that is using up its retries. The caller holds mu.
func (g *group) monitorResults() []futago.CheckStatus {
	list := slices.Clone(g.monitors)
	if g.checks == nil {
		return list
	}
	for _, latest := range g.checks.Statuses() {
		for i, s := range list {
			if s.Name == latest.Name && (s.State == futago.CheckOK || s.State == latest.State) {
				list[i].Detail = latest.Detail
			}
		}
	}
	return list
}

// forget drops what monitors have found.
func (g *group) forget() {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.monitors, g.checks, g.failing = nil, nil, ""
	g.on.Unfit, g.on.UnfitFact = "", nil
}

// pid is the process that a monitor of a resource watches.
func (g *group) pid(name string) (int, bool) {
	pid := g.known(name).PID
	return pid, pid != 0
}

// problem is what a resource says is wrong with it.
func (g *group) problem(name string) string { return g.known(name).Problem }

func (g *group) exitReason(name string) string { return g.known(name).ExitReason }

// known is what is known of a resource that runs.
func (g *group) known(name string) (s resource.State) {
	g.mu.Lock()
	defer g.mu.Unlock()
	for _, m := range g.members {
		if m.def.Name == name && m.on.Phase == futago.GroupRunning {
			s = m.r.State()
			if s.Problem == "" && m.ended() {
				s.Problem = m.seen.last.Detail
			}
		}
	}
	return s
}

// observe takes in what a monitor has found.
func (g *group) observe(def *futago.Group, s futago.CheckStatus) {
	g.mu.Lock()
	i := slices.IndexFunc(g.monitors, func(o futago.CheckStatus) bool { return o.Name == s.Name })
	if i < 0 {
		g.monitors = append(g.monitors, s)
	} else {
		g.monitors[i] = s
	}
	failing := s.State == futago.CheckFailing
	if slices.ContainsFunc(def.Monitors, func(m futago.GroupMonitor) bool { return m.Name == s.Name && m.Always }) {
		g.on.Unfit, g.on.UnfitFact = "", nil
		for _, o := range g.monitors {
			if o.State == futago.CheckFailing && slices.ContainsFunc(def.Monitors, func(m futago.GroupMonitor) bool { return m.Name == o.Name && m.Always }) {
				g.on.UnfitFact = groupfact.MonitorUnfit.New(o.Name, groupfact.MonitorSaid(def, o.Name, o.Detail))
				g.on.Unfit = fact.Text(g.on.UnfitFact)
			}
		}
	}
	excused := g.warm.excuses(s)
	switch {
	case failing && excused:
	case failing:
		g.failing = s.Name
	case g.state.mode == broken && g.on.Monitor == s.Name: // it is well again before the leader has done anything
		g.state = state{}
		g.findFailing()
	}
	g.mu.Unlock()
	g.h.changed()
	g.poke()
}

// findFailing follows one monitor's recovery, because another may have failed meanwhile. The caller holds mu.
func (g *group) findFailing() {
	for _, o := range g.monitors {
		if o.State == futago.CheckFailing && !g.warm.excuses(o) {
			g.failing = o.Name
		}
	}
}
