package monitors

import (
	"context"
	"maps"
	"reflect"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/manager/safemode"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/task"
)

// withUses compiles the definitions of the nodes that have settings of their own. revisions are from useRevisions.
// It takes those that have not changed from the monitor's previous definition, which may be nil.
func (d *definition) withUses(revisions map[futago.FacilityID]string, previous *definition) *definition {
	var compiled map[futago.FacilityID]*definition
	if previous != nil && reflect.DeepEqual(previous.From, d.From) {
		compiled = previous.ofNodes
	}
	for _, u := range d.Uses {
		if !u.HasSettings() || d.err != nil {
			continue
		}
		own := &definition{Policy: d.Policy, revision: d.revision + revisions[u.Node], object: d.object}
		old := compiled[u.Node]
		isSame := old != nil && old.err == nil && old.revision == own.revision && old.UseOf(u.Node).Paused == u.Paused
		if isSame {
			own.Policy = old.Policy
		} else {
			own.compile(u)
		}
		if d.ofNodes == nil {
			d.ofNodes = map[futago.FacilityID]*definition{}
		}
		d.ofNodes[u.Node] = own
	}
	return d
}

// compile replaces the shared policy with that of one node.
func (d *definition) compile(u monitoring.NodeUse) {
	m, err := d.UsedBy(u.Node)
	d.err = err
	if err == nil {
		m.SetUse(monitoring.NodeUse{Node: u.Node, Paused: u.Paused})
		d.Policy = monitoring.NewPolicy(&m)
	}
}

// useRevisions returns those of the nodes' own settings. The monitor's secrets must still be sealed.
func useRevisions(m *monitoring.Monitor) map[futago.FacilityID]string {
	revisions := map[futago.FacilityID]string{}
	for _, u := range m.Uses {
		revisions[u.Node] = useRevision(u)
	}
	return revisions
}

func useRevision(sealed monitoring.NodeUse) string {
	if sealed.HTTP == nil {
		return digest(sealed.Values)
	}
	return digest(sealed.Values) + digest(sealed.HTTP)
}

// reviser compiles only the changed use of a monitor. While safe mode suspends anything, it leaves all to a whole load.
func reviser(keys resource.Keys) task.Reviser[*definition] {
	return func(ctx context.Context, r *task.Replica, old *definition, c task.ChangedUse) (next *definition, ok bool) {
		revision := useRevision(c.Use)
		if len(old.stored.Uses) == 0 || old.err != nil || len(r.Guard.Suspensions()) > 0 || resource.Open(&c.Use, keys) != nil {
			return nil, false
		}
		stored := old.stored.With(c.Doc)
		object := safemode.Of(safemode.Monitors, record.Doc{Name: c.Monitor, Value: stored.Join()})
		err := r.Guard.Work(ctx, object, safemode.Loading, func() {
			next = old.withUse(c.Use, revision, object)
			next.stored = stored
			if old.withoutParts != nil {
				next.withoutParts = old.withoutParts.withUse(c.Use, revision, object)
			}
		})
		return next, err == nil
	}
}

// withUse returns a copy in which one node has another use. Its secrets are open, and revision is from useRevision.
func (d *definition) withUse(u monitoring.NodeUse, revision string, object safemode.Object) *definition {
	m := *d.Monitor
	m.SetUse(u)
	next := &definition{Policy: monitoring.NewPolicy(&m), revision: d.revision, object: object, fault: d.fault}
	next.ofNodes = make(map[futago.FacilityID]*definition, len(d.ofNodes))
	maps.Copy(next.ofNodes, d.ofNodes)
	delete(next.ofNodes, u.Node)
	if u.HasSettings() {
		own := &definition{Policy: next.Policy, revision: d.revision + revision, object: object}
		own.compile(u)
		next.ofNodes[u.Node] = own
	}
	return next
}

// differsOnlyInUses reports whether another version of the monitor, which may be nil, checks the nodes without a use in the same way.
func (d *definition) differsOnlyInUses(other *definition) bool {
	bothRun := other != nil && d.err == nil && other.err == nil
	return bothRun && d.revision == other.revision && reflect.DeepEqual(d.From, other.From)
}

// nodesWithOtherUses returns the nodes whose use another version of the monitor lacks.
func (d *definition) nodesWithOtherUses(other *definition) (nodes []futago.FacilityID) {
	paused := map[futago.FacilityID]bool{}
	for _, u := range other.Uses {
		if u.Paused {
			paused[u.Node] = true
		}
	}
	for _, u := range d.Uses {
		if u.Paused != paused[u.Node] || d.usedBy(u.Node).revision != other.usedBy(u.Node).revision {
			nodes = append(nodes, u.Node)
		}
	}
	return nodes
}

// usedBy returns the definition that checks a node.
func (d *definition) usedBy(node futago.FacilityID) *definition {
	own := d.ofNodes[node]
	if own == nil {
		return d
	}
	return own
}

// sharedRevision leaves out the nodes' uses, so that an edit for one node restarts no other's check.
// The origin changes no check either.
func sharedRevision(m monitoring.Monitor) string {
	m.From = nil
	m.Uses = nil
	return digest(m)
}

// continues reports whether a definition checks an instance's node as the instance's own does.
func (d *definition) continues(in *instance) bool {
	old := in.definition
	return d == old || (d.revision == old.revision && d.err == nil && old.err == nil && !d.UseOf(in.node).Paused)
}
