package monitors

import (
	"github.com/futago/futago"
	"github.com/futago/futago/internal/monitoring"
)

// withUses compiles the definitions of the nodes that have values of their own.
func (d *definition) withUses() *definition {
	for _, u := range d.Uses {
		if len(u.Values) == 0 || d.err != nil {
			continue
		}
		own := &definition{Policy: d.Policy, revision: d.revision, object: d.object}
		m, err := d.UsedBy(u.Node)
		own.err = err
		if err == nil {
			m.SetUse(monitoring.NodeUse{Node: u.Node, Paused: u.Paused})
			own.Policy = monitoring.NewPolicy(&m)
		}
		if d.ofNodes == nil {
			d.ofNodes = map[futago.FacilityID]*definition{}
		}
		d.ofNodes[u.Node] = own
	}
	return d
}

// usedBy returns the definition that checks a node.
func (d *definition) usedBy(node futago.FacilityID) *definition {
	own := d.ofNodes[node]
	if own == nil {
		return d
	}
	return own
}
