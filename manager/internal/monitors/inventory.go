package monitors

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/device"
	"github.com/futago/futago/internal/private"
	"github.com/futago/futago/manager/internal/task"
	"github.com/futago/futago/raftfsm/command"
)

// Changed inventories are stored together, because each change of nodes reloads the configuration.
const (
	inventoryInterval = 5 * time.Second
	maxInventories    = 200
)

// noteInventory queues what the table system has read, if the node has something else. The caller holds mu.
func (e *Engine) noteInventory(in *instance, r monitoring.Result) {
	if s := in.policy.SNMP; s == nil || s.Table != device.System || len(r) != 1 || r[0].Inventory == nil {
		return
	}
	if n, _ := e.config.Load().nodes.Node(in.node); n.Inventory != nil && *n.Inventory == *r[0].Inventory {
		delete(e.inventories, in.node)
	} else {
		e.inventories[in.node] = r[0].Inventory
	}
}

// storeInventories writes queued inventories into their nodes. After a failure, the next checks queue them again.
func (e *Engine) storeInventories(ctx context.Context, replica *task.Replica) {
	x := replica.Machine.Index(private.Key{})
	var change futago.RepositoryChange
	e.mu.Lock()
	ids := slices.Sorted(maps.Keys(e.inventories))
	for _, id := range ids[:min(len(ids), maxInventories)] {
		if n, found := x.Node(id); found {
			n.Inventory = e.inventories[id]
			change.Nodes = append(change.Nodes, n)
		}
		delete(e.inventories, id)
	}
	e.mu.Unlock()
	if change.Empty() {
		return
	}
	if err := e.env.Propose(ctx, replica, task.NewID(), &command.ChangeRepository{Revision: x.Revision(private.Key{}), Change: change}); err != nil {
		e.env.Log.Info("the inventory of nodes was not stored; their next checks repeat it", "nodes", len(change.Nodes), "err", err)
	}
}
