package host

import (
	"cmp"
	"context"
	"maps"
	"reflect"
	"slices"
	"sync"
	"time"

	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/failover/host/resource"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/controllerlink"
)

// member is a resource of a group on this host. The group's mu guards all but r.
type member struct {
	def futago.GroupResource
	r   resource.Resource
	on  futago.ResourceOnHost
	// failed: it could not be started.
	failed bool
	stuck  controllerlink.Instant // since when its stop by force has failed; 0 when it does not
	// blocked means that it still runs after a forced stop.
	blocked bool
	// exclusive means that the latest order does not let it overlap, whatever def says.
	exclusive bool
	seen      observation
	verdict   memberVerdict
	// change is one that is in progress or has failed, or nil.
	change *liveChange
}

// mayOverlap reports whether the resource may briefly run on both hosts.
func (m *member) mayOverlap() bool { return groupdef.MayOverlap(&m.def) && !m.exclusive }

// group is a group on this host. Its worker alone starts and stops.
type group struct {
	h    *Host
	name string
	wake chan struct{}
	// look makes the looks of monitors; the worker's alone.
	look   looks
	mirror mirrorKeeper
	// retried counts the retries of the current start, by resource; the worker's alone.
	retried map[string]int
	// ran is the latest order under which every resource had started. Only the worker uses it.
	ran futago.GroupOrder
	// due is when the worker next steps unprompted, and announced when a retry was last reported.
	// Only the worker uses them.
	due, announced time.Time

	mu     sync.Mutex // guards what follows
	order  futago.GroupOrder
	within time.Duration
	// breakOff ends a start that is under way; nil when there is none.
	breakOff context.CancelFunc
	stage    stage
	forced   chan struct{} // closed while stops have to be by force

	def     futago.Group // that members are of
	grant   uint64       // under which they run
	event   futago.GroupEvent
	members []*member
	on      futago.GroupOnHost // without lists
	state   state

	monitors []futago.CheckStatus
	checks   checkResults // may be nil
	failing  string       // the monitor that has failed and was not acted upon yet
	restarts map[string]int
	calm     time.Time // of the last restart
	survey   survey
	warm     warmup
	verdicts verdicts
}

func newGroup(h *Host, name string) *group {
	return &group{
		h: h, name: name, wake: make(chan struct{}, 1), within: futago.DefaultStopWithin.D(), forced: make(chan struct{}), restarts: map[string]int{},
		survey: newSurvey(),
		on:     futago.GroupOnHost{Group: name, Phase: futago.GroupStopped, Since: time.Now().UTC()},
	}
}

func (g *group) poke() { wake(g.wake) }

// set takes in an order, nil for none.
func (g *group) set(o *futago.GroupOrder) {
	g.mu.Lock()
	defer g.mu.Unlock()
	was := g.order
	if o == nil {
		g.order.Run, g.order.Group.Monitors, g.order.Group.Resources = false, nil, nil // which would be looked at for ever
	} else {
		g.order = *o
		within := o.Group.Within()
		if o.Within != 0 {
			within = o.Within.D()
		} else if o.Grant == was.Grant && was.Run {
			within = min(within, g.within) // the leader may count by the shorter one
		}
		g.within = within
		g.withdrawOverlaps()
		if !o.Run && g.on.Phase == futago.GroupStopped {
			g.on.Grant = o.Grant
		}
	}
	g.mirror.ordered(&was, &g.order)
	g.survey.ordered(&was, &g.order)
	if !reflect.DeepEqual(was.Group.Monitors, g.order.Group.Monitors) { // pausing a monitor interrupts no start
		was.Group.Monitors = g.order.Group.Monitors
		g.poke()
	}
	if was.Run != g.order.Run || was.Grant != g.order.Grant || !reflect.DeepEqual(was.Group, g.order.Group) {
		if g.breakOff != nil {
			g.breakOff()
		}
		g.poke()
	}
	if g.on.Held != g.order.Held || was.Held != g.order.Held || !slices.Equal(was.Unwatched, g.order.Unwatched) {
		g.poke()
	}
	if g.order.Run && g.on.Phase != futago.GroupRunning { // the tenure may have ended for a moment, or this process have begun
		g.poke()
	}
}

// withdrawOverlaps makes the end of may_overlap take effect before the host acknowledges the order,
// even if the worker is busy or the group is held. The caller holds mu.
func (g *group) withdrawOverlaps() {
	for _, m := range g.members {
		ordered := groupdef.Resource(&g.order.Group, m.def.Name)
		m.exclusive = ordered != nil && !groupdef.MayOverlap(ordered)
	}
}

// enter has the group act on a stage of the tenure.
func (g *group) enter(s stage) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if s == g.stage {
		return
	}
	was := g.stage
	g.stage = s
	if s >= forcing && was < forcing {
		close(g.forced)
	}
	if s < forcing && was >= forcing {
		g.forced = make(chan struct{})
	}
	if s != serving && g.breakOff != nil {
		g.breakOff()
	}
	g.poke()
}

// limit is how long the group may take to stop after the tenure.
func (g *group) limit() time.Duration {
	leased := g.h.lease(g.name).Within
	g.mu.Lock()
	defer g.mu.Unlock()
	return min(g.within, cmp.Or(leased, g.within))
}

// hopeless is when the host has to be reset because a stop by force fails; 0 when none does.
func (g *group) hopeless() (at controllerlink.Instant) {
	g.mu.Lock()
	defer g.mu.Unlock()
	for _, m := range g.members {
		if late := m.stuck.After(g.within); m.stuck != 0 && m.outlastsLease() && (at == 0 || late < at) {
			at = late
		}
	}
	return at
}

// outlastsLease reports whether the resource may run, and must not do so on both hosts.
// Only such a resource is a reason for a reset. The caller holds the group's mu.
func (m *member) outlastsLease() bool {
	_, leased := m.r.(resource.Leased)
	return !leased && !m.mayOverlap() && m.on.Phase != futago.GroupStopped
}

func (g *group) outlastsLease() bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return slices.ContainsFunc(g.members, (*member).outlastsLease)
}

// hold lets what the kernel ends by itself go on until a moment of the monotonic clock.
func (g *group) hold(until controllerlink.Instant) {
	g.mu.Lock()
	defer g.mu.Unlock()
	for _, m := range g.members {
		starts := m.on.Phase == futago.GroupStarting || m.on.Phase == futago.GroupRunning
		if l, ok := m.r.(resource.Leased); ok && starts {
			l.Hold(until)
		}
	}
}

// live reports whether something of the group may run here.
func (g *group) live() bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.alive()
}

// alive is live for those who hold mu.
func (g *group) alive() bool {
	return slices.ContainsFunc(g.members, func(m *member) bool { return m.on.Phase != futago.GroupStopped })
}

// started returns the member of that name if it may run, and otherwise nil. The caller holds mu.
func (g *group) started(name string) *member {
	for _, m := range g.members {
		if m.def.Name == name && m.on.Phase != futago.GroupStopped {
			return m
		}
	}
	return nil
}

// status is what the leader hears.
func (g *group) status() futago.GroupOnHost {
	g.mu.Lock()
	defer g.mu.Unlock()
	on := g.on
	on.Mirror = g.mirror.Load().Copy()
	on.Monitors = g.monitorResults()
	if g.alive() {
		on.Revision = g.def.Revision
	}
	on.Exempt = g.order.Exempt
	on.Overlaps = g.alive() && groupdef.AllMayOverlap(&g.def)
	on.Retrying = on.Phase == futago.GroupBroken && g.willRetry()
	g.addSurvey(&on)
	awaited := g.readVerdicts()
	if awaited != "" && on.Phase == futago.GroupRunning {
		on.Phase, on.AwaitsVerdict = futago.GroupStarting, awaited
	}
	for _, n := range g.restarts {
		on.Restarts += n
	}
	for _, m := range g.members {
		r := m.on
		r.Verdict = string(m.verdict.state)
		if r.Phase == futago.GroupRunning {
			r.Problem = m.problem()
		}
		if m.ended() {
			r.Phase, r.Since = futago.GroupBroken, m.seen.since.UTC()
		}
		on.Blocked = on.Blocked || m.blocked
		if on.Problem == "" && r.Problem != "" {
			on.Resource, on.Problem = r.Name, r.Name+": "+r.Problem
		}
		on.Resources = append(on.Resources, r)
	}
	return on
}

// entry is what the journal says of the group. live is false when nothing may run.
func (g *group) entry() (e entry, live bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	e = entry{
		Order:  futago.GroupOrder{Group: g.def, Grant: g.grant, Run: true, Event: g.event, Unwatched: g.order.Unwatched, Checked: g.order.Checked},
		Within: futago.Duration(g.within), Restarts: maps.Clone(g.restarts),
		Host:     g.h.o.Host,
		Starting: g.warm.due || len(g.warm.pending) > 0,
		Leased:   !slices.ContainsFunc(g.members, (*member).outlastsLease),
	}
	for _, m := range g.members {
		if m.on.Phase != futago.GroupStopped {
			e.Resources = append(e.Resources, m.on)
		}
	}
	return e, len(e.Resources) > 0
}

// resume takes over what an earlier process has left. The worker looks what has become of it.
func (g *group) resume(e *entry) error {
	g.order, g.within, g.restarts = e.Order, e.Within.D(), e.Restarts
	if g.restarts == nil {
		g.restarts = map[string]int{}
	}
	g.warm.due = e.Starting
	g.calm = time.Now() // nobody knows when the last restart was, and it may just have been
	if err := g.adopt(); err != nil {
		return err
	}
	for _, m := range g.members {
		for _, on := range e.Resources {
			if on.Name == m.def.Name {
				m.on = on
			}
		}
	}
	g.on.Phase, g.on.Grant = futago.GroupStarting, e.Order.Grant
	if e.lease.Held { // a leader that has lost its history adopts the first report
		g.on.Held, g.state.mode = true, onHold
	}
	return nil
}

// adopt makes the members that the order names and that are not there yet. The caller holds
// mu, or is New.
func (g *group) adopt() error {
	o := &g.order
	if err := acyclic(&o.Group); err != nil {
		return err
	}
	var all []*member
	for _, def := range o.Group.Resources {
		running := g.started(def.Name)
		if running != nil {
			running.def = def // what differs has no effect on what runs
			running.adjust(def)
			all = append(all, running)
			continue
		}
		m := &member{def: def, on: futago.ResourceOnHost{Name: def.Name, Phase: futago.GroupStopped, Since: time.Now().UTC()}}
		env := g.env()
		same := func(r futago.GroupResource) bool { return reflect.DeepEqual(r, def) }
		env.Restart = g.ran.Grant == o.Grant && slices.ContainsFunc(g.ran.Group.Resources, same)
		r, err := resource.New(env, def)
		if err != nil {
			return err
		}
		m.r = r
		g.mirror.attach(r)
		g.h.attach(g.name, def.Name, r)
		all = append(all, m)
	}
	g.members, g.def, g.grant, g.event = all, o.Group, o.Grant, o.Event
	return nil
}

// env describes the group to its resources. The caller holds mu.
func (g *group) env() resource.Env {
	return resource.Env{
		Group: g.name, Host: g.h.o.Host, Home: g.order.Group.HostList()[0] == g.h.o.Host, Event: g.order.Event,
		Failed: g.diskFailed, Dir: g.h.o.Dir, Cgroup: g.h.o.Cgroup, Logger: g.h.log,
	}
}

// diskFailed reports whether a mount or drbd resource could not start, or has lost its data.
// A failed monitor does not count: scripts skip their work without the disk, also a stop.
func (g *group) diskFailed() bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return slices.ContainsFunc(g.members, func(m *member) bool {
		if m.def.Mount == nil && m.def.DRBD == nil {
			return false
		}
		lost := m.on.Phase == futago.GroupRunning && m.problem() != ""
		return m.failed || lost
	})
}

// phase changes the phase of the whole group, and has the leader hear of it.
func (g *group) phase(p futago.GroupPhase, monitor, problem string) {
	g.phaseOf(p, monitor, "", problem)
}

// phaseOf is phase with the resource that the problem is about.
func (g *group) phaseOf(p futago.GroupPhase, monitor, resource, problem string) {
	g.mu.Lock()
	now := g.on
	now.Resource = resource
	now.Phase, now.Monitor, now.Problem, now.Grant = p, monitor, problem, g.grant
	if p == futago.GroupStopped {
		now.Grant = max(g.grant, g.order.Grant)
	}
	changed := !reflect.DeepEqual(now, g.on)
	if g.on.Phase != p {
		now.Since = time.Now().UTC()
	}
	g.on = now
	g.mu.Unlock()
	if changed {
		g.h.log.Info("group", "group", g.name, "phase", p, "monitor", monitor, "problem", problem)
		g.h.changed()
	}
}

// set changes the phase of a resource.
func (g *group) member(m *member, p futago.GroupPhase, err error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if m.on.Phase != p {
		m.on.Since = time.Now().UTC()
	}
	m.on.Phase, m.on.Problem = p, ""
	if err != nil {
		m.on.Problem = err.Error()
	}
	m.failed = err != nil
}
