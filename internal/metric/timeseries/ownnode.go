package timeseries

import (
	"github.com/futago/futago/internal/metric/exposition"
	"github.com/futago/futago/internal/replica/samples"
)

// withOwnNode restores the label node of a series that was stored below cluster version 4, where
// an exporter's became exported_node. Such a series has no source.
func withOwnNode(s *samples.Series, list exposition.Labels) exposition.Labels {
	own := list.Get(exposition.ExportedNode)
	if s.Monitor != "" || own == "" || list.Get(labelNode) != "" {
		return list
	}
	return list.Without(exposition.ExportedNode).Set(labelNode, own)
}
