package host

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/groupfact"
	"github.com/futago/futago/internal/failover/host/resource"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/sleep"
)

// run is the group's worker, until ctx ends.
func (g *group) run(ctx context.Context) {
	defer g.look.stop()
	for g.h.guarding && g.h.spares(g.name) {
		sleep.For(ctx, lockPause)
		if ctx.Err() != nil {
			return
		}
	}
	g.takeUp(ctx)
	if !g.h.guarding {
		g.h.workers.Go(func() { g.keepSurvey(ctx) })
	}
	for ctx.Err() == nil {
		g.due = time.Time{}
		for g.step(ctx) && ctx.Err() == nil {
		}
		var due <-chan time.Time
		if !g.due.IsZero() {
			due = time.After(time.Until(g.due))
		}
		select {
		case <-due:
		case <-ctx.Done():
		case <-g.wake:
		}
	}
}

// takeUp finds out which resources of an earlier process run. The others are stopped, and
// started anew if they are still wanted.
func (g *group) takeUp(ctx context.Context) {
	g.mu.Lock()
	members := slices.Clone(g.members)
	g.mu.Unlock()
	for _, m := range members {
		if m.on.Phase == futago.GroupStopped {
			continue
		}
		g.lease(m)
		one, cancel := context.WithTimeout(ctx, findTime)
		runs := false
		if m.on.Phase == futago.GroupRunning {
			_ = call(one, func(ctx context.Context) error { runs = m.r.Find(ctx); return nil }) // one that hangs is stopped
		}
		cancel()
		if !runs {
			g.member(m, futago.GroupStopping, nil) // nobody knows how far it is
		}
	}
}

// findTime bounds the look at a resource that an earlier process has left.
const findTime = 5 * time.Second

// stopAll stops every resource.
func (g *group) stopAll(ctx context.Context) bool {
	g.look.stop()
	g.mu.Lock()
	g.survey.outdate()
	g.mu.Unlock()
	g.phase(futago.GroupStopping, "", "")
	return g.stop(ctx, nil) == nil
}

// standBy reports that nothing of the group is here, and checks whether it could be.
func (g *group) standBy(ctx context.Context) {
	g.mu.Lock()
	clear(g.restarts)
	g.members, g.retried = nil, nil
	g.warm, g.verdicts = warmup{}, verdicts{}
	g.on.Retries, g.on.Ended = 0, false
	def := g.order.Group
	complete := g.surveyed().Survey.Complete
	g.mu.Unlock()
	if !complete {
		wake(g.survey.wake)
	}
	g.phase(futago.GroupStopped, "", "")
	g.look.start(ctx, g, def, true)
}

// report tells people of something, and does not wait until they can be told.
func (g *group) report(ctx context.Context, what *futago.Fact) {
	message := "group " + g.name + ": " + fact.Text(what) // see [futago.GroupTopic]
	if o := &g.h.o; o.Report != nil {
		g.h.workers.Go(func() { o.Report(ctx, futago.SeverityWarning, message, groupfact.Report.New(g.name, what)) })
	}
}

// lease tells a resource that the kernel ends by itself when that is to be.
func (g *group) lease(m *member) {
	if l, ok := m.r.(resource.Leased); ok {
		l.Hold(g.h.kernelLease(g.name))
	}
}

func timeout(d futago.Duration) time.Duration {
	if d == 0 {
		d = futago.DefaultResourceTimeout
	}
	return d.D()
}

// stop stops members, nil for all, and returns when nothing of them is left. It fails only
// when ctx ends.
func (g *group) stop(ctx context.Context, members []*member) error {
	g.mu.Lock()
	if members == nil {
		for _, m := range g.members {
			if m.on.Phase != futago.GroupStopped {
				members = append(members, m)
			}
		}
	}
	g.mu.Unlock()
	err := inOrder(members, true, func(m *member) error { return g.stopOne(ctx, m) }, func(*member) {})
	g.h.changed()
	return err
}

// Times of a stop by force.
const (
	forceTime  = 5 * time.Second
	forcePause = 200 * time.Millisecond
)

func (g *group) stopOne(ctx context.Context, m *member) error {
	g.mu.Lock()
	m.on.Phase, m.on.Since = futago.GroupStopping, time.Now().UTC() // its problem stays: why it is stopped
	if m.seen.cancel != nil {
		m.seen.cancel()
	}
	g.mu.Unlock()
	if err := g.stopInOrder(ctx, m); err != nil {
		if ctx.Err() != nil {
			return ctx.Err()
		}
		g.stopFailed(ctx, m, err)
		if err := g.force(ctx, m); err != nil {
			return err
		}
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	m.stuck = 0
	m.blocked = false
	if !m.refused() {
		g.survey.record(m.def.Name, futago.PresenceStopped)
	}
	m.on.Phase, m.on.Since, m.on.Problem = futago.GroupStopped, time.Now().UTC(), ""
	return nil
}

// hangTime is how long a call may outlast its context before it is left behind.
const hangTime = time.Second

// call calls f, and leaves it behind when it hangs.
func call(ctx context.Context, f func(context.Context) error) error {
	end := make(chan error, 1)
	go func() { end <- f(ctx) }()
	select {
	case err := <-end:
		return err
	case <-ctx.Done():
	}
	select {
	case err := <-end:
		return err
	case <-time.After(hangTime):
		return futago.Errorf(futago.CodeUnavailable, "it hangs").Wrap(ctx.Err()).WithAction("see what it waits for: ps -eo pid,stat,wchan,args")
	}
}

// inOrder calls do for all members at the same time, but for each after those that it
// depends on; or, backwards, after those that depend on it. After an error nothing that waits
// is done, and skip is called for it. It returns the first error.
func inOrder(members []*member, backwards bool, do func(*member) error, skip func(*member)) error {
	type turn struct {
		done chan struct{}
		err  error
	}
	turns := map[string]*turn{}
	for _, m := range members {
		turns[m.def.Name] = &turn{done: make(chan struct{})}
	}
	before := func(m *member) (names []string) {
		if !backwards {
			return m.def.After
		}
		for _, o := range members {
			if slices.Contains(o.def.After, m.def.Name) {
				names = append(names, o.def.Name)
			}
		}
		return names
	}
	var (
		wg    sync.WaitGroup
		once  sync.Once
		first error
	)
	for _, m := range members {
		t, names := turns[m.def.Name], before(m)
		wg.Go(func() {
			defer close(t.done)
			for _, n := range names {
				o := turns[n]
				if o == nil {
					continue // it runs already, or is stopped
				}
				if <-o.done; o.err != nil {
					t.err = o.err
					skip(m)
					return
				}
			}
			if t.err = do(m); t.err != nil {
				once.Do(func() { first = t.err })
			}
		})
	}
	wg.Wait()
	return first
}

// acyclic refuses a group whose resources wait for each other.
func acyclic(g *futago.Group) error {
	done := map[string]bool{}
	for range g.Resources {
		for _, r := range g.Resources {
			if !slices.ContainsFunc(r.After, func(n string) bool { return !done[n] }) {
				done[r.Name] = true
			}
		}
	}
	if len(done) != len(g.Resources) {
		return futago.Errorf(futago.CodeInvalid, "resources of group %s wait for each other, or for one that does not exist", g.Name).WithAction("correct the after field in its definition")
	}
	return nil
}
