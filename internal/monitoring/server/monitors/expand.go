package monitors

import (
	"reflect"
	"slices"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
)

// expand lists an instance for each monitor and node, reusing those that have not changed.
// Changes that exceed the limit are refused, but a stored configuration may. Then the pairs
// that run or have an open alert keep their places, so that the limit closes no alert.
func (c *config) expand(monitors []*definition, old *config, limit int) {
	needsAgent, hasAgentMonitor, unchanged := map[*futago.Node]bool{}, map[*futago.Node]bool{}, map[*futago.Node]bool{}
	for _, n := range c.nodes.Members(futago.ScopeAll) {
		before, _ := old.nodes.Node(n.ID)
		before.Inventory = n.Inventory // only a check of SSH depends on it
		unchanged[n] = c.nodes == old.nodes || reflect.DeepEqual(n, &before)
	}
	sameOverrides := func(d *definition, n *futago.Node) bool {
		return len(d.Overrides) == 0 || c.nodes == old.nodes || slices.Equal(c.nodes.ScopesOf(n.ID), old.nodes.ScopesOf(n.ID))
	}
	// instanceOf replaces in, which may be nil. It returns nil if the monitor does not run on the node.
	instanceOf := func(d *definition, n *futago.Node, in *instance) *instance {
		if in != nil && d.continues(in) && unchanged[n] && sameOverrides(d, n) && c.sameRelay(in) && c.sameCredential(in) && in.sameHostKey(n) {
			return in
		} else if p, enabled := d.ForNode(c.nodes, n.ID); enabled && !n.Unmanaged {
			return c.newInstance(d, p, n)
		}
		return nil
	}
	for _, established := range []bool{true, false} {
		for _, d := range monitors {
			if d.Disabled {
				continue
			}
			for _, n := range c.nodes.Members(d.On) {
				t := target{d.Name, n.ID}
				switch in := old.find(t); {
				case established != (in != nil || old.alerting[t]):
				case !established && len(c.instances) >= limit:
					if _, enabled := d.ForNode(c.nodes, n.ID); enabled && !n.Unmanaged {
						c.omitted++
					}
				default:
					in = instanceOf(d.usedBy(n.ID), n, in)
					if in != nil {
						c.instances = append(c.instances, in)
						needsAgent[n], hasAgentMonitor[n] = needsAgent[n] || in.onOwnAgent() && in.via == "" && in.err == nil, hasAgentMonitor[n] || d.Agent != nil
					}
				}
			}
		}
	}
	for _, n := range c.relayNodes() {
		needsAgent[n] = true
	}
	for n, needed := range needsAgent {
		if needed && !hasAgentMonitor[n] {
			c.instances = append(c.instances, instanceOf(agentConnection, n, old.find(target{monitoring.AgentConnection, n.ID})))
		}
	}
	slices.SortFunc(c.instances, func(a, b *instance) int { return a.compare(b.target) })
}

// sameHostKey reports whether the check would still ask an SSH server for the same key.
func (in *instance) sameHostKey(n *futago.Node) bool {
	return in.policy.IdentitySource() != monitoring.FromSSH || monitoring.HostKeyOf(in.host.Inventory) == monitoring.HostKeyOf(n.Inventory)
}
