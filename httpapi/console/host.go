package console

import (
	"cmp"
	"net/netip"
	"slices"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/replica/samples"
)

// hostReadings begin the page of a server.
type hostReadings struct {
	monitoring.HostFacts
	// Uptime is in seconds, as of the latest check.
	Uptime float64
}

// Host returns nil unless a system check has a result.
func (b nodeBody) Host() *hostReadings {
	if b.Monitors == nil {
		return nil
	}
	for _, row := range b.Monitors.Rows {
		if row.Host == nil {
			continue
		}
		h := &hostReadings{HostFacts: *row.Host}
		for _, item := range row.Items {
			h.Uptime = cmp.Or(valueOf(item, "uptime_seconds"), h.Uptime)
		}
		return h
	}
	return nil
}

// Memory is the size in bytes.
func (h *hostReadings) Memory() float64 { return float64(h.MemoryBytes) }

func valueOf(item monitoring.Verdict, metric string) float64 {
	for _, v := range item.Values {
		if v.Metric == metric {
			return v.Value
		}
	}
	return 0
}

// fileSystem is a row of a host's table. Size and Free are bytes.
type fileSystem struct {
	monitoring.Verdict
	Size, Free, Percent float64
}

// fileSystemsOf returns each file system once, by its path, with the worst verdict that a monitor has for it.
func fileSystemsOf(statuses []monitoring.Status) (list []fileSystem) {
	for _, s := range statuses {
		for _, item := range s.Items {
			if item.SizeBytes > 0 {
				list = append(list, fileSystem{item, float64(item.SizeBytes), valueOf(item, "free_bytes"), valueOf(item, "used_percent")})
			}
		}
	}
	slices.SortFunc(list, func(a, b fileSystem) int {
		return cmp.Or(cmp.Compare(a.Key, b.Key), b.Priority.Rank()-a.Priority.Rank())
	})
	list = slices.CompactFunc(list, func(a, b fileSystem) bool { return a.Key == b.Key })
	return list[:min(len(list), maxFileSystems)]
}

// Worst returns the highest priority of the latest results, of which a nil body has none.
func (b *monitorsBody) Worst() alert.Priority {
	if b == nil || len(b.Rows) == 0 {
		return alert.NotMonitored
	}
	return b.Rows[0].Worst() // they are sorted
}

// Unconfirmed reports whether the badge shows a problem for which no alert is open.
func (b nodeBody) Unconfirmed() bool {
	return len(b.Alerts) == 0 && b.Status.Rank() > alert.OK.Rank()
}

// NewAddress returns the address of a host that has none of its node's any more, or the zero value.
func (b nodeBody) NewAddress() netip.Addr {
	if len(b.Addresses) == 0 || len(b.Agents) != 1 {
		return netip.Addr{}
	}
	agent := b.Agents[0]
	isOfNode := func(a netip.Addr) bool { return slices.Contains(b.Addresses, a.Unmap()) }
	onlyThisNode := agent.Connected && len(agent.Serves) == 1 && len(agent.Facilities) == 1
	if !onlyThisNode || isOfNode(agent.Address) || slices.ContainsFunc(agent.Addresses, isOfNode) {
		return netip.Addr{}
	}
	for _, a := range append([]netip.Addr{agent.Address}, agent.Addresses...) {
		if a.IsGlobalUnicast() && a.Is4() == b.Addresses[0].Is4() && slices.Contains(agent.Addresses, a) {
			return a
		}
	}
	return netip.Addr{}
}

// mainGraphs has the types of check that describe a host, each with the metrics that its page shows at once.
var mainGraphs = map[string][]string{
	"cpu": {"used_percent"}, "memory": {"used_percent"}, "disk": {"used_percent"}, "disk_io": {"busy_percent"}, "network": {"in_bps", "out_bps"},
	"system": nil, "systemd_units": nil, "raid": nil, "bonds": nil, "network_mounts": nil,
}

// withoutHostUp omits whether the checks of a host have succeeded. They always do while they have data.
func withoutHostUp(all []samples.Series) []samples.Series {
	ofHost := map[string]bool{}
	for _, s := range all {
		if _, describesHost := mainGraphs[s.Type]; describesHost {
			ofHost[s.Monitor] = true
		}
	}
	return slices.DeleteFunc(all, func(s samples.Series) bool { return s.Type == monitoring.UpType && ofHost[s.Monitor] })
}

// foldMinor marks the charts that a host's page shows only on request. Any other monitor of the host keeps its first.
func (g *graphs) foldMinor() {
	isMain := func(ch *chart) bool { return slices.Contains(mainGraphs[ch.check], ch.Metric) }
	if !slices.ContainsFunc(g.Charts, isMain) {
		return
	}
	seen := map[string]bool{}
	for _, ch := range g.Charts {
		_, describesHost := mainGraphs[ch.check]
		ch.Minor = !isMain(ch) && (describesHost || seen[ch.Monitor])
		seen[ch.Monitor] = true
	}
}

// dropConstantUp removes the charts that only say that all was up, unless there is no other.
func (g *graphs) dropConstantUp() {
	wasDown := func(l *graphLine) bool {
		return slices.ContainsFunc(l.Points, func(p [4]float64) bool { return p[2] < 1 })
	}
	kept := slices.DeleteFunc(slices.Clone(g.Charts), func(ch *chart) bool {
		return ch.Metric == monitoring.UpMetric && !slices.ContainsFunc(ch.Lines, wasDown)
	})
	if len(kept) > 0 {
		g.Charts = kept
	}
}
