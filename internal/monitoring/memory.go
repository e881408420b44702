package monitoring

import (
	"maps"
	"slices"

	"github.com/futago/futago/internal/alert"
)

// Memory is what the verdicts of one monitor on one node depend on, besides its open alerts.
type Memory struct {
	// Used has the items that have been seen other than Down; see [State.Used].
	Used []string `json:"used,omitempty"`
	// Writable has the file systems that have been seen writable.
	Writable []string `json:"writable,omitempty"`
	// ReadOnly has those of them that are read-only now.
	ReadOnly []string `json:"read_only,omitempty"`
	// NoData has the items whose alert says that they have no data, or are lost. If that alert is gone, an
	// operator has accepted the loss.
	NoData []string `json:"no_data,omitempty"`
	// Pools has a device's memory pools, used or not. A result without any of them has another source.
	Pools []string `json:"pools,omitempty"`
	// Mounted has the Unix time since which each undeclared file system has been there, until it has to stay.
	Mounted map[string]int64 `json:"mounted,omitempty"`
	// Retired has the [Item.DownSince] of each service whose alert an operator has resolved.
	Retired map[string]int64 `json:"retired,omitempty"`
	// Ports has a device's interfaces.
	Ports []Port `json:"ports,omitempty"`
	// Baseline is that of a host's units.
	Baseline Baseline `json:"baseline,omitzero"`
}

// Equal reports whether two memories are the same.
func (m Memory) Equal(other Memory) bool {
	return slices.Equal(m.Used, other.Used) &&
		slices.Equal(m.Writable, other.Writable) &&
		slices.Equal(m.ReadOnly, other.ReadOnly) &&
		slices.Equal(m.NoData, other.NoData) &&
		slices.Equal(m.Pools, other.Pools) &&
		slices.Equal(m.Ports, other.Ports) &&
		maps.Equal(m.Mounted, other.Mounted) &&
		maps.Equal(m.Retired, other.Retired) &&
		m.Baseline.equal(other.Baseline)
}

// Memory returns what the next leader needs to reach the same verdicts.
func (s *State) Memory(p *Policy) Memory {
	if !p.Kind.RemembersItems() {
		return Memory{}
	}
	disks := p.Kind.diskSource != ""
	pools := p.Kind.missing.needsSurvivor
	m := Memory{Baseline: s.baseline, Retired: s.retired, Ports: slices.Clone(s.ports)}
	if p.Kind.missing.recovery == nil && !p.Kind.itemsComeAndGo { // with a recovery, an item is listed only while it fails
		m.Used = s.Used()
	}
	if disks && !p.Kind.measuresPath { // other file systems may come and go
		m.Used = slices.DeleteFunc(m.Used, func(key string) bool { return !fixedDisk(key) })
	}
	for i := range s.items {
		item := &s.items[i]
		key := item.last.Key
		if item.hasLoss() {
			m.NoData = append(m.NoData, key)
		}
		if disks && item.writable && key != "" {
			m.Writable = append(m.Writable, key)
			if item.readOnly {
				m.ReadOnly = append(m.ReadOnly, key)
			}
		}
		if item.mounted != 0 && fixedDisk(key) {
			if m.Mounted == nil {
				m.Mounted = map[string]int64{}
			}
			m.Mounted[key] = item.mounted
		}
		if pools && key != "" {
			m.Pools = append(m.Pools, key)
		}
	}
	return m
}

// Remember restores what Memory returned. It precedes [State.Adopt].
func (s *State) Remember(m Memory) {
	s.remembered, s.baseline, s.retired = true, m.Baseline, m.Retired
	s.ports = slices.Clone(m.Ports)
	s.SetUsed(m.Used)
	for _, key := range slices.Concat(m.Writable, m.Pools) {
		s.item(key).missed = true // until this leader has a result for it
	}
	for _, key := range m.Writable {
		s.item(key).writable = true
	}
	for key, since := range m.Mounted {
		i := s.item(key)
		i.mounted, i.missed = since, true
	}
	for _, key := range m.ReadOnly {
		s.item(key).readOnly = true
	}
	for _, key := range m.NoData {
		i := s.item(key)
		i.lost = true
		i.last = Verdict{Key: key, Priority: alert.Unknown, NoData: true}
		i.setProblem(problem{last: i.last, priority: alert.Unknown, noData: true, resend: true}) // unless its alert is adopted
	}
}
