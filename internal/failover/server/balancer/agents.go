package balancer

import (
	"maps"
	"net/netip"
	"slices"
	"time"

	"github.com/futago/futago/internal/failover/lb"
	"github.com/futago/futago/internal/futago"
)

// maxFindings bounds what an agent can report for one role.
const maxFindings = 10

// replan updates the agents' plans, and notifies those whose plan changed.
func (b *Balancer) replan() {
	directors := b.o.Directors()
	b.mu.Lock()
	changed := b.assignRoles(directors)
	b.mu.Unlock()
	if len(changed) > 0 {
		b.o.Agents.News(changed...) // it calls back into Revision
	}
}

// assignRoles returns the nodes whose roles changed. The caller holds mu.
func (b *Balancer) assignRoles(directors []netip.Addr) (changed []futago.FacilityID) {
	// Only a director knows which removed servers still have connections, so a new leader waits for it.
	unheard := func(v *service) bool { return v.state.Host != "" && b.hosts[v.state.Host].at.IsZero() }
	if b.config == nil || time.Since(b.began) < b.o.Lease && slices.ContainsFunc(b.config.services, unheard) {
		return nil
	}
	roles, used, requests := map[futago.FacilityID][]lb.Role{}, map[lb.Target]bool{}, map[string]int64{}
	for _, v := range b.config.services {
		requests[v.name] = b.requests[v.name]
		for _, at := range b.addresses(v) {
			n, ok := b.config.nodes.Node(b.config.nodeOf(v, at))
			if !ok || n.Unmanaged {
				continue
			}
			r := lb.Role{
				Service: v.name, Server: at, Address: v.def.Address, Protocol: v.def.Protocol, Forwarding: v.def.Forwarding,
				Gateways: v.floating, Setup: v.def.Setup && !v.directs(n, directors), Process: v.def.Check.Process, Request: requests[v.name],
			}
			roles[n.ID], used[r.Target] = append(roles[n.ID], r), true
		}
	}
	revisions := map[futago.FacilityID]string{}
	for node, list := range roles {
		revisions[node] = digest(list)
		if revisions[node] != b.revisions[node] {
			changed = append(changed, node)
		}
	}
	for node := range b.revisions {
		if revisions[node] == "" {
			changed = append(changed, node)
		}
	}
	maps.DeleteFunc(b.inspections, func(t lb.Target, _ lb.Inspection) bool { return !used[t] })
	b.roles, b.revisions, b.requests = roles, revisions, requests
	return changed
}

func overlap(a, b []netip.Addr) bool {
	return slices.ContainsFunc(a, func(x netip.Addr) bool { return slices.Contains(b, x) })
}

// addresses returns the servers that may have connections of a service. The caller holds mu.
func (b *Balancer) addresses(v *service) (all []netip.AddrPort) {
	for _, s := range v.servers {
		all = append(all, s.address)
	}
	if v.def.Fallback != nil {
		all = append(all, lb.AddressOf(*v.def.Fallback))
	}
	for _, s := range b.hosts[v.state.Host].Tables[v.name].Servers {
		all = append(all, s.Address)
	}
	slices.SortFunc(all, netip.AddrPort.Compare)
	return slices.Compact(all)
}

// Revision identifies the plan of an agent's nodes. The list of agents calls it under its lock.
func (b *Balancer) Revision(nodes []futago.FacilityID) (revision string, known bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.revision(nodes), b.roles != nil
}

func (b *Balancer) revision(nodes []futago.FacilityID) (revision string) {
	for _, n := range nodes {
		revision += b.revisions[n]
	}
	if len(nodes) > 1 && revision != "" {
		return digest(revision)
	}
	return revision
}

// Plan returns the roles of an agent's host.
func (b *Balancer) Plan(a futago.Agent) (plan lb.Plan, _ error) {
	nodes, _, err := b.o.Agents.Served(a)
	if err != nil {
		return plan, err
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.roles == nil || len(nodes) == 0 {
		return plan, futago.Errorf(futago.CodeUnavailable, "the agent's load balancer plan is not known yet").WithAction("try again")
	}
	for _, n := range nodes {
		plan.Roles = append(plan.Roles, b.roles[n]...)
	}
	plan.Revision = b.revision(nodes)
	return plan, nil
}

// Report records what an agent says about its own roles, and ignores the rest.
func (b *Balancer) Report(a futago.Agent, r lb.Report) error {
	plan, err := b.Plan(a)
	if err != nil {
		return err
	}
	own := map[lb.Target]bool{}
	for _, role := range plan.Roles {
		own[role.Target] = true
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, in := range r.Inspections {
		if !own[in.Target] {
			continue
		}
		findings := in.Findings[:min(len(in.Findings), maxFindings)]
		in.SetupError, in.Findings = lb.Clip(in.SetupError), nil
		for _, f := range findings {
			if f.Level != lb.OK && f.Level != lb.Failed {
				f.Level = lb.Warning
			}
			in.Findings = append(in.Findings, lb.Findf(f.Level, "%s", lb.Clip(f.Message)))
		}
		b.inspections[in.Target] = in
	}
	exited := false
	for _, t := range r.Exited {
		// Each exit costs both hosts a round trip, so a server gets at most ten a second.
		if now := time.Now().UnixNano(); own[t] && time.Duration(now-b.exits[t]).Abs() >= pollInterval {
			b.exits[t], exited = now, true
		}
	}
	if exited {
		b.publish()
	}
	return nil
}
