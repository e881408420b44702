package monitoring

import (
	"slices"
)

// Memory is what the verdicts of one monitor on one node depend on, besides its open alerts.
type Memory struct {
	// Used has the items that have been seen other than Down; see [State.Used].
	Used []string `json:"used,omitempty"`
	// Writable has the file systems that have been seen writable.
	Writable []string `json:"writable,omitempty"`
}

// Equal reports whether two memories are the same.
func (m Memory) Equal(other Memory) bool {
	return slices.Equal(m.Used, other.Used) && slices.Equal(m.Writable, other.Writable)
}

// RemembersItems reports whether a verdict depends on what earlier results had.
func (c *Check) RemembersItems() bool {
	parts := c.SNMP != nil && (c.SNMP.Table == "interfaces" || c.SNMP.Profiled() && c.SNMP.Table != "system")
	services := c.WindowsService != nil && c.WindowsService.Name == ""
	return parts || services || c.DiskSource() != ""
}

// Memory returns what the next leader needs to reach the same verdicts.
func (s *State) Memory(p *Policy) Memory {
	if !p.RemembersItems() {
		return Memory{}
	}
	m := Memory{Used: s.Used()}
	if p.DiskSource() == "" {
		return m
	}
	// Only the loss of a fixed disk or a measured path is a problem.
	m.Used = slices.DeleteFunc(m.Used, func(key string) bool { return !p.measuresPath() && !fixedDisk(key) })
	for i := range s.items {
		item := &s.items[i]
		if item.writable && item.last.Key != "" {
			m.Writable = append(m.Writable, item.last.Key)
		}
	}
	return m
}

// Remember restores what Memory returned. It precedes [State.Adopt].
func (s *State) Remember(m Memory) {
	s.remembered = true
	s.SetUsed(m.Used)
	for _, key := range m.Writable {
		i := s.item(key)
		i.writable = true
		i.missed = true // until this leader has a result for it
	}
}
