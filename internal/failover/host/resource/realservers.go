package resource

import (
	"net/netip"
	"os"
	"slices"
	"time"

	"github.com/moby/ipvs"

	"github.com/futago/futago/internal/failover/host/connsync"
	"github.com/futago/futago/internal/failover/host/pool"
	"github.com/futago/futago/internal/failover/lb"
	"github.com/futago/futago/internal/futago"
)

// revisitDelay is the interval of retries, and of polling servers that are about to leave the table.
const revisitDelay = time.Second

var _ lb.Balancer = (*virtualService)(nil)

// Attach implements [lb.Balancer]. It precedes all other calls.
func (v *virtualService) Attach(orders func() lb.Pool, changed func()) {
	v.orders, v.report = orders, changed
}

// Refresh implements [lb.Balancer]. Calls that arrive while one is waiting share it.
func (v *virtualService) Refresh() {
	if v.queued.CompareAndSwap(false, true) {
		go v.refresh()
	}
}

func (v *virtualService) refresh() {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.queued.Store(false)
	if v.pool == nil {
		return
	}
	before, revision := v.planned, v.revision
	if err := v.put(&v.def); err != nil {
		if v.failure == nil {
			v.env.Logger.Error("cannot update the IPVS table, retrying", "err", err)
		}
		v.failure = err
		v.revisit()
	}
	if revision != v.revision || !slices.Equal(before, v.planned) {
		v.report()
	}
}

// revisit schedules a refresh. The caller holds mu.
func (v *virtualService) revisit() {
	if v.retry == nil {
		v.retry = time.AfterFunc(revisitDelay, v.Refresh)
	}
	v.retry.Reset(revisitDelay)
}

// plan returns the service with the real servers that belong in the table now. The caller holds mu.
func (v *virtualService) plan(def *virtual, orders lb.Pool, have []*ipvs.Destination) virtual {
	table := map[netip.AddrPort]pool.Entry{}
	for _, d := range have {
		table[where(d)] = pool.Entry{Weight: d.Weight, Connections: d.ActiveConnections + d.InactiveConnections}
	}
	v.planned = v.pool.Plan((*futago.GroupVirtualService)(def), orders, table, time.Now())
	want := *def
	want.RealServers = nil
	for _, s := range v.planned {
		if s.InTable {
			want.RealServers = append(want.RealServers, futago.RealServer{Address: s.Address.Addr(), Port: int(s.Address.Port()), Weight: new(s.Weight)})
		}
		if s.InTable && (s.State == lb.Leaving || s.State == lb.Standby || s.State == lb.Draining && def.Protocol == "udp") {
			v.revisit()
		}
	}
	if slices.ContainsFunc(v.planned, func(s lb.Server) bool { return s.State != lb.Unchecked }) {
		v.expireStaleEntries()
	}
	return want
}

// expireStaleEntries has the kernel reschedule the clients of a server that is removed or has
// weight 0. By default, their connections would hang and persistence would keep sending them there.
func (v *virtualService) expireStaleEntries() {
	for _, name := range []string{"expire_nodest_conn", "expire_quiescent_template"} {
		if err := os.WriteFile("/proc/sys/net/ipv4/vs/"+name, []byte("1"), 0); err != nil {
			v.env.Logger.Warn("cannot set net.ipv4.vs."+name, "err", err)
		}
	}
}

// adoptConnections lets the tunnelled connections of the previous director reach added servers.
func (v *virtualService) adoptConnections(def *virtual, added []*ipvs.Destination) {
	if def.Forwarding != futago.ForwardTun || len(added) == 0 {
		return
	}
	servers, service := map[netip.Addr]bool{}, netip.AddrPortFrom(def.Address, uint16(def.Port))
	for _, d := range added {
		servers[where(d).Addr()] = true
	}
	err := connsync.AdoptTunnels(func(c connsync.Connection) bool {
		return servers[c.Server.Addr()] && (def.FirewallMark != 0 || c.Service == service)
	})
	if err != nil {
		v.env.Logger.Warn("cannot adopt the connections of the previous director", "err", err)
	}
}

// Table implements [lb.Balancer]. It returns the previous reading while the table is being changed.
func (v *virtualService) Table() (lb.Table, bool) {
	if v.mu.TryLock() {
		v.reading.Store(v.read())
		v.mu.Unlock()
	}
	if t := v.reading.Load(); t != nil {
		return *t, true
	}
	return lb.Table{}, false
}

// read returns nil if the service is not in the table. The caller holds mu.
func (v *virtualService) read() *lb.Table {
	if v.pool == nil {
		return nil
	}
	h, err := openTable()
	if err != nil {
		return nil
	}
	defer h.Close()
	service, err := h.GetService(v.def.service())
	if err != nil {
		return nil
	}
	now := time.Now() // before the counts that it vouches for
	have, err := h.GetDestinations(v.def.service())
	if err != nil {
		return nil
	}
	entries := map[netip.AddrPort]*ipvs.Destination{}
	for _, d := range have {
		entries[where(d)] = d
	}
	t := &lb.Table{Revision: v.revision, Restored: v.keeper.recent()}
	t.Total, t.Rate = traffic(service.Stats)
	for _, s := range v.planned {
		d := entries[s.Address]
		s.InTable, s.Weight = d != nil, 0
		if d != nil {
			s.Weight, s.Active, s.Inactive = d.Weight, d.ActiveConnections, d.InactiveConnections
			s.Total, s.Rate = traffic(ipvs.SvcStats(d.Stats))
		}
		if s.State == lb.Draining && v.def.spares(&s) && v.pool.Settled(s.Address, now) {
			s.State = lb.Drained
		}
		t.Servers = append(t.Servers, s)
	}
	return t
}

func traffic(s ipvs.SvcStats) (total, rate lb.Traffic) {
	return lb.Traffic{Connections: uint64(s.Connections), PacketsIn: uint64(s.PacketsIn), PacketsOut: uint64(s.PacketsOut), BytesIn: s.BytesIn, BytesOut: s.BytesOut},
		lb.Traffic{Connections: uint64(s.CPS), PacketsIn: uint64(s.PPSIn), PacketsOut: uint64(s.PPSOut), BytesIn: uint64(s.BPSIn), BytesOut: uint64(s.BPSOut)}
}

// spares reports whether a server gets no more traffic. The kernel never counts a UDP flow as
// active, and a firewall mark may select such flows too.
func (d *virtual) spares(s *lb.Server) bool {
	if d.Protocol == "udp" {
		return !s.InTable
	}
	return s.Weight == 0 && s.Active == 0 && (d.FirewallMark == 0 || s.Inactive == 0)
}
