package monitors

import (
	"reflect"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
)

// withUses compiles the definitions of the nodes that have settings of their own. revisions are from useRevisions.
// It takes those that have not changed from the monitor's previous definition, which may be nil.
func (d *definition) withUses(revisions map[futago.FacilityID]string, previous *definition) *definition {
	var compiled map[futago.FacilityID]*definition
	if previous != nil && reflect.DeepEqual(previous.From, d.From) {
		compiled = previous.ofNodes
	}
	for _, u := range d.Uses {
		if !u.HasSettings() || d.err != nil {
			continue
		}
		own := &definition{Policy: d.Policy, revision: d.revision + revisions[u.Node], object: d.object}
		old := compiled[u.Node]
		isSame := old != nil && old.err == nil && old.revision == own.revision && old.UseOf(u.Node).Paused == u.Paused
		if isSame {
			own.Policy = old.Policy
		} else {
			own.compile(u)
		}
		if d.ofNodes == nil {
			d.ofNodes = map[futago.FacilityID]*definition{}
		}
		d.ofNodes[u.Node] = own
	}
	return d
}

// compile replaces the shared policy with that of one node.
func (d *definition) compile(u monitoring.NodeUse) {
	m, err := d.UsedBy(u.Node)
	d.err = err
	if err == nil {
		m.SetUse(monitoring.NodeUse{Node: u.Node, Paused: u.Paused})
		d.Policy = monitoring.NewPolicy(&m)
	}
}

// useRevisions returns those of the nodes' own settings. The monitor's secrets must still be sealed.
func useRevisions(m *monitoring.Monitor) map[futago.FacilityID]string {
	revisions := map[futago.FacilityID]string{}
	for _, u := range m.Uses {
		revisions[u.Node] = digest(u.Values)
		if u.HTTP != nil {
			revisions[u.Node] += digest(u.HTTP)
		}
	}
	return revisions
}

// usedBy returns the definition that checks a node.
func (d *definition) usedBy(node futago.FacilityID) *definition {
	own := d.ofNodes[node]
	if own == nil {
		return d
	}
	return own
}

// sharedRevision leaves out the nodes' uses, so that an edit for one node restarts no other's check.
// The origin changes no check either.
func sharedRevision(m monitoring.Monitor) string {
	m.From = nil
	m.Uses = nil
	return digest(m)
}

// continues reports whether a definition checks an instance's node as the instance's own does.
func (d *definition) continues(in *instance) bool {
	old := in.definition
	return d == old || (d.revision == old.revision && d.err == nil && old.err == nil && !d.UseOf(in.node).Paused)
}
