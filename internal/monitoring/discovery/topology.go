package discovery

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring/discovery/sweep"
	"github.com/futago/futago/internal/text/hostname"
)

// topology has the LLDP neighbours of each device. A link counts if either end reports it.
type topology map[*candidate][]*candidate

func newTopology(devices []*candidate) topology {
	type key struct {
		via           futago.FacilityID
		chassis, name string
	}
	index := map[key][]*candidate{}
	for _, c := range devices {
		for _, k := range []key{{c.Via, c.Chassis, ""}, {c.Via, "", hostname.Short(c.Name)}, {c.Via, "", strings.ToLower(c.Name)}} {
			if k.chassis+k.name != "" && !slices.Contains(index[k], c) {
				index[k] = append(index[k], c)
			}
		}
	}
	t := topology{}
	for _, c := range devices {
		for _, n := range c.Neighbours {
			for _, k := range []key{{c.Via, n.Chassis, ""}, {c.Via, "", strings.ToLower(n.Name)}, {c.Via, "", hostname.Short(n.Name)}} {
				if len(index[k]) != 1 {
					continue
				}
				other := index[k][0]
				namesake := n.Chassis != "" && other.Chassis != "" && n.Chassis != other.Chassis
				if other != c && !namesake && !slices.Contains(t[c], other) {
					t[c], t[other] = append(t[c], other), append(t[other], c)
				}
				break
			}
		}
	}
	return t
}

// forwards reports whether others can be behind a device. A server with two uplinks connects nothing.
func (c *candidate) forwards() bool {
	return c.node.Platform == futago.PlatformNetwork || c.node.Platform == futago.PlatformOther && len(c.Neighbours) > 0
}

// depths returns the number of links from the nearest root to each device that they reach.
func (t topology) depths(roots ...*candidate) map[*candidate]int {
	depth := map[*candidate]int{}
	for _, c := range roots {
		depth[c] = 0
	}
	for queue := slices.Clone(roots); len(queue) > 0; queue = queue[1:] {
		for _, next := range t[queue[0]] {
			if _, seen := depth[next]; seen {
				continue
			}
			depth[next] = depth[queue[0]] + 1
			if next.forwards() {
				queue = append(queue, next)
			}
		}
	}
	return depth
}

// centre returns the device with the fewest links to the furthest other one, and then the most neighbours.
func (t topology) centre(network []*candidate) *candidate {
	furthest := func(depth map[*candidate]int) *candidate {
		return slices.MaxFunc(network, func(a, b *candidate) int { return depth[a] - depth[b] })
	}
	one := t.depths(furthest(t.depths(network[0]))) // from the two ends of a longest path
	other := t.depths(furthest(one))
	return slices.MinFunc(network, func(a, b *candidate) int {
		return cmp.Or(max(one[a], other[a])-max(one[b], other[b]), len(t[b])-len(t[a]))
	})
}

func dependencyName(id futago.FacilityID) string {
	const maxName = 64
	name := "lldp-" + string(id)
	if len(name) > maxName {
		return fmt.Sprintf("%s-%.4x", name[:maxName-9], sha256.Sum256([]byte(name)))
	}
	return name
}

// rootsOf says where a connected network is entered, because LLDP's links have no direction.
// stored has the dependencies by name.
func (p *proposer) rootsOf(t topology, network []*candidate, stored map[string]alert.Dependency) []*candidate {
	parentsOf := func(c *candidate) []futago.FacilityID { return stored[dependencyName(c.node.ID)].Parents }
	for _, isRoot := range []func(*candidate) bool{
		func(c *candidate) bool { return slices.ContainsFunc(p.scan.Settings.Roots, c.is) },
		func(c *candidate) bool { // as accepted earlier, so that a scan of a part reverses nothing
			if parents := parentsOf(c); len(parents) > 0 {
				return !slices.ContainsFunc(parents, func(id futago.FacilityID) bool { return p.byID[id] != nil && p.byID[id].has("snmp") })
			}
			return slices.ContainsFunc(t[c], func(child *candidate) bool { return slices.Contains(parentsOf(child), c.node.ID) })
		},
		func(c *candidate) bool {
			return slices.ContainsFunc(c.Neighbours, func(n sweep.Neighbour) bool {
				return hostname.Short(n.Name) != "" && slices.ContainsFunc(p.scan.Probers, func(name string) bool { return hostname.Short(name) == hostname.Short(n.Name) })
			})
		},
	} {
		if roots := slices.DeleteFunc(slices.Clone(network), func(c *candidate) bool { return !isRoot(c) }); len(roots) > 0 {
			return roots
		}
	}
	root := t.centre(network)
	if len(network) > 1 {
		p.note("are assumed to be nearest to the managers or their relay; if others are, scan with --root", string(root.node.ID))
	}
	return []*candidate{root}
}

func (p *proposer) roots(t topology, stored map[string]alert.Dependency) (roots []*candidate) {
	for _, text := range p.scan.Settings.Roots {
		if !slices.ContainsFunc(p.devices, func(c *candidate) bool { return c.is(text) && c.forwards() && len(t[c]) > 0 }) {
			p.note("are no roots, because the scan found no such network device with an LLDP link", text)
		}
	}
	reached := map[*candidate]int{}
	for _, c := range p.devices {
		if _, done := reached[c]; done || !c.forwards() || len(t[c]) == 0 {
			continue
		}
		connected := t.depths(c)
		maps.Copy(reached, connected)
		network := slices.SortedFunc(maps.Keys(connected), func(a, b *candidate) int { return a.Address.Compare(b.Address) })
		roots = append(roots, p.rootsOf(t, slices.DeleteFunc(network, func(c *candidate) bool { return !c.forwards() }), stored)...)
	}
	return roots
}

// downAlerts returns for each node a monitor whose critical alert shows that it is down.
func (p *proposer) downAlerts() map[futago.FacilityID]string {
	down := map[futago.FacilityID]string{}
	for _, subject := range []string{subjectSystem, subjectPing} {
		for i := range p.Monitors {
			if m := &p.Monitors[i]; !m.Disabled && cmp.Or(m.Failure, alert.Critical) == alert.Critical && subjectOf(&m.Check) == subject {
				for _, id := range p.Index.Nodes(m.On) {
					down[id] = m.Name
				}
			}
		}
	}
	return down
}

// addDependencies has each node depend on its neighbours that are nearer to a root.
func (p *proposer) addDependencies() {
	stored, manual := map[string]alert.Dependency{}, map[futago.FacilityID]bool{}
	for _, d := range p.Dependencies {
		stored[d.Name] = d
		for _, id := range d.On {
			manual[id] = manual[id] || d.Name != dependencyName(id) && !slices.Contains(d.Parents, id)
		}
	}
	t, down := newTopology(p.devices), p.downAlerts()
	depth := t.depths(p.roots(t, stored)...)
	unseen := func(id futago.FacilityID) bool { return p.byID[id] == nil || !p.byID[id].has("snmp") }
	for _, c := range p.devices {
		id := c.node.ID
		if _, reached := depth[c]; !reached || p.rows[id] == nil || c.elsewhere || manual[id] {
			continue
		}
		old, exists := stored[dependencyName(id)]
		d := t.dependency(c, depth, down)
		d.Wait = old.Wait
		switch {
		case slices.Equal(d.Parents, old.Parents):
		case exists && (!slices.Equal(old.On, d.On) || p.scan.State != Complete || slices.ContainsFunc(old.Parents, unseen)): // no evidence against it
		case len(d.Parents) == 0:
			p.note("are roots, but still depend on others; see futago dependency remove", d.Name)
		case slices.Contains(d.Alerts, ""):
			p.note("get no dependency, because nothing monitors whether their uplink is down", string(id))
		case !exists && len(stored) >= alert.Dependencies.Limit:
			p.note(fmt.Sprintf("get no dependency, because a site has at most %d", alert.Dependencies.Limit), string(id))
		default:
			stored[d.Name], p.rows[id].Parents, p.writes.Dependencies = d, d.Parents, append(p.writes.Dependencies, d)
		}
	}
}

func (t topology) dependency(c *candidate, depth map[*candidate]int, down map[futago.FacilityID]string) alert.Dependency {
	d := alert.Dependency{Name: dependencyName(c.node.ID), On: []futago.FacilityID{c.node.ID}}
	for _, other := range t[c] {
		if other.forwards() && (depth[other] < depth[c] || !c.forwards()) {
			d.Parents, d.Alerts = append(d.Parents, other.node.ID), append(d.Alerts, down[other.node.ID])
		}
	}
	slices.Sort(d.Parents)
	slices.Sort(d.Alerts)
	d.Alerts = slices.Compact(d.Alerts)
	return d
}
