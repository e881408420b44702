package monitors

import "github.com/futago/futago/internal/monitoring"

// verifyIdentity fails a result that comes from another device than the node had. Otherwise it
// queues what the device has reported about itself.
func (e *Engine) verifyIdentity(in *instance, r monitoring.Result) monitoring.Result {
	if len(r) != 1 || r[0].Inventory == nil || in.policy.SNMP == nil && in.policy.TCP == nil {
		return r
	}
	n, _ := e.config.Load().nodes.Node(in.node)
	d, other := monitoring.OtherDevice(n.Inventory, r[0].Inventory, r[0].Restarted)
	e.mu.Lock()
	defer e.mu.Unlock()
	if !other {
		delete(e.strangers[in.node], in.monitor)
		e.noteInventory(&n, r[0].Inventory)
		return r
	}
	if e.strangers[in.node] == nil {
		e.strangers[in.node] = map[string]bool{}
	}
	e.strangers[in.node][in.monitor] = true
	return d.Failure(in.node)
}

// reachesStranger reports whether a network check has probably not reached its node. The caller holds mu.
func (e *Engine) reachesStranger(in *instance) bool {
	if in.onOwnAgent() || in.policy.PromQL != nil || in.policy.Agent != nil {
		return false
	}
	for monitor := range e.strangers[in.node] {
		if e.config.Load().find(target{monitor, in.node}) != nil {
			return true
		}
	}
	return false
}
