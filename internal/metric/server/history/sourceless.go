package history

import (
	"slices"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/metric/exposition"
	"github.com/futago/futago/internal/replica/samples"
)

// sourcelessForms returns how a series may have been stored below cluster version 4, the likeliest first.
// A series had no source there, and no label node of its own: that became its node or exported_node.
func sourcelessForms(of samples.Identity, labels exposition.Labels, scraped bool) []samples.Identity {
	form := func(node futago.FacilityID, labels exposition.Labels) samples.Identity {
		return samples.Identity{Node: node, Metric: of.Metric, Key: string(labels.Without(exposition.Node).Append(nil))}
	}
	own := futago.FacilityID(labels.Get(exposition.Node))
	if own == "" {
		return []samples.Identity{form(of.Node, slices.Clone(labels))}
	}
	asNode := form(own, slices.Clone(labels))
	exported := form(of.Node, slices.Clone(labels).Merge(exposition.Labels{{Name: exposition.Node, Value: string(own)}}, false))
	switch {
	case of.Sent() || of.Node == "":
		return []samples.Identity{asNode}
	case own != of.Node:
		return []samples.Identity{exported}
	case scraped:
		return []samples.Identity{exported, asNode}
	}
	return []samples.Identity{asNode, exported}
}
