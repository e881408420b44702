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

// ownPace is what one node has of its own.
type ownPace struct {
	// Every is zero if it has the monitor's interval.
	Every  futago.Duration `json:"every,omitzero"`
	Paused bool            `json:"paused,omitzero"`
}

type ownPaceUntil struct {
	ownPace
	until int64
}

// byNode has the nodes with an interval or a pause of their own.
func (p pace) byNode() map[futago.FacilityID]ownPace {
	own := make(map[futago.FacilityID]ownPace, len(p.Nodes))
	for node, every := range p.Nodes {
		own[node] = ownPace{Every: every}
	}
	for _, node := range p.Paused {
		own[node] = ownPace{p.Nodes[node], true}
	}
	return own
}

// differingFrom returns what the nodes have for which a later version has something else.
func (p pace) differingFrom(later pace) map[futago.FacilityID]ownPace {
	before, after := p.byNode(), later.byNode()
	differing := map[futago.FacilityID]ownPace{}
	for _, side := range []map[futago.FacilityID]ownPace{before, after} {
		for node := range side {
			if before[node] != after[node] {
				differing[node] = before[node]
			}
		}
	}
	return differing
}

// addEarlier notes what some nodes had until a time within the oldest version so far.
func (list paces) addEarlier(own map[futago.FacilityID]ownPace, until int64) {
	if len(list) == 0 { // the report is not about that monitor
		return
	}
	oldest := &list[len(list)-1]
	if oldest.earlier == nil {
		oldest.earlier = map[futago.FacilityID][]ownPaceUntil{}
	}
	for node, p := range own {
		oldest.earlier[node] = append(oldest.earlier[node], ownPaceUntil{p, until})
	}
}

// on returns the versions as they applied to one node.
func (list paces) on(node futago.FacilityID) paces {
	if !slices.ContainsFunc(list, func(p paceUntil) bool { return p.Nodes[node] != 0 || p.earlier[node] != nil }) {
		return list
	}
	versions := make(paces, 0, len(list))
	for _, shared := range list {
		own := shared
		own.Every = cmp.Or(shared.Nodes[node], shared.Every)
		versions = append(versions, own)
		for _, earlier := range shared.earlier[node] {
			p := pace{Every: cmp.Or(earlier.Every, shared.Every), Timeout: shared.Timeout}
			if earlier.Paused {
				p.Paused = []futago.FacilityID{node}
			}
			versions = append(versions, paceUntil{pace: p, until: earlier.until})
		}
	}
	return versions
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
	for _, p := range slices.Backward(list.on(node)) {
		if slices.Contains(p.Paused, node) {
			times = append(times, span{from, p.until})
		}
		from = p.until
	}
	return union(times)
}
