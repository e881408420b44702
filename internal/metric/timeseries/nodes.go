package timeseries

import (
	"cmp"
	"net"
	"slices"
	"strings"

	"github.com/prometheus/prometheus/model/labels"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/metric/exposition"
)

// labelStoredNode tells apart series that have their own label node, where only the stored one differs.
const labelStoredNode = "futago_node"

// selected is a series as the engine sees it.
type selected struct {
	labels labels.Labels
	// ids are its stored series. It has several if its node has changed.
	ids     []uint32
	summary string
	node    futago.FacilityID
	day     int64
	// observed says that a monitor found it on its node. Otherwise the node is only derived from
	// the labels, and is no part of what the series is.
	observed bool
}

// joinEqual makes one series of those with equal labels, unless they were observed on different nodes.
func joinEqual(list []selected) []selected {
	slices.SortFunc(list, func(a, b selected) int {
		return cmp.Or(labels.Compare(a.labels, b.labels), cmp.Compare(b.day, a.day), cmp.Compare(b.ids[0], a.ids[0]))
	})
	joined := list[:0]
	for len(list) > 0 {
		n := 1
		for n < len(list) && labels.Equal(list[0].labels, list[n].labels) {
			n++
		}
		group := list[:n]
		list = list[n:]
		byNode := observedApart(group)
		if byNode {
			slices.SortStableFunc(group, func(a, b selected) int { return cmp.Compare(a.node, b.node) })
		}
		for i, s := range group {
			if i == 0 || (byNode && s.node != joined[len(joined)-1].node) {
				joined = append(joined, s)
				continue
			}
			newest := &joined[len(joined)-1]
			newest.ids = append(newest.ids, s.ids...)
		}
	}
	return joined
}

func observedApart(group []selected) bool {
	var first futago.FacilityID
	for _, s := range group {
		if !s.observed {
			continue
		}
		if first != "" && s.node != first {
			return true
		}
		first = s.node
	}
	return false
}

// target is where Prometheus would have scraped a series.
type target struct{ job, instance string }

func targetOf(l labels.Labels) target {
	return target{l.Get(exposition.Job), l.Get(exposition.Instance)}
}

// several is the node of a target whose series have different ones.
const several futago.FacilityID = "*"

type targetNodes map[target]futago.FacilityID

func (m targetNodes) add(t target, node futago.FacilityID) {
	switch known := m[t]; {
	case known == "":
		m[t] = node
	case node != "" && node != known:
		m[t] = several
	}
}

// instances has the nodes of some series by their job and instance, and by parts of those.
type instances struct{ byTarget, byInstance, byHost targetNodes }

func newInstances() instances { return instances{targetNodes{}, targetNodes{}, targetNodes{}} }

func (x instances) add(t target, node futago.FacilityID) {
	known, found := x.byTarget[t]
	if found && known == node {
		return
	}
	x.byTarget.add(t, node)
	x.byInstance.add(target{instance: t.instance}, node)
	host, _, err := net.SplitHostPort(t.instance)
	if err == nil { // queries often remove the port
		x.byHost.add(target{instance: host}, node)
	}
}

// find returns the node of the closest match, which is "" if its series have none.
func (x instances) find(t target) (node futago.FacilityID, found bool) {
	anyJob := target{instance: t.instance}
	node, found = x.byTarget[t]
	if !found {
		node, found = x.byInstance[anyJob]
	}
	if !found {
		node, found = x.byHost[anyJob]
	}
	return node, found
}

// origins knows the nodes of the series that one query has selected. The engine evaluates their
// own labels, and the node of a result follows from its instance.
type origins struct {
	// labelled has the series with their own label node, and plain the others. The stored node of
	// a labelled series may follow from that label, so it says nothing about a plain one.
	plain, labelled instances
	// observed has only the series that a monitor found on their node.
	observed targetNodes
	// own are the values that the selected series have for their own label node.
	own map[string]bool
}

func newOrigins() *origins {
	return &origins{newInstances(), newInstances(), targetNodes{}, map[string]bool{}}
}

func (o *origins) add(s *selected) {
	t := targetOf(s.labels)
	if t.instance == "" {
		return
	}
	if s.observed && s.node != "" {
		o.observed.add(t, s.node)
	}
	own := s.labels.Get(labelNode)
	if own == "" {
		o.plain.add(t, s.node)
		return
	}
	o.own[own] = true
	o.labelled.add(t, s.node)
}

// distinct returns the labels that the engine evaluates. A target that was scraped on several
// nodes, such as localhost:9100, needs the node to keep them apart.
func (o *origins) distinct(s *selected) labels.Labels {
	switch {
	case s.node == "" || o.observed[targetOf(s.labels)] != several:
		return s.labels
	case s.labels.Has(labelNode) && s.labels.Get(labelNode) != string(s.node):
		return with(s.labels, labelStoredNode, string(s.node))
	}
	return with(s.labels, labelNode, string(s.node))
}

// implied returns the node of a result's instance, or "" if it has none or several.
func (o *origins) implied(l labels.Labels) futago.FacilityID {
	t := targetOf(l)
	node, found := o.plain.find(t)
	if !found || l.Has(labelNode) {
		ofLabelled, _ := o.labelled.find(t)
		node = cmp.Or(ofLabelled, node)
	}
	if node == several {
		return ""
	}
	return node
}

// offer adds the node to labels that have none.
func (o *origins) offer(l labels.Labels) labels.Labels {
	if l.Has(labelNode) {
		return l
	}
	return withNode(l, o.implied(l))
}

// nodeOf returns the node that a result belongs to, or "".
func (o *origins) nodeOf(l labels.Labels) futago.FacilityID {
	label := l.Get(labelNode)
	if label != "" && !o.own[label] {
		return futago.FacilityID(strings.Clone(label))
	}
	return cmp.Or(futago.FacilityID(l.Get(labelStoredNode)), o.implied(l))
}

// withNode adds the stored node, unless the series has its own.
func withNode(l labels.Labels, node futago.FacilityID) labels.Labels {
	if node == "" || l.Has(labelNode) {
		return l
	}
	return with(l, labelNode, string(node))
}

func with(l labels.Labels, name, value string) labels.Labels {
	return labels.NewBuilder(l).Set(name, value).Labels()
}
