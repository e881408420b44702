package coordinator

import (
	"cmp"
	"context"
	"sync"
	"time"

	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/failover/placement"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/run/runoutput"
	"github.com/futago/futago/internal/task"
)

// stamp changes whenever something that load reads may have. The zero value equals no state.
type stamp struct {
	groups  <-chan struct{}
	version clusterversion.Version
	others  task.Revision
}

// load reads the committed pairs, groups and states, unless they are those of the last call.
func (c *Coordinator) load(ctx context.Context, replica *task.Replica, last *stamp, fencers *sync.WaitGroup) error {
	now := stamp{replica.Machine.GroupsChanged(), replica.Machine.Version(), task.From(task.Nodes, c.devices).Revision(replica)}
	if now == *last {
		return nil
	}
	site, siteErr := replica.Store.GroupSite(ctx)
	index, indexErr := replica.Repository(ctx)
	devices, devicesErr := c.devices.Get(ctx, replica)
	// The pools must be at least as new as the orders, or a service could start with a drained server.
	if err := cmp.Or(siteErr, indexErr, devicesErr, c.opts.Balancer.Refresh(ctx, replica)); err != nil {
		return err
	}
	secrets, complete := c.open(site.Groups)
	if complete { // otherwise a key may still arrive
		*last = now
	}
	takeover := c.pendingTakeover(site.Hosts)

	c.mu.Lock()
	defer c.mu.Unlock()
	c.managers.world.Takeover = takeover
	c.takePairs(site.Pairs)
	for _, p := range c.all() {
		p.take(site)
		p.world.UndoesMoves = now.version >= clusterversion.V9
		p.masker = runoutput.NewMasker(secrets[p.Name])
	}
	c.takeNodes(site, index)
	c.takeDevices(ctx, devices, fencers)
	close(c.changed)
	c.changed = make(chan struct{})
	select {
	case <-c.loaded:
	default:
		close(c.loaded)
	}
	return nil
}

// takePairs keeps what is known of the pairs that still exist. The caller holds mu.
func (c *Coordinator) takePairs(defined []groupdef.Pair) {
	known := map[string]*pair{}
	for _, p := range c.pairs {
		known[p.Name] = p
	}
	c.pairs = nil
	for _, def := range defined {
		p := known[def.Name]
		if p == nil { // its hosts' silence counts from now
			p = &pair{world: placement.World{Leader: c.env.Member, Elected: time.Now(), Lease: c.opts.Lease}}
		}
		p.Pair = def
		c.pairs = append(c.pairs, p)
	}
}

// take gives a pair its part of the site, and has it planned.
func (p *pair) take(site *groupdef.Site) {
	w := &p.world
	w.ChangePair(p.Pair)
	w.Groups, w.States, w.Hosts = nil, nil, nil
	for i := range site.Groups {
		g := &site.Groups[i]
		if g.Pair == p.Name {
			w.Groups = append(w.Groups, p.Resolve(*g))
			w.States = append(w.States, site.State(g.Name))
		}
	}
	for _, h := range p.Hosts() {
		w.Hosts = append(w.Hosts, site.Host(h))
	}
	p.due = time.Time{}
}

// takeNodes keeps what is known of the nodes that are still in their pairs. The caller holds mu.
func (c *Coordinator) takeNodes(site *groupdef.Site, index *node.Index) {
	known := c.nodes
	c.nodes = map[futago.MemberID]*pairNode{}
	for _, p := range c.pairs {
		for _, h := range p.Hosts() {
			n := known[h]
			if n == nil || n.pair != p {
				n = &pairNode{pair: p, paired: time.Now()}
			}
			n.state, n.addresses = site.Host(h), addressesOf(index, h)
			c.nodes[h] = n
		}
	}
	for h, n := range known {
		if c.nodes[h] != n {
			n.stopFencer()
		}
	}
}

// addressesOf returns where a node's peer reaches it: at its addresses, or else by its host names.
func addressesOf(index *node.Index, h futago.MemberID) (list []string) {
	n, _ := index.Node(futago.FacilityID(h))
	if len(n.Addresses) == 0 {
		return n.HostNames
	}
	for _, a := range n.Addresses {
		list = append(list, a.String())
	}
	return list
}
