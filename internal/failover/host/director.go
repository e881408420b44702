package host

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"sync/atomic"
	"time"

	"github.com/futago/futago/internal/failover/host/connsync"
	"github.com/futago/futago/internal/failover/host/resource"
	"github.com/futago/futago/internal/failover/lb"
	"github.com/futago/futago/internal/futago"
)

const (
	poolsName = "pools.json"
	syncName  = "sync.json"

	// syncInterval is how often connection sync is verified, and retried after a failure.
	syncInterval = 10 * time.Second
)

// directorState is the host's state as a load balancer.
type directorState struct {
	pools        atomic.Pointer[lb.Pools]
	syncProblem  atomic.Value  // a string
	setupProblem atomic.Value  // a string
	ordered      chan struct{} // signals new orders
}

// loadPools restores the pools of an earlier process, so that a restart changes no table.
func (h *Host) loadPools() {
	var pools lb.Pools
	if err := load(filepath.Join(h.o.Dir, poolsName), &pools); err != nil {
		h.log.Warn("cannot read the saved real servers; waiting for the leader's", "err", err)
	}
	h.director.pools.Store(&pools)
	h.director.ordered = make(chan struct{}, 1)
}

// attach connects a new resource to its pool, if it is a virtual service.
func (h *Host) attach(group, name string, r resource.Resource) {
	if b, ok := r.(lb.Balancer); ok {
		b.Attach(func() lb.Pool { return h.director.pools.Load().Services[lb.Name(group, name)] }, func() { wake(h.told) })
	}
}

// takePools applies the pools in the leader's orders.
func (h *Host) takePools(o *futago.GroupOrders) {
	defer wake(h.director.ordered)
	var pools lb.Pools
	if json.Unmarshal(o.Pools, &pools) != nil || pools.Revision == h.director.pools.Load().Revision {
		return
	}
	old := h.director.pools.Swap(&pools)
	for name, b := range h.balancers(futago.GroupStarting, futago.GroupRunning) {
		if pools.Services[name].Revision != old.Services[name].Revision {
			b.Refresh()
		}
	}
	if err := h.journal.write(poolsName, func() any { return pools }); err != nil {
		h.again.error("cannot save the real servers", "err", err)
	}
}

// balancers returns the virtual services that are in one of some phases, by name.
func (h *Host) balancers(phases ...futago.GroupPhase) map[string]lb.Balancer {
	all := map[string]lb.Balancer{}
	for _, g := range h.all() {
		g.mu.Lock()
		for _, m := range g.members {
			if b, ok := m.r.(lb.Balancer); ok && slices.Contains(phases, m.on.Phase) {
				all[lb.Name(g.name, m.def.Name)] = b
			}
		}
		g.mu.Unlock()
	}
	return all
}

// directorReport returns the tables of the running services, as far as they fit.
func (h *Host) directorReport() json.RawMessage {
	d := lb.Director{Seen: h.director.pools.Load().Revision, Tables: map[string]lb.Table{}}
	d.Sync, _ = h.director.syncProblem.Load().(string)
	d.Setup, _ = h.director.setupProblem.Load().(string)
	running, room := h.balancers(futago.GroupRunning), lb.MaxServers
	for _, name := range slices.Sorted(maps.Keys(running)) {
		if t, ok := running[name].Table(); ok && len(t.Servers) <= room {
			d.Tables[name] = t
			room -= len(t.Servers)
		}
	}
	doc, _ := json.Marshal(d) // these types always marshal
	return doc
}

// keepSync runs connection sync while a group that this host may run asks for it, and
// keeps the host set up as a real server.
func (h *Host) keepSync(ctx context.Context) {
	server := newOwnServer(h)
	var own, tried connsync.Settings
	if err := load(filepath.Join(h.o.Dir, syncName), &own); err != nil {
		h.log.Warn("cannot read the saved settings of connection sync", "err", err)
	}
	var (
		due     time.Time
		failure error
	)
	for {
		select {
		case <-h.director.ordered:
		case <-ctx.Done():
			return
		}
		server.update()
		want, conflict := h.wantedSync()
		if want != tried || time.Now().After(due) {
			tried, due = want, time.Now().Add(syncInterval)
			failure = h.setSync(ctx, &own, want)
		}
		if failure != nil {
			conflict = lb.Clip(failure.Error())
		}
		h.director.syncProblem.Store(conflict)
	}
}

func (h *Host) setSync(ctx context.Context, own *connsync.Settings, want connsync.Settings) error {
	if *own == want && want.ID == 0 {
		return nil
	}
	err := connsync.Set(ctx, *own, want)
	if err != nil || *own == want {
		return err
	}
	*own = want
	return h.journal.write(syncName, func() any { return want })
}

// wantedSync returns the first sync settings in the orders. A kernel can have only one.
func (h *Host) wantedSync() (want connsync.Settings, conflict string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	first := ""
	for _, o := range h.tenure.Orders().Groups {
		for _, r := range o.Group.Resources {
			switch v := r.VirtualService; {
			case v == nil || v.Sync.ID == 0:
			case first == "":
				want, first = connsync.Settings(v.Sync), o.Group.Name
			case want != connsync.Settings(v.Sync):
				conflict = fmt.Sprintf("group %s has other sync settings than group %s, whose settings apply", o.Group.Name, first)
			}
		}
	}
	return want, conflict
}
