package host

import (
	"context"
	"fmt"
	"reflect"
	"sync"
	"time"

	"github.com/futago/futago/internal/fact/groupfact"
	"github.com/futago/futago/internal/futago"
)

// takeOrder makes the members those of the order. The caller holds mu.
func (g *group) takeOrder() error {
	if g.grant != g.order.Grant {
		g.on.StopFailed = ""
	}
	return g.adopt()
}

// keepRunning watches a group whose resources have all started.
func (g *group) keepRunning(ctx context.Context, o *futago.GroupOrder) bool {
	g.mu.Lock()
	if g.superseded(o) {
		g.mu.Unlock()
		return true
	}
	before := g.def
	err := g.takeOrder()
	def := g.def
	g.mu.Unlock()
	if err != nil {
		g.look.stop()
		g.h.changed()
		g.startFailed("", err)
		return true
	}
	g.retried = nil
	g.ran = *o
	if !reflect.DeepEqual(def, before) { // so that another process would use it
		g.h.changed()
	}
	g.phase(g.watch(ctx, &def), "", "")
	g.settle()
	return false
}

// start records in the journal what does not run yet, and then starts it.
func (g *group) start(parent context.Context, o *futago.GroupOrder) bool {
	ctx, cancel := context.WithCancel(parent)
	defer cancel()
	g.mu.Lock()
	if g.superseded(o) {
		g.mu.Unlock()
		return true
	}
	err := g.takeOrder()
	var missing []*member
	for _, m := range g.members {
		if m.on.Phase == futago.GroupStopped {
			missing = append(missing, m)
			g.warm.due = true
			g.survey.starts(m.def.Name)
			m.on.Phase, m.on.Since = futago.GroupStarting, time.Now().UTC() // the journal has it before it is begun
		}
	}
	g.breakOff = cancel
	changed := g.stage != serving || !g.order.Run
	g.mu.Unlock()
	defer func() {
		g.mu.Lock()
		defer g.mu.Unlock()
		g.breakOff = nil
	}()
	g.look.stop()
	if err == nil {
		err = g.h.save()
	}
	if err == nil && !changed {
		err = g.h.guard.ensure(ctx, &g.h.workers)
		if ctx.Err() != nil {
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
	interrupted := inOrder(missing, false, func(m *member) error {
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
	if interrupted == nil {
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
