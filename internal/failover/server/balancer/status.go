package balancer

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/futago/futago/internal/failover/lb"
	"github.com/futago/futago/internal/task"
)

// Status returns all virtual services.
func (b *Balancer) Status() []lb.Service {
	b.mu.Lock()
	defer b.mu.Unlock()
	list := []lb.Service{}
	if b.config != nil {
		for _, v := range b.config.services {
			list = append(list, b.status(v))
		}
	}
	return list
}

// Select returns the services that a pattern selects, as of the last commit.
func (b *Balancer) Select(ctx context.Context, replica *task.Replica, pattern string) ([]lb.Service, error) {
	if err := b.Refresh(ctx, replica); err != nil {
		return nil, err
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	services, err := b.config.selected(pattern)
	list := []lb.Service{}
	for _, v := range services {
		list = append(list, b.status(v))
	}
	return list, err
}

// table returns the director's recent report of a service. The caller holds mu.
func (b *Balancer) table(v *service) (t lb.Table, ok bool) {
	h := b.hosts[v.state.Host]
	t, ok = h.Tables[v.name]
	return t, ok && time.Since(h.at) < b.o.Lease
}

// status is for callers that hold mu.
func (b *Balancer) status(v *service) lb.Service {
	st := lb.Service{
		Name: v.name, Selector: lb.Selector(&v.def), Scheduler: v.def.Scheduler, Forwarding: v.def.Forwarding, PersistenceTimeout: v.def.PersistenceTimeout,
		Stopped: v.stopped(), Warnings: slices.Clone(v.warnings), Servers: []lb.Server{},
	}
	if t, ok := b.table(v); ok {
		st.Director, st.Current, st.Total, st.Rate = v.state.Host, t.Revision == b.pools.Services[v.name].Revision, t.Total, t.Rate
		st.Servers = append(st.Servers, t.Servers...)
		if t.Restored != "" {
			st.Warnings = append(st.Warnings, fmt.Sprintf("host %s had to restore its table: %s", st.Director, t.Restored))
		}
	}
	for _, s := range v.servers {
		i := slices.IndexFunc(st.Servers, func(r lb.Server) bool { return r.Address == s.address })
		if i < 0 {
			i, st.Current = len(st.Servers), false
			st.Servers = append(st.Servers, lb.Server{Address: s.address, State: lb.Unknown})
		}
		if s.drain != nil {
			st.Servers[i].Drain = &s.drain.Drain
		}
	}
	for i := range st.Servers {
		s := &st.Servers[i]
		s.Node = b.config.nodeOf(v, s.Address)
		if e := b.inspections[lb.Target{Service: v.name, Server: s.Address}].SetupError; e != "" {
			st.Warnings = append(st.Warnings, fmt.Sprintf("the agent cannot set up %s: %s", s.Node, e))
		}
	}
	for _, host := range v.pair.Hosts() {
		if b.hosts[host].Setup != "" && v.def.Setup {
			st.Warnings = append(st.Warnings, fmt.Sprintf("host %s cannot be a real server: %s", host, b.hosts[host].Setup))
		}
		if problem := b.hosts[host].Sync; problem != "" && v.def.Sync.ID != 0 {
			st.Warnings = append(st.Warnings, fmt.Sprintf("connection sync on host %s: %s", host, problem))
		}
	}
	return st
}
