package manager

import (
	"context"
	"net/netip"
	"slices"
	"sync"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/unsaferules"
	"github.com/futago/futago/internal/run/server/agents"
)

func (m *Manager) openAgents() (err error) {
	if m.agentCA, err = m.dir.Keys().AgentCA(); err != nil {
		return err
	}
	if err := unsaferules.Apply(&m.off, "Start", m.log); err != nil {
		return err
	}
	m.agents = agents.New(agents.Options{
		Index: roster{m}, Runs: orders{m}, Managers: func() []string { return announcedAddresses(m) }, Report: m.reports.report, Logger: m.log, Now: m.now,
		Count: func() int {
			if s, err := m.session(); err == nil {
				return s.machine.Enrolled()
			}
			return 0
		},
		Enrolled: func(ctx context.Context) ([]futago.Agent, error) {
			s, err := m.session()
			if err != nil {
				return nil, err
			}
			return s.store.Agents(ctx)
		},
	})
	return nil
}

// leads names the leader if this manager is the standby.
func (m *Manager) leads() error {
	ses, err := m.session()
	if err == nil {
		err = m.standby(ses)
	}
	return err
}

// groupAddresses caches the addresses of failover groups.
type groupAddresses struct {
	mu       sync.Mutex
	revision uint64
	all      map[netip.Addr]bool
}

// Floats implements [agents.Index].
func (r roster) Floats(a netip.Addr) bool { return r.isOfLeader(a) || r.isOfGroup(a) }

func (r roster) isOfLeader(a netip.Addr) bool {
	return slices.ContainsFunc(r.m.cfg.Floating.Addresses, func(p netip.Prefix) bool { return p.Addr() == a })
}

func (r roster) isOfGroup(a netip.Addr) bool {
	ses, err := r.m.session()
	if err != nil {
		return false
	}
	known := &ses.groupAddresses
	known.mu.Lock()
	defer known.mu.Unlock()
	revision := ses.machine.Groups()
	if known.all != nil && known.revision == revision {
		return known.all[a]
	}
	site, err := ses.store.GroupSite(context.Background())
	if err != nil {
		return known.all[a]
	}
	known.revision, known.all = revision, map[netip.Addr]bool{}
	for i := range site.Groups {
		for _, resource := range site.Groups[i].Resources {
			if resource.Address != nil {
				known.all[resource.Address.Address.Addr()] = true
			}
		}
	}
	return known.all[a]
}

// hostAddress returns the address of the host that a connection has come from. A connection from this host
// to a floating address has that as its source too.
func hostAddress(m *Manager, from netip.Addr) netip.Addr {
	if !(roster{m}).isOfLeader(from) {
		return from
	}
	own, err := netip.ParseAddrPort(m.dir.Node().Members[m.node.Member].Cluster)
	if err != nil { // it is published by name
		return from
	}
	return own.Addr()
}
