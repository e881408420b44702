package situation

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/replica/record"
)

// monitor is a policy whose uses are replaced by a set, so that asking it about a node takes no search.
type monitor struct {
	*monitoring.Policy
	pausedOn map[futago.FacilityID]bool
}

func newMonitor(stored monitoring.Monitor) *monitor {
	m := &monitor{pausedOn: map[futago.FacilityID]bool{}}
	for _, use := range stored.Uses {
		if use.Paused {
			m.pausedOn[use.Node] = true
		}
	}
	stored.Uses = nil
	m.Policy = monitoring.NewPolicy(&stored)
	return m
}

func (s *Site) readPolicies(ctx context.Context, from Source, within record.Range) error {
	monitors, err := listWithin(ctx, from.Monitors, within)
	s.monitors = make(map[string]*monitor, len(monitors))
	s.monitorsOn = map[futago.FacilityID][]*monitor{}
	for i := range monitors {
		m := newMonitor(monitors[i])
		s.monitors[m.Name] = m
		s.monitorsOn[m.On] = append(s.monitorsOn[m.On], m)
	}
	return err
}

// enabledFor reports whether neither an exception nor a paused use keeps a monitor from one of its nodes.
func (s *Site) enabledFor(m *monitor, node futago.FacilityID) bool {
	if m.pausedOn[node] {
		return false
	}
	_, enabled := m.ForNode(s.nodes, node)
	return enabled
}

// checkedBy reports whether a monitor that meets a test checks a node now.
func (s *Site) checkedBy(node futago.FacilityID, meets func(name string) bool) bool {
	checks := func(m *monitor) bool { return !m.Disabled && meets(m.Name) && s.enabledFor(m, node) }
	checksAt := func(place futago.FacilityID) bool { return slices.ContainsFunc(s.monitorsOn[place], checks) }
	return checksAt(node) || slices.ContainsFunc(s.nodes.ScopesOf(node), checksAt)
}

func (s *Site) readNodes(ctx context.Context, from Source) error {
	nodes := s.nodes.Nodes(futago.ScopeAll)
	if s.names != nil {
		nodes = make([]futago.FacilityID, len(s.names))
		for i, name := range s.names {
			nodes[i] = futago.FacilityID(name)
		}
	}
	errPolicies := s.readPolicies(ctx, from, s.on(monitoring.Monitors, nodes))
	if err := cmp.Or(errPolicies, s.readSilences(ctx, from, nodes), s.readMaintenance(ctx, from)); err != nil {
		return err
	}
	for _, id := range nodes {
		if n, _ := s.nodes.Node(id); n.Unmanaged {
			s.hold(string(n.ID), Condition{Is: Unmanaged, Object: string(Nodes) + "/" + string(n.ID)})
		}
	}
	for node, pauses := range s.pausesOfNodes() {
		partly := s.checkedBy(node, func(string) bool { return true })
		for _, c := range pauses {
			c.Partly = partly
			s.hold(string(node), c)
		}
	}
	return nil
}

// pausesOfNodes returns each node's paused uses of templates, and the disabled monitors that would check it.
func (s *Site) pausesOfNodes() map[futago.FacilityID][]Condition {
	pauses := map[futago.FacilityID][]Condition{}
	known := map[futago.FacilityID]bool{} // all the paused uses of a node are one condition
	for _, name := range slices.Sorted(maps.Keys(s.monitors)) {
		m := s.monitors[name]
		for _, node := range s.pausedBy(m) {
			c := Condition{Is: Paused, Object: string(Monitors) + "/" + name}
			if m.On != node {
				c.Also = []string{string(m.On)}
			}
			pauses[node] = append(pauses[node], c)
		}
		for node := range m.pausedOn {
			if !known[node] {
				known[node] = true
				pauses[node] = append(pauses[node], Condition{Is: Paused, Object: PausedUses + string(node)})
			}
		}
	}
	return pauses
}

// pausedBy returns the nodes that a monitor would check if it were not disabled.
func (s *Site) pausedBy(m *monitor) (nodes []futago.FacilityID) {
	if !m.Disabled {
		return nil
	}
	for _, node := range s.nodes.Nodes(m.On) {
		if s.enabledFor(m, node) {
			nodes = append(nodes, node)
		}
	}
	return nodes
}

func (s *Site) readMaintenance(ctx context.Context, from Source) error {
	hosts, err := listOf(ctx, from.Hosts)
	if err != nil {
		return err
	}
	own := hosts
	if !from.Whole {
		own, err = listOf(ctx, from.OwnHosts)
	}
	for i := range hosts {
		host, work := hosts[i].Host, hosts[i].Maintenance
		if work == nil || !work.Active(from.Now()) {
			continue
		}
		c := Condition{Is: Maintenance, Until: work.Until}
		if slices.ContainsFunc(own, func(h futago.GroupHostState) bool { return h.Host == host }) {
			c.By, c.Reason, c.Object = work.By, work.Reason, "maintenance/"+string(host)
		}
		s.hold(string(host), c)
	}
	return err
}

func (s *Site) nodeSilences(node futago.FacilityID) []Condition {
	var found coverers
	every := alert.Possible{Node: node}
	for _, x := range s.silences.placedOn(s.nodes, node) {
		found.add(x, x.Coverage(s.nodes, every))
	}
	for _, x := range s.silences.unplaced {
		c := x.Coverage(s.nodes, every)
		covers := func(monitor string) bool {
			return x.Coverage(s.nodes, alert.Possible{Node: node, Names: []string{monitor}}) > alert.CoversNone
		}
		// A silence of one monitor or job unit is no news for all other nodes.
		if c == alert.CoversAll || c == alert.CoversSome && s.checkedBy(node, covers) {
			found.add(x, c)
		}
	}
	return found.conditions(found.whole, func(x *silence) []string { return x.besides(texts(x.On), string(node)) })
}

func (s *Site) readMonitors(ctx context.Context, from Source) error {
	err := s.readPolicies(ctx, from, record.Range{Names: s.names})
	var nodes []futago.FacilityID
	for name, m := range s.monitors {
		if len(nodes) <= maxSelected {
			nodes = append(nodes, s.nodes.Nodes(m.On)...)
		}
		paused := len(m.pausedOn)
		switch {
		case m.Disabled:
			s.hold(name, Condition{Is: Paused, Object: string(Monitors) + "/" + name})
		case paused > 0: // each node ends its own pause
			s.hold(name, Condition{Is: Paused, Partly: paused < len(s.nodes.Nodes(m.On))})
		}
	}
	return cmp.Or(err, s.readSilences(ctx, from, nodes))
}

// monitorSilences considers only the nodes that the reader sees.
func (s *Site) monitorSilences(name string) []Condition {
	m := s.monitors[name]
	if m == nil || len(s.silences.all) == 0 {
		return nil
	}
	var found coverers
	names, checked, silenced := []string{name}, 0, 0
	wholeNodes := map[*silence]int{}
	for _, node := range s.nodes.Nodes(m.On) {
		n, visible := s.silences.own.Node(node)
		if !visible || n.Unmanaged || !s.enabledFor(m, node) {
			continue
		}
		found.whole = false
		for _, x := range slices.Concat(s.silences.placedOn(s.nodes, node), s.silences.unplaced) {
			c := x.Coverage(s.nodes, alert.Possible{Node: node, Names: names})
			found.add(x, c)
			if c == alert.CoversAll {
				wholeNodes[x]++
			}
		}
		checked++
		if found.whole {
			silenced++
		}
	}
	// Silences of some nodes each count as whole only if it takes all of them.
	if slices.Contains(slices.Collect(maps.Values(wholeNodes)), checked) {
		for x, n := range wholeNodes {
			if n < checked {
				found.best[x] = alert.CoversSome
			}
		}
	}
	whole := silenced == checked
	return found.conditions(whole, func(x *silence) []string { return x.besides(x.Alerts, name) })
}
