package host

import (
	"context"
	"reflect"
	"slices"
	"time"

	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/failover/host/observe"
	"github.com/futago/futago/internal/failover/host/resource"
	"github.com/futago/futago/internal/futago"
)

// changeTime is how long one step waits for a change of a resource that runs. A stop has to wait for it.
const changeTime = time.Second

// replace changes the stale members in place where it can, and stops the rest. The next step starts them.
func (g *group) replace(ctx context.Context, to *futago.Group) bool {
	stale := g.change(ctx, to)
	if len(stale) == 0 {
		return true
	}
	g.mu.Lock()
	g.failing = "" // the monitors begin again after the start
	g.mu.Unlock()
	g.look.stop()
	return g.stop(ctx, stale) == nil
}

// change makes members that run into those of another definition, where they can become that.
// It returns what must be restarted, which is nothing while a change or a later order is outstanding.
// A failure in the group does not wait for a slow change.
func (g *group) change(ctx context.Context, to *futago.Group) []*member {
	g.mu.Lock()
	defer g.mu.Unlock()
	for _, m := range slices.Clone(g.members) {
		i := slices.IndexFunc(to.Resources, func(r futago.GroupResource) bool { return r.Name == m.def.Name })
		if i < 0 || m.on.Phase != futago.GroupRunning || m.runsAs(to.Resources[i]) {
			continue
		}
		r, changeable := m.r.(resource.Changeable)
		if !changeable {
			continue
		}
		if m.change == nil {
			limit, _ := m.timeouts(ctx)
			m.change = beginChange(ctx, r, to.Resources[i], limit)
		}
		c := m.change
		g.mu.Unlock()
		ended := c.await()
		g.mu.Lock()
		if !ended && !g.needsRecovery() {
			return nil
		}
		if !ended || c.err != nil { // it stays stale until it has been restarted
			continue
		}
		m.def, m.change = c.to, nil
		if !m.runsAs(to.Resources[i]) {
			return nil
		}
	}
	if !reflect.DeepEqual(g.order.Group.Resources, to.Resources) {
		return nil
	}
	return g.stale()
}

// needsRecovery reports whether a monitor has failed or a watched resource has ended. The caller holds mu.
func (g *group) needsRecovery() bool {
	failed := func(m *member) bool { return m.ended() && !slices.Contains(g.order.Unwatched, m.def.Name) }
	return g.failing != "" || slices.ContainsFunc(g.members, failed)
}

// runsAs reports whether a member is known to have a definition. The caller holds the group's mu.
func (m *member) runsAs(def futago.GroupResource) bool {
	return m.change == nil && groupdef.Same(m.def, def)
}

// stale returns the members that are not as the order has them, with all that depend on
// them. The caller holds mu.
func (g *group) stale() (all []*member) {
	changed := map[string]bool{}
	for _, m := range g.members {
		i := slices.IndexFunc(g.order.Group.Resources, func(r futago.GroupResource) bool { return r.Name == m.def.Name })
		if m.on.Phase == futago.GroupStopping || i < 0 || m.on.Phase != futago.GroupStopped && !m.runsAs(g.order.Group.Resources[i]) {
			changed[m.def.Name] = true
		}
	}
	return g.dependent(changed)
}

// liveChange is a change of a resource that runs. A slow one has not failed, and a restart would end its connections.
type liveChange struct {
	to   futago.GroupResource
	done chan struct{}
	err  error // set before done is closed
}

func beginChange(ctx context.Context, r resource.Changeable, to futago.GroupResource, limit time.Duration) *liveChange {
	c := &liveChange{to: to, done: make(chan struct{})}
	go func() {
		defer close(c.done)
		ctx, cancel := context.WithTimeout(ctx, limit)
		defer cancel()
		c.err = call(ctx, func(ctx context.Context) error { return r.Change(ctx, to) })
	}()
	return c
}

// await reports whether the change ends within changeTime.
func (c *liveChange) await() bool {
	select {
	case <-c.done:
		return true
	case <-time.After(changeTime):
		return false
	}
}

// adjust gives a resource the settings of a definition that need no restart.
func (m *member) adjust(def futago.GroupResource) {
	r, ok := m.r.(observe.Adjustable)
	if ok {
		r.Adjust(def)
	}
}

// dependent returns the members of those names that may run, and what depends on them. The
// caller holds mu.
func (g *group) dependent(names map[string]bool) (all []*member) {
	for more := true; more; {
		more = false
		for _, m := range g.members {
			if !names[m.def.Name] && slices.ContainsFunc(m.def.After, func(n string) bool { return names[n] }) {
				names[m.def.Name], more = true, true
			}
		}
	}
	for _, m := range g.members {
		if names[m.def.Name] && m.on.Phase != futago.GroupStopped {
			all = append(all, m)
		}
	}
	return all
}
