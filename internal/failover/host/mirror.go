package host

import (
	"cmp"
	"context"
	"reflect"
	"sync/atomic"
	"time"

	"github.com/futago/futago/internal/failover/drbd"
	"github.com/futago/futago/internal/failover/host/resource"
	"github.com/futago/futago/internal/failover/mirror"
	"github.com/futago/futago/internal/futago"
)

// mirrorKeeper is the keeper of a group's DRBD resource, if it has one.
type mirrorKeeper struct {
	atomic.Pointer[drbd.Keeper]
	stop context.CancelFunc // only the worker uses it
}

// attach gives a new resource the keeper, if it needs that.
func (k *mirrorKeeper) attach(r resource.Resource) {
	user, ok := r.(drbd.User)
	if ok {
		user.UseKeeper(k.Load)
	}
}

// ordered wakes the keeper if a new order concerns it.
func (k *mirrorKeeper) ordered(was, now *futago.GroupOrder) {
	keeper := k.Load()
	changed := was.Mirror.Version != now.Mirror.Version || was.Grant != now.Grant || was.Run != now.Run
	if keeper != nil && (changed || !reflect.DeepEqual(was.MirrorPeer, now.MirrorPeer)) {
		keeper.Wake()
	}
}

// keepMirror runs a keeper for the DRBD resource that the order names.
func (g *group) keepMirror(ctx context.Context) {
	g.mu.Lock()
	name := mirror.Of(&g.order.Group)
	g.mu.Unlock()
	old := g.mirror.Load()
	if old != nil {
		if old.Resource == name {
			return
		}
		g.mirror.stop()
		g.mirror.Store(nil)
	}
	if name == "" || g.h.guarding {
		return
	}
	keeper := drbd.NewKeeper(drbd.Options{
		Resource: name, Host: g.h.o.Host, Dir: g.h.o.Dir, NoteDir: cmp.Or(g.h.o.MirrorDir, g.h.o.Dir),
		Orders: g.mirrorOrders, Logger: g.h.log.With("group", g.name),
		Changed: func() {
			g.h.changed()
			g.poke()
		},
	})
	ctx, g.mirror.stop = context.WithCancel(ctx)
	g.mirror.Store(keeper)
	g.h.workers.Go(func() { keeper.Run(ctx) })
}

func (g *group) mirrorOrders() drbd.Orders {
	permitted := g.h.permits(g.name)
	g.h.mu.Lock()
	current := g.h.tenure.Orders().Revision != "" && g.h.now() < g.h.tenure.Until()
	g.h.mu.Unlock()
	g.mu.Lock()
	defer g.mu.Unlock()
	o := &g.order
	return drbd.Orders{Grant: o.Grant, Record: o.Mirror, Peer: o.MirrorPeer, MayRun: o.Run && permitted, MayRepair: current && !o.MirrorHeld}
}

// mirrorHangs reports whether the disk of a group's mirror has hung for so long that the group would move.
// The caller holds mu.
func (h *Host) mirrorHangs(group string) bool {
	g := h.groups[group]
	return g != nil && g.mirror.Load().Copy().Stalled.D() >= mirror.StallFailover
}

// withdrawTime limits how long a shutdown waits for DRBD.
const withdrawTime = 15 * time.Second

// withdrawMirrors disconnects this host's secondaries in order, if it is shutting down. The keepers
// must have ended, because they would bring them up again.
func (h *Host) withdrawMirrors(ctx context.Context) {
	h.mu.Lock()
	halting := h.final.halting
	h.mu.Unlock()
	ctx, cancel := context.WithTimeout(ctx, withdrawTime)
	defer cancel()
	for _, g := range h.all() {
		keeper := g.mirror.Load()
		if !halting || keeper == nil {
			continue
		}
		if err := drbd.Withdraw(ctx, keeper.Resource); err != nil {
			h.log.Warn("cannot take the mirror down before the shutdown", "group", g.name, "err", err)
		}
	}
}

// awaitMirror stops the monitors while DRBD holds I/O. A restart would hang too, and reset the host.
func (g *group) awaitMirror() {
	g.look.stop()
	g.forget()
	g.phase(futago.GroupStarting, "", "")
	g.mu.Lock()
	defer g.mu.Unlock()
	g.warm.due = true
}
