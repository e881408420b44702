package host

import (
	"context"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/controllerlink"
)

// stage is what the end of a tenure demands of a group.
type stage int

const (
	serving  stage = iota // it may run
	stopping              // it is stopped in order
	forcing               // it is stopped by force
	fencing               // the host is reset
)

// spareTime is how long before the last moment the host is reset, for its disks and for the
// reset itself. At most a tenth of the group's time.
const spareTime = time.Second

// stageAt returns the stage of a group that may take within to stop, and when the next one
// begins.
func stageAt(until, now controllerlink.Instant, within time.Duration) (stage, controllerlink.Instant) {
	force, fence := until.After(within*6/10), until.After(within-min(spareTime, within/10))
	switch {
	case now < until:
		return serving, until
	case now < force:
		return stopping, force
	case now < fence:
		return forcing, fence
	}
	return fencing, math.MaxInt64
}

// actingPause is how often a process with groups looks at the time, for timers leave out the
// sleep of a suspended host. At the end of the tenure it tells the guard then that it acts.
const actingPause = 200 * time.Millisecond

// resumePause is the time between two requests for a group that has stopped for lack of a lease.
const resumePause = time.Second

// keepTenure has groups stop when the tenure ends, until ctx does.
func (h *Host) keepTenure(ctx context.Context) {
	for {
		wait := h.judge()
		select {
		case <-ctx.Done():
			return
		case <-h.renewed:
		case <-time.After(wait):
		}
	}
}

// judge does what the time demands, and returns when to look again.
func (h *Host) judge() time.Duration {
	h.judged.Store(int64(controllerlink.Now()))
	now, next, ended, fence := h.now(), controllerlink.Instant(math.MaxInt64), false, false
	for _, g := range h.all() {
		lease := h.lease(g.name)
		until := lease.End()
		_, due := lease.Due(g.name, now)
		if due {
			wake(h.overdue)
		}
		if !g.live() {
			if lease.Renewal > 0 { // the other host may let it start
				next = min(next, now.After(resumePause))
			}
			continue
		}
		if lease.Endless() {
			g.hold(h.kernelLease(g.name))
		}
		s, change := stageAt(until, now, g.limit())
		g.enter(s)
		if s == fencing && g.outlastsLease() {
			fence = true
			h.fence("the managers are unreachable, and group "+g.name+" could not be stopped in time", until.After(g.limit()).Sub(now))
		}
		if at := g.hopeless(); at != 0 && s == serving && !lease.Held { // a stop that was ordered fails
			if at <= now {
				fence = true
				h.fence("group "+g.name+" cannot be stopped, even by force", 0)
			} else {
				change = min(change, at)
			}
		}
		ended = ended || s != serving
		next = min(next, change, now.After(actingPause))
	}
	if !fence {
		h.mu.Lock()
		h.fenced = false
		h.mu.Unlock()
	}
	if ended {
		h.note(true)
	}
	if next == math.MaxInt64 {
		return time.Hour
	}
	return next.Sub(now)
}

// fence resets the host, once.
func (h *Host) fence(why string, left time.Duration) {
	h.mu.Lock()
	was := h.fenced
	h.mu.Unlock()
	if was || h.o.reset(why, left, h.again) != nil {
		return
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	h.fenced = true
}

// answered takes in the leader's answer to a report that was sent at a moment since the
// host's start.
func (h *Host) answered(sent controllerlink.Instant, o futago.GroupOrders) {
	running := h.liveGroups()
	first := !h.ordered()
	h.mu.Lock()
	if !h.tenure.Answered(sent, o) {
		h.mu.Unlock()
		return
	}
	again := h.err != ""
	h.heard, h.err = time.Now(), ""
	closed := maps.Clone(h.promises.Closed)
	h.renewLeases(&o, sent, running)
	grantsChanged := !maps.Equal(closed, h.promises.Closed)
	leased := len(h.leases) > 0
	var fresh, known []*group
	ordered := map[string]bool{}
	for i := range o.Groups {
		name := o.Groups[i].Group.Name
		ordered[name] = true
		if h.groups[name] == nil {
			fresh = append(fresh, h.add(name))
		}
	}
	for _, g := range h.groups {
		known = append(known, g)
	}
	h.mu.Unlock()
	if grantsChanged {
		h.recordGrants()
	}
	if leased { // before anything starts, and before a report acknowledges a release
		expired := func(name string) bool { return h.now() >= h.lease(name).End() }
		h.note(slices.ContainsFunc(running, expired))
	}
	h.takePools(&o)
	h.stops.ordered(o.Groups)
	live := false
	for i := range o.Groups {
		h.group(o.Groups[i].Group.Name).set(&o.Groups[i])
	}
	for _, g := range known {
		if !ordered[g.name] {
			g.set(nil)
		}
		if s, _ := stageAt(h.lease(g.name).End(), h.now(), g.limit()); s == serving {
			g.enter(serving)
		}
		g.hold(h.kernelLease(g.name))
		live = live || g.live()
		if first { // a start may have waited for this, even if the order is the journal's
			g.poke()
		}
	}
	for _, g := range fresh {
		h.begin(g)
	}
	if again {
		h.log.Info("the leader answers this host's group reports")
		if err := h.writeStatus(); err != nil {
			h.log.Warn("status of the groups", "err", err)
		}
	}
	if live {
		h.guard.keep(&h.workers)
	}
	wake(h.renewed)
}

func (h *Host) group(name string) *group {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.groups[name]
}
