package alert

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
)

// GroupHosts is the stored class of [Config.Hosts].
const GroupHosts record.Class[futago.GroupHostState] = "group host"

// maintenanceSettles is how long a node's alerts get to recover after its maintenance. That includes new
// ones, which may come from a check that began in it.
const maintenanceSettles = 2 * time.Minute

// Maintained reports whether a node's maintenance withholds the alert. Its check is repeated meanwhile,
// so that no old result is sent afterwards.
func (a *Alert) Maintained() bool { return a.Hold == holdMaintenance }

// mayBeOfPair reports whether the alerts of a name can have the nodes of a pair.
func mayBeOfPair(name string) bool { return strings.HasPrefix(name, "group-") || name == "host-reset" }

// Moves reports whether a pair's alert is now about other nodes than before.
func (x Affected) Moves(before Affected) bool {
	return x.Pair != "" && (x.Pair != before.Pair || x.Host != before.Host || !slices.Equal(x.Nodes, before.Nodes))
}

// affectPair stores the nodes of a pair's alert.
func (s *State) affectPair(a *Alert, next Affected) {
	if next.Moves(a.Affects) {
		a.Affects = next
		s.policy.forget(a)
	}
}

// owners returns the nodes that must all be silenced or in maintenance for an alert to be withheld.
func (a *Alert) owners() []string {
	if a.Affects.Host != "" {
		return []string{string(a.Affects.Host)}
	}
	return a.nodes()
}

// silenceOfPair names one silence that covers all owners of a pair's alert. Two silences of one node
// each, as on a patch day, do not hide that the service is down.
func (p *policy) silenceOfPair(a *Alert, exact []int) string {
	x, owners := &p.silencing, a.owners()
	for _, i := range p.candidates(x.index, owners[0], exact) {
		uncovered := func(node string) bool { return !p.selectsOn(&x.list[i].Selector, a, node) }
		if !slices.ContainsFunc(owners, uncovered) {
			return x.list[i].Name
		}
	}
	return ""
}

// maintainedNodes returns the end of each current maintenance, by node.
func maintainedNodes(hosts []futago.GroupHostState, now time.Time) (ends map[string]time.Time) {
	for i := range hosts {
		work := hosts[i].Maintenance
		if work == nil || !work.Active(now) {
			continue
		}
		if ends == nil {
			ends = map[string]time.Time{}
		}
		ends[string(hosts[i].Host)] = work.Until
	}
	return ends
}

// noteMaintenance replaces the current maintenances, and notes those that have ended.
func (p *policy) noteMaintenance(current map[string]time.Time) {
	for node, until := range p.maintained {
		if !current[node].IsZero() {
			continue
		}
		if p.returned == nil {
			p.returned = map[string]time.Time{}
		}
		p.returned[node] = slices.MinFunc([]time.Time{p.now, until}, time.Time.Compare)
	}
	maps.DeleteFunc(p.returned, func(_ string, at time.Time) bool {
		return passed(p.now, at.Add(maintenanceSettles), maintenanceSettles)
	})
	p.maintained = current
}

// maintainedNode returns the node whose maintenance withholds an alert, or "". Only one node of a pair can be
// in maintenance, so an alert about a group itself has none.
func (s *State) maintainedNode(p *policy, a *Alert) string {
	unaffected := len(p.maintained)+len(p.returned) == 0 && a.Hold != holdMaintenance
	if unaffected {
		return ""
	}
	owners := a.owners()
	inService := func(node string) bool { return p.maintained[node].IsZero() }
	returned := p.returned[owners[0]]
	echoes := len(owners) == 1 && !returned.IsZero() && !a.Since.Before(returned)
	switch {
	case !slices.ContainsFunc(owners, inService):
		a.settlesAt = time.Time{}
		return owners[0]
	case echoes:
		a.settlesAt = returned.Add(maintenanceSettles)
		return owners[0]
	case a.Hold != holdMaintenance, !slices.Contains(owners, a.WithheldBy):
		return ""
	case a.settlesAt.IsZero():
		a.settlesAt = p.now.Add(maintenanceSettles)
	}
	if passed(p.now, a.settlesAt, maintenanceSettles) && !a.Quiet() { // the reboots have made it flap
		return ""
	}
	return a.WithheldBy
}
