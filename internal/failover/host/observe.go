package host

import (
	"cmp"
	"context"
	"errors"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/futago/futago/internal/failover/host/monitor/procs"
	"github.com/futago/futago/internal/failover/host/observe"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/sleep"
)

// observation is what is known of a started resource. The group's mu guards all but asking.
type observation struct {
	asking sync.Mutex // keeps the results in order
	cancel context.CancelFunc

	last  observe.Result // the latest that was not unknown
	since time.Time      // of its condition
	// recovering lasts from a failure until the resource runs again.
	recovering bool
	// crashed and operated are restarts by systemd and by an operator, until the worker has handled them.
	crashed, operated bool
}

// take records a result, and reports whether it is news. A restart may last for patience.
func (s *observation) take(r observe.Result, patience time.Duration) (news bool) {
	if r.Condition == observe.Unknown {
		return false
	}
	stuck := s.last.Condition == observe.Changing && time.Since(s.since) > patience
	if r.Condition == observe.Changing && stuck {
		r.Condition = observe.Failed
	}
	known := s.last.Condition != observe.Unknown
	restarted := known && r.Instance != s.last.Instance
	switch {
	case known && r.Crashes > s.last.Crashes:
		s.crashed = true
		s.recovering = true
	case r.Ended():
		s.recovering = true
	case !s.recovering && (restarted || r.Condition == observe.Changing):
		s.operated = true
	}
	s.recovering = s.recovering && r.Condition != observe.Running
	news = restarted || r.Condition != s.last.Condition
	if news {
		s.since = time.Now()
	}
	s.last = r
	return news
}

// ended reports whether a started resource was last seen not to work. The caller holds the group's mu.
func (m *member) ended() bool { return m.on.Phase == futago.GroupRunning && m.seen.last.Ended() }

// problem says what is wrong with a started resource. The caller holds the group's mu.
func (m *member) problem() string {
	own := m.r.State().Problem
	if own == "" && m.ended() {
		return m.seen.last.Detail
	}
	return own
}

// observeAll begins to observe each started resource, until it is stopped.
func (g *group) observeAll(ctx context.Context) {
	g.mu.Lock()
	defer g.mu.Unlock()
	for _, m := range g.members {
		if m.on.Phase == futago.GroupRunning && m.seen.cancel == nil {
			own, cancel := context.WithCancel(ctx)
			m.seen.cancel = cancel
			g.h.workers.Go(func() { g.follow(own, m) })
		}
	}
}

func (g *group) follow(ctx context.Context, m *member) {
	for ctx.Err() == nil {
		r := g.ask(ctx, m)
		awaitExit(ctx, r.PID, cmp.Or(r.Next, observe.Interval))
	}
}

// exitSettles lets a process's parent notice its exit first.
const exitSettles = 20 * time.Millisecond

// awaitExit waits for some time, or until a process exits.
func awaitExit(ctx context.Context, pid int, limit time.Duration) {
	wait, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	if pid != 0 {
		p, err := new(procs.Host).Follow(pid, cancel)
		if errors.Is(err, os.ErrProcessDone) {
			sleep.For(wait, actingPause)
			return
		}
		if err == nil {
			defer p.Close()
		}
	}
	<-wait.Done()
	sleep.For(ctx, exitSettles)
}

// ask observes one resource now.
func (g *group) ask(ctx context.Context, m *member) observe.Result {
	observer, ok := m.r.(observe.Observer)
	if !ok {
		return observe.Result{}
	}
	m.seen.asking.Lock()
	defer m.seen.asking.Unlock()
	r := observer.Observe(ctx)
	g.mu.Lock()
	defer g.mu.Unlock()
	if ctx.Err() != nil || !m.seen.take(r, timeout(m.def.StopTimeout)+timeout(m.def.StartTimeout)) {
		return r
	}
	for _, monitor := range g.def.Monitors {
		if r.Ended() && monitor.Resource != nil && monitor.Resource.Name == m.def.Name {
			g.recheck(monitor.Name)
		}
	}
	g.poke()
	return r
}

// askProcesses observes the resources whose exit a monitor may have noticed first. It is brief,
// because a stop has to wait for it.
func (g *group) askProcesses(ctx context.Context) {
	g.mu.Lock()
	list := slices.DeleteFunc(slices.Clone(g.members), func(m *member) bool {
		process := m.def.Unit != nil || m.def.Exec != nil && m.def.Exec.Async && m.def.Exec.Status == ""
		return !process || m.on.Phase != futago.GroupRunning
	})
	g.mu.Unlock()
	ctx, cancel := context.WithTimeout(ctx, askTime)
	defer cancel()
	_ = call(ctx, func(ctx context.Context) error { // without an answer, the last one counts
		for _, m := range list {
			g.ask(ctx, m)
		}
		return nil
	})
}

// operated reports whether an operator has restarted the resource. The caller holds the group's mu.
func (m *member) operated() bool { return m.on.Phase == futago.GroupRunning && m.seen.operated }

// operated reports whether an operator has restarted any resource.
func (g *group) operated() bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return slices.ContainsFunc(g.members, (*member).operated)
}

// awaitOperator treats an operator's restart as a start: the monitors wait for it.
func (g *group) awaitOperator(ctx context.Context, busy bool) bool {
	if g.h.shutsDown(ctx) {
		return true
	}
	g.look.stop()
	g.forget()
	g.phase(futago.GroupStarting, "", "")
	g.mu.Lock()
	defer g.mu.Unlock()
	g.warm.due = true
	for _, m := range g.members {
		m.seen.operated = m.seen.operated && busy
	}
	return !busy
}
