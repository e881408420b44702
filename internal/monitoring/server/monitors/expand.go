package monitors

import (
	"cmp"
	"maps"
	"reflect"
	"slices"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
)

// change is how a config differs from the one before it.
type change struct {
	// nodes are those whose instances were worked out again. All others have the same ones.
	nodes []futago.FacilityID
	// added and replaced are sorted by target. An instance that has changed is in both.
	added, replaced []*instance
}

// setMonitors takes the definitions, which are sorted by name.
func (c *config) setMonitors(list []*definition, old *config) {
	c.definitions = list
	if old.monitors != nil && slices.Equal(list, old.definitions) {
		c.monitors, c.monitorsOn = old.monitors, old.monitorsOn
		return
	}
	c.monitors, c.monitorsOn = make(map[string]*definition, len(list)), make(map[futago.FacilityID][]*definition, len(old.monitorsOn))
	for _, d := range list {
		c.monitors[d.Name] = d
		if !d.Disabled {
			c.monitorsOn[d.On] = append(c.monitorsOn[d.On], d)
		}
	}
}

// follow works out the instances and plans of the nodes that a change can affect, and takes the rest from old.
func (c *config) follow(old *config, limit int) change {
	var ch change
	isPartial := c.upgraded == old.upgraded && old.omitted == 0 && old.byNode != nil
	if isPartial {
		ch = c.expand(c.affectedNodes(old), old, limit)
		// The limit decides among all pairs, and a new relay's members need the check of their agents.
		hasNewRelay := slices.ContainsFunc(ch.added, func(in *instance) bool { return in.via != "" && old.viaCounts[in.via] == 0 })
		isPartial = c.omitted == 0 && !hasNewRelay
	}
	if !isPartial {
		ch = c.expand(union(old.nodes.Nodes(futago.ScopeAll), c.nodes.Nodes(futago.ScopeAll)), old, limit)
	}
	c.planAgents(ch.nodes, old)
	c.planRelays(ch, old)
	return ch
}

func union(lists ...[]futago.FacilityID) []futago.FacilityID {
	all := slices.Concat(lists...)
	slices.Sort(all)
	return slices.Compact(all)
}

// affectedNodes returns those that have changed or have a changed monitor or use, the members of relays,
// and those with an instance that could not be prepared or whose basis has changed.
func (c *config) affectedNodes(old *config) []futago.FacilityID {
	lists := [][]futago.FacilityID{c.nodes.ChangesSince(old.nodes).Affected, old.unprepared}
	for via := range old.viaCounts {
		lists = append(lists, c.nodes.Nodes(via))
	}
	if c.basis != old.basis {
		lists = append(lists, old.nodesOnBasis())
	}
	if !slices.Equal(c.definitions, old.definitions) {
		places := map[futago.FacilityID]bool{}
		for _, pair := range [][2]*config{{c, old}, {old, c}} {
			for _, d := range pair[0].definitions {
				switch other := pair[1].monitors[d.Name]; {
				case other == d:
				case d.differsOnlyInUses(other):
					lists = append(lists, d.nodesWithOtherUses(other))
				default:
					places[d.On] = true
				}
			}
		}
		for place := range places { // a node that has left one is among the changed ones
			lists = append(lists, c.nodes.Nodes(place))
		}
	}
	return union(lists...)
}

// nodesOnBasis returns the nodes with an instance that is made from calendars, credentials or device data.
func (c *config) nodesOnBasis() (nodes []futago.FacilityID) {
	for _, in := range c.instances {
		isScheduledOnAgent := in.assignment != nil && in.assignment.Calendar != ""
		if isScheduledOnAgent || in.policy.UsesCredential() { // every check with device data has a credential too
			nodes = append(nodes, in.node)
		}
	}
	return nodes
}

// expand gives c the instances of old, with those of some nodes worked out again.
func (c *config) expand(nodes []futago.FacilityID, old *config, limit int) change {
	room := limit - len(old.instances)
	c.viaCounts = map[futago.FacilityID]int{}
	maps.Copy(c.viaCounts, old.viaCounts)
	for _, id := range nodes {
		room += len(old.byNode[id])
		c.countRelayed(old.byNode[id], -1)
	}
	next := c.pairUp(nodes, old, room)
	for _, list := range next {
		c.countRelayed(list, 1)
	}
	ch := change{nodes: nodes}
	c.unprepared = nil
	for _, id := range nodes {
		list := next[id]
		if c.needsAgentCheck(id, list) {
			list = append(list, c.instanceOf(agentConnection, c.nodes.Members(id)[0], old))
		}
		slices.SortFunc(list, byTarget)
		next[id] = list
		ch.added = appendMissing(ch.added, list, old.byNode[id])
		ch.replaced = appendMissing(ch.replaced, old.byNode[id], list)
		if slices.ContainsFunc(list, func(in *instance) bool { return in.err != nil }) {
			c.unprepared = append(c.unprepared, id)
		}
	}
	slices.SortFunc(ch.added, byTarget)
	slices.SortFunc(ch.replaced, byTarget)
	c.apply(ch, next, old)
	return ch
}

func byTarget(a, b *instance) int { return a.compare(b.target) }

// appendMissing appends the instances of one sorted list that another lacks.
func appendMissing(to, list, other []*instance) []*instance {
	for _, in := range list {
		if i, found := slices.BinarySearchFunc(other, in, byTarget); !found || other[i] != in {
			to = append(to, in)
		}
	}
	return to
}

func (c *config) countRelayed(list []*instance, step int) {
	for _, in := range list {
		if in.via == "" {
			continue
		}
		c.viaCounts[in.via] += step
		if c.viaCounts[in.via] == 0 {
			delete(c.viaCounts, in.via)
		}
	}
}

// pair is a monitor on one of its nodes.
type pair struct {
	*definition
	node *futago.Node
}

// pairUp returns an instance for each monitor of some nodes, reusing those that have not changed.
// Changes that exceed the limit are refused, but a stored configuration may. Then the pairs
// that run or have an open alert keep their places, so that the limit closes no alert.
func (c *config) pairUp(nodes []futago.FacilityID, old *config, room int) map[futago.FacilityID][]*instance {
	var established, further []pair
	for _, id := range nodes {
		if !c.hasNode(id) {
			continue
		}
		n := c.nodes.Members(id)[0]
		for _, place := range c.nodes.Places(id) {
			for _, d := range c.monitorsOn[place] {
				if t := (target{d.Name, id}); old.find(t) != nil || old.alerting[t] {
					established = append(established, pair{d, n})
				} else {
					further = append(further, pair{d, n})
				}
			}
		}
	}
	slices.SortStableFunc(further, func(a, b pair) int { return cmp.Compare(a.Name, b.Name) })
	byNode := make(map[futago.FacilityID][]*instance, len(nodes))
	c.omitted = 0
	for i, p := range slices.Concat(established, further) {
		if i >= len(established) && room <= 0 {
			if _, enabled := p.ForNode(c.nodes, p.node.ID); enabled && !p.node.Unmanaged {
				c.omitted++
			}
		} else if in := c.instanceOf(p.usedBy(p.node.ID), p.node, old); in != nil {
			byNode[in.node] = append(byNode[in.node], in)
			room--
		}
	}
	return byNode
}

// instanceOf returns nil if the monitor does not run on the node.
func (c *config) instanceOf(d *definition, n *futago.Node, old *config) *instance {
	in := old.find(target{d.Name, n.ID})
	if in != nil && d.continues(in) && c.sameNode(d, n, old) && c.sameRelay(in, n) && c.sameCredential(in) && in.sameHostKey(n) {
		return in
	}
	if p, enabled := d.ForNode(c.nodes, n.ID); enabled && !n.Unmanaged {
		return c.newInstance(d, p, n)
	}
	return nil
}

// sameNode reports whether a node that old has is unchanged, and in the same scopes if those decide a monitor's overrides.
func (c *config) sameNode(d *definition, n *futago.Node, old *config) bool {
	if c.nodes == old.nodes {
		return true
	}
	if len(d.Overrides) > 0 && !slices.Equal(c.nodes.ScopesOf(n.ID), old.nodes.ScopesOf(n.ID)) {
		return false
	}
	stored := old.nodes.Members(n.ID)[0]
	if stored == n {
		return true
	}
	before := *stored
	before.Inventory = n.Inventory // only a check of SSH depends on it
	return reflect.DeepEqual(n, &before)
}

// needsAgentCheck reports whether a node's agent runs checks, its own or a relay's, and no monitor watches it.
func (c *config) needsAgentCheck(id futago.FacilityID, list []*instance) bool {
	if slices.ContainsFunc(list, func(in *instance) bool { return in.definition.Agent != nil }) {
		return false
	}
	if slices.ContainsFunc(list, func(in *instance) bool { return in.onOwnAgent() && in.via == "" && in.err == nil }) {
		return true
	}
	n, exists := c.nodes.Node(id)
	isRelay := func(place futago.FacilityID) bool { return c.viaCounts[place] > 0 }
	return len(c.viaCounts) > 0 && exists && !n.Unmanaged && slices.ContainsFunc(c.nodes.Places(id), isRelay)
}

// apply gives c the instances of old after a change. next has those of the change's nodes.
func (c *config) apply(ch change, next map[futago.FacilityID][]*instance, old *config) {
	c.instances, c.byNode = old.instances, old.byNode
	if old.byNode == nil {
		c.byNode = map[futago.FacilityID][]*instance{}
	}
	if len(ch.added)+len(ch.replaced) == 0 {
		return
	}
	c.byNode = maps.Clone(c.byNode)
	for id, list := range next {
		c.byNode[id] = list
		if len(list) == 0 {
			delete(c.byNode, id)
		}
	}
	rest := old.instances
	c.instances = make([]*instance, 0, len(rest)+len(ch.added)-len(ch.replaced))
	changed := slices.Concat(ch.replaced, ch.added)
	slices.SortStableFunc(changed, byTarget)
	for _, in := range changed {
		i, found := slices.BinarySearchFunc(rest, in, byTarget)
		c.instances, rest = append(c.instances, rest[:i]...), rest[i:]
		if found && rest[0] == in {
			rest = rest[1:]
		} else {
			c.instances = append(c.instances, in)
		}
	}
	c.instances = append(c.instances, rest...)
}

// checksOf returns the instances on a node that meet a test, by the name of the monitor.
func (c *config) checksOf(node futago.FacilityID, meets func(*instance) bool) (list []*instance) {
	for _, in := range c.byNode[node] {
		if meets(in) {
			list = append(list, in)
		}
	}
	return list
}

// sameHostKey reports whether the check would still ask an SSH server for the same key.
func (in *instance) sameHostKey(n *futago.Node) bool {
	return in.policy.IdentitySource() != monitoring.FromSSH || monitoring.HostKeyOf(in.host.Inventory) == monitoring.HostKeyOf(n.Inventory)
}
