package host

import (
	"slices"
	"time"

	"github.com/futago/futago/internal/failover/verdict"
	"github.com/futago/futago/internal/futago"
)

const (
	// commandPatience is how long a script may take to start the command that it has started before.
	// A longer start_timeout takes its place.
	commandPatience = time.Minute
	// exitPatience is how long the group may take to act on a command that has exited without a passed check.
	exitPatience = 3 * time.Second
	// verdictPoll is how often a verdict is read while the group waits for it.
	verdictPoll = 100 * time.Millisecond
)

// verdicts is what a group knows of the sambamon and nfsmon commands of its scripts. They only change
// the phase that is reported, so no resource, timeout or retry depends on them. The group's mu guards it.
type verdicts struct {
	// starts says by resource whether its script has started a command. It overrides the order, which may be older.
	starts map[string]bool
	// unreported means that a verdict has changed since the worker last told the leader.
	unreported bool
}

// memberVerdict is the latest reading for one resource.
type memberVerdict struct {
	state verdict.State
	since time.Time
}

// expectsCommand reports whether a resource's script has started a command the last time. The caller holds mu.
func (g *group) expectsCommand(m *member) bool {
	starts, known := g.verdicts.starts[m.def.Name]
	if !known {
		starts = slices.Contains(g.order.Checked, m.def.Name)
	}
	return starts && m.def.Exec != nil
}

// currentVerdict reads the state of a resource's commands. The caller holds mu.
func (g *group) currentVerdict(m *member) verdict.State {
	if m.def.Exec == nil {
		return ""
	}
	started := m.on.Phase == futago.GroupRunning
	if started {
		state := m.r.State().Verdict
		if state != "" {
			return state
		}
	}
	overdue := started && time.Since(m.on.Since).Abs() > max(commandPatience, m.def.StartTimeout.D())
	switch {
	case m.verdict.state == verdict.Absent:
		return verdict.Absent
	case !g.expectsCommand(m):
		return ""
	case overdue:
		return verdict.Absent
	}
	return verdict.Expected
}

// readVerdicts updates each resource's verdict, and returns one resource that the group waits for, or "".
// The caller holds mu.
func (g *group) readVerdicts() (awaited string) {
	for _, m := range g.members {
		state := g.currentVerdict(m)
		if state != m.verdict.state {
			m.verdict = memberVerdict{state, time.Now()}
			g.verdicts.unreported = true
			g.poke()
		}
		if state.Started() || state == verdict.Absent {
			if g.verdicts.starts == nil {
				g.verdicts.starts = map[string]bool{}
			}
			g.verdicts.starts[m.def.Name] = state.Started()
		}
		if g.awaitsVerdict(m) {
			awaited = m.def.Name
		}
	}
	return awaited
}

// awaitsVerdict reports whether a resource's command has yet to show that the server answers. The caller holds mu.
func (g *group) awaitsVerdict(m *member) bool {
	if m.verdict.state != verdict.Failed {
		return m.verdict.state == verdict.Expected || m.verdict.state == verdict.Checking
	}
	aboutToFail := m.problem() != "" && !slices.Contains(g.order.Unwatched, m.def.Name)
	return aboutToFail || time.Since(m.verdict.since) < exitPatience
}

// followVerdicts tells the leader of a changed verdict, and has the worker read it again while the group waits.
func (g *group) followVerdicts() {
	g.mu.Lock()
	awaited := g.readVerdicts()
	unreported := g.verdicts.unreported
	g.verdicts.unreported = false
	g.mu.Unlock()
	if awaited != "" {
		g.wakeAt(time.Now().Add(verdictPoll))
	}
	if unreported {
		g.h.changed()
	}
}
