package report

import (
	"cmp"
	"slices"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
)

// ownIntervals returns the intervals of the nodes that have their own, or nil.
func ownIntervals(m *monitoring.Monitor) (intervals map[futago.FacilityID]futago.Duration) {
	for _, u := range m.Uses {
		if u.Values["every"] == "" {
			continue
		}
		own, err := withInterval(m, u)
		if err != nil { // then the node has no results
			continue
		}
		if intervals == nil {
			intervals = map[futago.FacilityID]futago.Duration{}
		}
		intervals[u.Node] = paceOf(&own).Every
	}
	return intervals
}

// withInterval returns the monitor with a node's own interval. It spares applying the node's other values, which is slow.
func withInterval(m *monitoring.Monitor, u monitoring.NodeUse) (monitoring.Monitor, error) {
	every, err := time.ParseDuration(u.Values["every"])
	if err != nil { // Futago reads further forms
		return m.UsedBy(u.Node)
	}
	own := *m
	own.Every, own.Uses = futago.Duration(every), nil
	return own, nil
}

// on returns the versions as they applied to one node.
func (list paces) on(node futago.FacilityID) paces {
	if !slices.ContainsFunc(list, func(p paceUntil) bool { return p.Nodes[node] != 0 }) {
		return list
	}
	own := slices.Clone(list)
	for i := range own {
		own[i].Every = cmp.Or(own[i].Nodes[node], own[i].Every)
	}
	return own
}

func pausedNodes(m *monitoring.Monitor) (nodes []futago.FacilityID) {
	for _, u := range m.Uses {
		if u.Paused {
			nodes = append(nodes, u.Node)
		}
	}
	return nodes
}

// paused returns the times in which the monitor was paused for a node.
func (list paces) paused(node futago.FacilityID) spans {
	var times spans
	var from int64
	for _, p := range slices.Backward(list) {
		if slices.Contains(p.Paused, node) {
			times = append(times, span{from, p.until})
		}
		from = p.until
	}
	return union(times)
}
