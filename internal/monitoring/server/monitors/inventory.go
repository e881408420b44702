package monitors

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/raftfsm/command"
)

// Changed inventories are stored together, because each change of nodes reloads the configuration.
const (
	inventoryInterval = 5 * time.Second
	maxInventories    = 200
)

// noteInventory queues what a device has reported, if its node lacks some of it. The caller holds mu.
func (e *Engine) noteInventory(n *futago.Node, reported *futago.Inventory) {
	queued := e.inventories[n.ID]
	_, differs := monitoring.OtherDevice(queued, reported, true)
	if !differs && !sameInventory(n.Inventory, monitoring.UpdatedInventory(n.Inventory, reported)) {
		e.inventories[n.ID] = monitoring.UpdatedInventory(queued, reported)
	}
}

// storeInventories writes queued inventories into their nodes. After a failure, the next checks queue them again.
func (e *Engine) storeInventories(ctx context.Context, replica *task.Replica) {
	x := replica.Machine.Index()
	var change futago.RepositoryChange
	e.mu.Lock()
	for node, id := range e.identities {
		if id.failedOverTo == nil || len(change.Nodes) == maxInventories {
			continue
		}
		if n, found := x.Node(node); found && n.Inventory != nil && !sameInventory(n.Inventory, id.failedOverTo) {
			n.Inventory = id.failedOverTo
			change.Nodes = append(change.Nodes, n)
			delete(e.inventories, node)
		} else {
			id.failedOverTo = nil
		}
	}
	ids := slices.Sorted(maps.Keys(e.inventories))
	for _, id := range ids[:min(len(ids), maxInventories)] {
		n, found := x.Node(id)
		_, differs := monitoring.OtherDevice(n.Inventory, e.inventories[id], true) // the node may have changed since the check
		inventory := monitoring.UpdatedInventory(n.Inventory, e.inventories[id])
		if found && !differs && !sameInventory(n.Inventory, inventory) {
			n.Inventory = inventory
			change.Nodes = append(change.Nodes, n)
		}
		delete(e.inventories, id)
	}
	e.mu.Unlock()
	if change.Empty() {
		return
	}
	if err := e.env.Propose(ctx, replica, task.NewID(), &command.ChangeRepository{Revision: x.Revision(), Change: change}); err != nil {
		e.env.Log.Info("the inventory of nodes was not stored; their next checks repeat it", "nodes", len(change.Nodes), "err", err)
	}
}
