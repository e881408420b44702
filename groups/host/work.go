package host

import (
	"cmp"
	"context"
	"fmt"
	"reflect"
	"slices"
	"sync"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/groups/resource"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/groupfact"
	"github.com/futago/futago/internal/failover/groupdef"
)

// run is the group's worker, until ctx ends.
func (g *group) run(ctx context.Context) {
	defer g.look.stop()
	for g.h.guarding && g.h.spares(g.name) {
		pause(ctx, lockPause)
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

// step does the next thing that the order and the time demand. It returns false when there is
// none.
func (g *group) step(ctx context.Context) bool {
	g.keepMirror(ctx)
	if g.h.holds(g.name) {
		g.keepHeld(ctx)
		return false
	}
	g.endHold()
	allowed := g.h.permits(g.name)
	operated, busy := g.operated()
	g.mu.Lock()
	o, alive, gaveUp, failing := g.order, g.alive(), g.gaveUp, g.failing
	g.failing = ""
	run := o.Run && allowed && g.stage == serving
	again := alive && g.grant != o.Grant
	idle := gaveUp && g.grant == o.Grant && g.revision == o.Group.Revision && (g.on.Monitor == "" || g.watches(g.on.Monitor))
	g.mu.Unlock()
	g.reportExpiry(ctx, &o, run, alive)
	var stale []*member
	if alive && run && !again && !idle {
		stale = g.change(ctx, &o.Group)
	}
	switch {
	case !run && alive, run && again:
		g.look.stop()
		g.mu.Lock()
		g.gaveUp = false // the lease may return before the stop ends
		g.survey.outdate()
		g.mu.Unlock()
		g.phase(futago.GroupStopping, "", "")
		return g.stop(ctx, nil) == nil
	case !run:
		g.stopped(ctx)
		return false
	case alive && g.mirror.Load().Copy().Suspended && !idle:
		g.awaitMirror()
		return false
	case idle:
		return g.retry(ctx, &o.Group)
	case len(stale) > 0:
		g.look.stop()
		return g.stop(ctx, stale) == nil
	case operated:
		return g.awaitOperator(ctx, busy)
	case failing != "":
		return g.react(ctx, failing)
	}
	ended := g.endedResource()
	if ended != nil {
		return g.revive(ctx, ended)
	}
	return g.start(ctx)
}

// reportExpiry reports a restart after the lease expired. The leader cannot, because it sees no
// state transition. The group-failover alert is raised from this text.
func (g *group) reportExpiry(ctx context.Context, o *futago.GroupOrder, run, alive bool) {
	switch {
	case o.Run && !run && alive:
		g.expired = o.Grant
	case run && g.expired != 0:
		if g.expired == o.Grant {
			g.report(ctx, groupfact.Restarts.New(g.h.o.Host, nil, groupfact.LeaseExpired.New()))
		}
		g.expired = 0
	}
}

// stopped notes that nothing of the group is here, and looks whether it could be.
func (g *group) stopped(ctx context.Context) {
	g.mu.Lock()
	g.gaveUp = false
	clear(g.restarts)
	g.members, g.retried = nil, nil
	g.warm = warmup{}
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

// react does what follows from a monitor that fails.
func (g *group) react(ctx context.Context, monitor string) bool {
	g.askProcesses(ctx)
	operated, _ := g.operated()
	if operated || g.h.shutsDown(ctx) {
		return true
	}
	g.mu.Lock()
	i := slices.IndexFunc(g.def.Monitors, func(m futago.GroupMonitor) bool { return m.Name == monitor })
	if i < 0 || !g.watches(monitor) {
		g.mu.Unlock()
		return true
	}
	m, detail := g.def.Monitors[i], ""
	for _, s := range g.monitors {
		if s.Name == monitor {
			detail = s.Detail
		}
	}
	names := map[string]bool{}
	for _, r := range g.members {
		if m.Target == "" || r.def.Name == m.Target {
			names[r.def.Name] = true
		}
	}
	said := groupfact.MonitorSaid(&g.order.Group, monitor, detail)
	again := g.useRestart(monitor, m.Restarts)
	g.on.Ended = len(g.down()) > 0
	g.warm.suspect = again && !g.on.Ended
	if !again {
		g.gaveUp, g.revision = true, g.order.Group.Revision
		g.retryAt = time.Now().Add(groupdef.Pause(g.on.Retries))
	}
	g.mu.Unlock()
	if !again {
		g.phase(futago.GroupBroken, monitor, detail)
		return true
	}
	g.h.log.Warn("a monitor failed; restarting its target", "group", g.name, "monitor", monitor, "detail", detail)
	what := cmp.Or(fact.Output(m.Target), groupfact.WholeGroup.New())
	g.report(ctx, groupfact.TargetRestarts.New(monitor, g.h.o.Host, what, said))
	return g.restart(ctx, names)
}

// report tells people of something, and does not wait until they can be told.
func (g *group) report(ctx context.Context, what *futago.Fact) {
	message := "group " + g.name + ": " + fact.Text(what) // see [futago.GroupTopic]
	switch o := &g.h.o; {
	case o.ReportFact != nil:
		g.h.workers.Go(func() { o.ReportFact(ctx, futago.SeverityWarning, message, groupfact.Report.New(g.name, what)) })
	case o.Report != nil:
		g.h.workers.Go(func() { o.Report(ctx, futago.SeverityWarning, message) })
	}
}

// start starts what does not run yet.
func (g *group) start(parent context.Context) bool {
	ctx, cancel := context.WithCancel(parent)
	defer cancel()
	ordered := g.h.ordered()
	g.mu.Lock()
	o, alive := g.order, g.alive()
	g.mu.Unlock()
	delay := g.h.startDelay(&o)
	if !alive && delay > 0 {
		g.wakeAt(time.Now().Add(delay))
		return false
	}
	g.mu.Lock()
	if o.Grant != g.order.Grant || g.alive() && (g.grant != g.order.Grant || len(g.stale()) > 0) { // another order has come since step looked
		g.mu.Unlock()
		return true
	}
	g.gaveUp = false
	if g.grant != g.order.Grant {
		g.on.StopFailed = ""
	}
	before := g.def
	err := g.adopt()
	var missing []*member
	for _, m := range g.members {
		if m.on.Phase == futago.GroupStopped {
			if !ordered { // by now the other host may have the group
				g.mu.Unlock()
				return false
			}
			missing = append(missing, m)
			g.warm.due = true
			g.survey.starts(m.def.Name)
			m.on.Phase, m.on.Since = futago.GroupStarting, time.Now().UTC() // the journal has it before it is begun
		}
	}
	g.breakOff = cancel
	changed := g.stage != serving || !g.order.Run
	def := g.def
	g.mu.Unlock()
	defer func() {
		g.mu.Lock()
		defer g.mu.Unlock()
		g.breakOff = nil
	}()
	if len(missing) == 0 && err == nil {
		g.retried = nil
		g.ran = o
		if !reflect.DeepEqual(def, before) { // so that another process would go by it
			g.h.changed()
		}
		g.phase(g.watch(parent, &def), "", "")
		g.settle()
		return false
	}
	g.look.stop()
	if err == nil {
		err = g.h.save()
	}
	if err == nil && !changed {
		if err = g.h.guard.ensure(ctx, &g.h.workers); ctx.Err() != nil {
			changed, err = true, nil
		}
	}
	if changed || err != nil {
		for _, m := range missing {
			g.member(m, futago.GroupStopped, nil) // it was not begun
		}
		g.h.changed() // or the guard would find them in the journal
		if err != nil {
			g.startFailed("", err)
		}
		return true
	}
	g.phase(futago.GroupStarting, "", "")
	var once sync.Once
	var failure error
	var failed futago.GroupResource
	broken := inOrder(missing, false, func(m *member) error {
		if ctx.Err() != nil || !g.h.permits(g.name) {
			g.member(m, futago.GroupStopped, nil)
			return context.Canceled
		}
		err := g.startOne(ctx, m)
		if err != nil && ctx.Err() == nil {
			once.Do(func() { failure, failed = err, m.def })
			cancel() // the others need not go on
		}
		return err
	}, func(m *member) { g.member(m, futago.GroupStopped, nil) })
	g.h.changed()
	if broken == nil {
		return true
	}
	// What had begun is stopped, whatever the reason.
	var begun []*member
	g.mu.Lock()
	for _, m := range missing {
		if m.on.Phase != futago.GroupStopped {
			begun = append(begun, m)
		}
	}
	first := g.on.Retries == 0
	wanted := g.order.Run && g.stage == serving && g.order.Grant == g.grant && g.order.Group.Revision == g.def.Revision
	g.mu.Unlock()
	if err := g.stop(parent, begun); err != nil {
		return false
	}
	if !wanted || failure == nil || g.h.shutsDown(parent) || first && g.retryStart(parent, &failed, failure) {
		return true
	}
	g.startFailed(failed.Name, failure)
	return true
}

func (g *group) startFailed(resource string, cause error) {
	g.mu.Lock()
	g.on.Ended = false
	g.mu.Unlock()
	g.giveUp(resource, cause.Error())
}

// retryStart reports whether a resource has a retry left, and pauses before that.
func (g *group) retryStart(ctx context.Context, r *futago.GroupResource, failure error) bool {
	if g.retried[r.Name] >= r.StartRetries {
		g.retried = nil
		return false
	}
	if g.retried == nil {
		g.retried = map[string]int{}
	}
	g.retried[r.Name]++
	g.report(ctx, groupfact.StartRetried.New(g.h.o.Host, g.retried[r.Name], r.StartRetries, groupfact.OfScript(failure.Error())))
	for pause := time.After(time.Second); g.wanted(); { // a stop must not wait for the pause
		select {
		case <-g.wake:
		case <-pause:
			return true
		case <-ctx.Done():
			return true
		}
	}
	return true
}

func (g *group) wanted() bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.order.Run && g.stage == serving
}

// watches reports whether the order has a monitor, which it does not while that is paused. The caller holds mu.
func (g *group) watches(monitor string) bool {
	return slices.ContainsFunc(g.order.Group.Monitors, func(m futago.GroupMonitor) bool { return m.Name == monitor })
}

// giveUp lets the leader decide, until the next retry.
func (g *group) giveUp(resource, problem string) {
	g.mu.Lock()
	g.gaveUp, g.revision, g.grant = true, g.order.Group.Revision, g.order.Grant
	g.retryAt = time.Now().Add(groupdef.Pause(g.on.Retries))
	g.mu.Unlock()
	g.phaseOf(futago.GroupBroken, "", resource, problem)
}

func (g *group) startOne(ctx context.Context, m *member) error {
	g.lease(m)
	limit, _ := m.timeouts(ctx)
	one, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	err := call(one, m.r.Start)
	if err == nil {
		g.member(m, futago.GroupRunning, nil)
		g.h.changed() // so that another process would take it up
		return nil
	}
	if ctx.Err() != nil { // it was broken off
		g.member(m, futago.GroupStopping, nil)
		return ctx.Err()
	}
	g.member(m, futago.GroupStopping, err)
	return fmt.Errorf("%s: %w", m.def.Name, err)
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
