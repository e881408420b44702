package alert

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"
	"strconv"
)

// grouping is what the alerts of one of a route's groups have in common.
type grouping struct {
	id         uint64
	name, node string
	priority   Priority
	labels     string
}

// ungrouped reports whether each alert is a group of its own.
func (r *Route) ungrouped() bool { return r.wait() == 0 || slices.Contains(r.GroupByLabels, "...") }

func (p *policy) groupingOf(d due) (g grouping) {
	if d.route.ungrouped() {
		g.id = d.alert.ID
	}
	for _, name := range d.route.GroupByLabels {
		g.labels += strconv.Quote(p.labelsOf(d.alert)[name])
	}
	for _, by := range d.route.GroupBy {
		switch by {
		case "name":
			g.name = d.alert.Name
		case "node":
			g.node = d.alert.Node
		case "priority":
			g.priority = d.priority()
		}
	}
	return g
}

// groupKey returns the key under which a receiver knows an alert, or "" if it is in no group.
// The first notification decides, so that no edit or upgrade leaves an incident open.
func (s *State) groupKey(d due) string {
	if i := d.alert.notified(d.channel); i >= 0 {
		return d.alert.Notified[i].Group
	}
	if !s.traits[d.channel].Grouped || d.alert.Priority == Info || d.route.ungrouped() {
		return ""
	}
	g := s.policy.groupingOf(d)
	sum := sha256.Sum256(fmt.Appendf(nil, "%q %q %q %q %s", d.route.Name, g.name, g.node, g.priority, g.labels))
	return hex.EncodeToString(sum[:8])
}

// Groups describes the groups of a message when it is sent, because retries can change the order of messages.
type Groups struct {
	// By names the labels by which the route groups.
	By []string
	// Others counts the open alerts of each group that are not in the message.
	Others map[string]int
}

var groupLabels = map[string]string{"name": LabelName, "node": LabelNode, "priority": LabelSeverity}

func (s *State) groupsOf(m *Message) Groups {
	if !s.traits[m.Channel].Grouped {
		return Groups{}
	}
	route := s.policy.route(m.Route)
	groups := Groups{By: slices.Clone(route.GroupByLabels), Others: map[string]int{}}
	for _, by := range route.GroupBy {
		groups.By = append(groups.By, groupLabels[by])
	}
	included := map[uint64]bool{}
	for _, n := range m.Alerts {
		included[n.ID] = true
	}
	for _, a := range s.open {
		i := a.notified(m.Channel)
		if i >= 0 && a.Notified[i].Group != "" && !included[a.ID] {
			groups.Others[a.Notified[i].Group]++
		}
	}
	return groups
}
