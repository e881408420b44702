package balancer

import (
	"cmp"
	"context"
	"fmt"
	"net/netip"
	"slices"

	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/failover/lb"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/task"
)

// config is the committed state of all virtual services. It is immutable.
type config struct {
	services []*service
	nodes    *node.Index
	// staleDrains are the names of drains whose server no longer exists.
	staleDrains []string
}

// service is a virtual service with its scope and drains resolved.
type service struct {
	name     string
	def      futago.GroupVirtualService // with defaults
	state    futago.GroupState
	pair     groupdef.Pair // its directors
	floating []netip.Addr  // of its group
	servers  []server      // without the fallback
	warnings []string
}

type server struct {
	address   netip.AddrPort
	node      futago.FacilityID
	fromScope bool
	drain     *drain
}

func (v *service) stopped() bool { return v.state.Host == "" && !v.state.Wanted }

// directs reports whether a node is one of the service's directors. managers are the addresses of the managers' hosts.
func (v *service) directs(n futago.Node, managers []netip.Addr) bool {
	return slices.Contains(v.pair.Nodes, n.ID) || v.pair.OfManagers() && overlap(n.Addresses, managers)
}

func (v *service) server(at netip.AddrPort) *server {
	if i := slices.IndexFunc(v.servers, func(s server) bool { return s.address == at }); i >= 0 {
		return &v.servers[i]
	}
	return nil
}

// nodeAt returns the node that has an address, or "" unless there is exactly one.
func (c *config) nodeAt(a netip.Addr) futago.FacilityID {
	if ids := c.nodes.Origin(futago.Origin{Address: a}); len(ids) == 1 && ids[0] != futago.ScopeUnregistered {
		return ids[0]
	}
	return ""
}

// nodeOf returns the node of a real server, which may be a fallback or have left the service.
func (c *config) nodeOf(v *service, at netip.AddrPort) futago.FacilityID {
	if s := v.server(at); s != nil {
		return s.node
	}
	return c.nodeAt(at.Addr())
}

// selected returns the services that GROUP or GROUP/RESOURCE names.
func (c *config) selected(pattern string) ([]*service, error) {
	list := slices.DeleteFunc(slices.Clone(c.services), func(v *service) bool { return !lb.Selects(pattern, v.name) })
	if len(list) == 0 && pattern != "" {
		return nil, futago.Errorf(futago.CodeNotFound, "there is no virtual service in %q", pattern).WithAction("name GROUP or GROUP/RESOURCE; see futago lb status")
	}
	return list, nil
}

func load(ctx context.Context, replica *task.Replica) (*config, error) {
	site, err := replica.Store.GroupSite(ctx)
	if err != nil {
		return nil, err
	}
	drained, err := drains.Scan(ctx, replica.Records(), record.Range{})
	if err != nil {
		return nil, err
	}
	nodes, err := replica.Repository(ctx)
	if err != nil {
		return nil, err
	}
	return resolve(site, drained, nodes), nil
}

func resolve(site *groupdef.Site, drained []drain, nodes *node.Index) *config {
	c, room := &config{nodes: nodes}, lb.MaxServers
	for _, g := range site.Groups {
		var floating []netip.Addr
		for _, r := range g.Resources {
			if r.Address != nil {
				floating = append(floating, r.Address.Address.Addr())
			}
		}
		for _, r := range g.Resources {
			if r.VirtualService == nil {
				continue
			}
			v := &service{name: lb.Name(g.Name, r.Name), def: r.VirtualService.Defaults(), floating: floating}
			v.state, v.pair = site.State(g.Name), site.Pair(g.Pair)
			for _, s := range v.def.RealServers {
				v.servers = append(v.servers, server{address: lb.AddressOf(s), node: c.nodeAt(s.Address)})
			}
			if v.def.Scope != "" {
				v.addScope(nodes, min(futago.MaxRealServers, room))
			}
			room -= len(v.servers)
			if room < 0 {
				v.warnings = append(v.warnings, fmt.Sprintf("all services together exceed %d real servers, so this one may have no status or alerts", lb.MaxServers))
			}
			c.services = append(c.services, v)
		}
	}
	c.applyDrains(drained)
	return c
}

// addScope adds the nodes of the scope, up to a total number of servers.
func (v *service) addScope(nodes *node.Index, limit int) {
	scope := v.def.Scope
	if nodes.Nodes(scope) == nil {
		if _, exists := nodes.Scope(scope); !exists {
			v.warnings = append(v.warnings, fmt.Sprintf("scope %s does not exist", scope))
		}
		return
	}
	var unusable []futago.FacilityID
	for _, n := range nodes.Members(scope) {
		i := slices.IndexFunc(n.Addresses, func(a netip.Addr) bool {
			return a.Is4() == v.def.Address.Is4() && a.IsGlobalUnicast() && !a.Is4In6() && a.Zone() == "" && a != v.def.Address
		})
		if i < 0 {
			unusable = append(unusable, n.ID)
			continue
		}
		at := netip.AddrPortFrom(n.Addresses[i], uint16(cmp.Or(v.def.ScopePort, v.def.Port)))
		if f := v.def.Fallback; v.server(at) != nil || f != nil && lb.AddressOf(*f) == at {
			continue
		}
		if len(v.servers) >= limit {
			v.warnings = append(v.warnings, fmt.Sprintf("scope %s has too many nodes: %s and those after it are left out", scope, n.ID))
			break
		}
		v.servers = append(v.servers, server{address: at, node: n.ID, fromScope: true})
	}
	if len(unusable) > 0 {
		v.warnings = append(v.warnings, fmt.Sprintf("scope %s has nodes without an address of the service's family: %s (%d in all)", scope, unusable[0], len(unusable)))
	}
}
