package monitors

import (
	"context"
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/task"
)

// CompleteProblems converts what releases before 0.5.0 stored of a check's state: alerts that name their
// exceeded metrics only in the message, and memories that are only a list of used items.
var CompleteProblems = task.Migration{Name: "state of checks", Version: clusterversion.Floor, Run: func(ctx context.Context, m task.Migrating) error {
	return m.Rewrite(ctx, alert.Sequence, func(ctx context.Context, r record.Reader) ([]record.Doc, error) {
		return convertedStates(ctx, r, m.Replica.Machine.Index())
	})
}}

func convertedStates(ctx context.Context, r record.Reader, nodes *node.Index) ([]record.Doc, error) {
	policies, err := readPolicies(ctx, r, nodes)
	if err != nil {
		return nil, err
	}
	var b record.Batch
	var failed error
	open := map[target][]*alert.Alert{}
	err = eachProblem(ctx, r, func(t target, a *alert.Alert) {
		open[t] = append(open[t], a)
		if p := policies.of(t); p != nil && completeProblem(p, a) {
			failed = errors.Join(failed, alert.Live.Put(&b, alert.DocName(a.ID), *a))
		}
	})
	stored, errMemories := r.Scan(ctx, memories, record.Range{})
	for _, d := range stored {
		var used []string
		if json.Unmarshal(d.Value, &used) != nil { // it has today's form
			continue
		}
		monitor, id, _ := strings.Cut(d.Name, "/")
		t := target{monitor, futago.FacilityID(id)}
		d.Class, d.Value = memories, memoryOfUsed(policies.of(t), used, open[t]).encode()
		b.Writes = append(b.Writes, d)
	}
	return b.Writes, errors.Join(failed, err, errMemories)
}

// storedPolicies has the policies of all monitors, with sealed secrets.
type storedPolicies struct {
	byName map[string]*monitoring.Policy
	nodes  *node.Index
}

func readPolicies(ctx context.Context, r record.Reader, nodes *node.Index) (storedPolicies, error) {
	list, err := monitoring.Monitors.Records().Scan(ctx, r, record.Range{})
	s := storedPolicies{map[string]*monitoring.Policy{}, nodes}
	for i := range list {
		s.byName[list[i].Name] = monitoring.NewPolicy(&list[i])
	}
	return s, err
}

// of returns nil if the monitor is gone.
func (s storedPolicies) of(t target) *monitoring.Policy {
	p := s.byName[t.monitor]
	if p != nil {
		p, _ = p.ForNode(s.nodes, t.node)
	}
	return p
}

// completeProblem sets the fields that an alert has only in its message, and reports whether there were any.
// The wording is that of the releases which wrote such alerts.
func completeProblem(p *monitoring.Policy, a *alert.Alert) (changed bool) {
	if a.Fact == nil && strings.HasPrefix(a.Message, "the device no longer reports this ") {
		a.Fact, changed = alertfact.SensorVanished.Recorded(a.Message), true
	}
	if a.Exceeded != nil {
		return changed
	}
	lostItsData := a.NoData && a.Priority != alert.Unknown
	for _, metric := range slices.Sorted(maps.Keys(p.ThresholdsOf(a.Key))) {
		if lostItsData || strings.Contains("; "+a.Message, "; "+metric+" is ") {
			a.Exceeded, changed = append(a.Exceeded, metric), true
		}
	}
	return changed
}

// memoryOfUsed returns what is known of a check from its used items and its open alerts.
func memoryOfUsed(p *monitoring.Policy, used []string, open []*alert.Alert) memory {
	if p == nil || !p.Kind.RemembersItems() {
		return memory{}
	}
	var s monitoring.State
	s.SetUsed(used)
	for _, a := range open {
		s.Adopt(p, a)
	}
	return memory{Memory: s.Memory(p), kept: true}
}
