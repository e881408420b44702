package host

import (
	"context"
	"maps"
	"time"

	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/futago"
)

// The bounds of the time between two checks of a service that is starting.
const (
	fastestRecheck = 100 * time.Millisecond
	slowestRecheck = 2 * time.Second
)

// warmup is the time from the start of resources until the monitors first pass. The group's mu guards it.
type warmup struct {
	// due means that resources have started since the monitors did.
	due bool
	// suspect means that they were restarted for a monitor that failed while they ran.
	suspect bool

	began, checked time.Time
	// pending has the monitors that have not passed, with the time from which their failures count.
	// That is zero once they do.
	pending map[string]time.Time
	// took is how long each monitor last needed to pass.
	took map[string]time.Duration
}

// rechecker is monitors that can check before their interval ends.
type rechecker interface {
	Recheck(monitor string)
}

// recheck runs a monitor's next check now. The caller holds mu.
func (g *group) recheck(monitor string) {
	r, ok := g.checks.(rechecker)
	if ok {
		r.Recheck(monitor)
	}
}

func (w *warmup) begin(def *futago.Group) {
	w.began = time.Now()
	w.pending = map[string]time.Time{}
	if w.took == nil {
		w.took = map[string]time.Duration{}
	}
	for i := range def.Monitors {
		m := &def.Monitors[i]
		if groupdef.ChecksService(m) && m.GuestProbe == nil { // a guest has its boot_timeout
			w.pending[m.Name] = w.began.Add(w.allowance(def, m))
		}
	}
}

// allowance is how long a monitor may take to pass.
func (w *warmup) allowance(def *futago.Group, m *futago.GroupMonitor) time.Duration {
	var chosen futago.Duration
	for _, r := range def.Resources {
		if m.Target == "" || m.Target == r.Name {
			chosen = max(chosen, r.StartTimeout)
		}
	}
	took, passed := w.took[m.Name]
	if chosen == 0 && w.suspect && passed { // a restart that does not help must not delay the move by minutes
		return min(3*took+slowestRecheck, timeout(0))
	}
	return timeout(chosen)
}

// excuses takes in a monitor's new state, and reports whether its failure does not count yet.
func (w *warmup) excuses(s futago.CheckStatus) bool {
	until, pending := w.pending[s.Name]
	if pending && s.State == futago.CheckOK {
		w.took[s.Name] = time.Since(w.began)
		delete(w.pending, s.Name)
	}
	return !until.IsZero()
}

// watch runs the observers and monitors of a group whose resources have started, and returns its phase.
func (g *group) watch(ctx context.Context, def *futago.Group) futago.GroupPhase {
	g.observeAll(ctx)
	g.followVerdicts()
	g.endAllowances()
	g.look.start(ctx, g, *def, false)
	g.mu.Lock()
	defer g.mu.Unlock()
	w := &g.warm
	w.due, w.suspect = false, false
	maps.DeleteFunc(w.pending, func(name string, _ time.Time) bool { return g.checks == nil || !watches(&g.order.Group, name) })
	if len(w.pending) == 0 {
		return futago.GroupRunning
	}
	interval := min(max(time.Since(w.began)/10, fastestRecheck), slowestRecheck)
	if time.Since(w.checked) >= interval {
		w.checked = time.Now()
		for name, until := range w.pending {
			if !until.IsZero() {
				g.recheck(name)
			}
		}
	}
	g.wakeAt(w.checked.Add(interval))
	return futago.GroupStarting
}

// endAllowances stops the monitors when one has run out of time, so that they count their retries afresh.
func (g *group) endAllowances() {
	g.mu.Lock()
	pending := maps.Clone(g.warm.pending)
	g.mu.Unlock()
	for name, until := range pending {
		if until.IsZero() || time.Now().Before(until) {
			continue
		}
		g.look.stop()
		g.mu.Lock()
		g.warm.pending[name] = time.Time{}
		g.mu.Unlock()
	}
}
