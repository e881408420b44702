package console

import "github.com/futago/futago/internal/futago"

// nodeLabel is what the template node-name shows of a node.
type nodeLabel struct {
	ID   futago.FacilityID
	Name string
}

// Label returns the label of a node. It has no name if the reader may not see the node.
func (p page) Label(id futago.FacilityID) nodeLabel {
	label := nodeLabel{ID: id}
	if p.nodes == nil {
		return label
	}
	x, err := p.nodes()
	if err == nil {
		n, _ := x.Node(id)
		label.Name = n.Name
	}
	return label
}
