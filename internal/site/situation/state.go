package situation

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/site/timeline"
)

// NodeState returns the state of a node from its status by its alerts, and the worst of its latest results.
// A problem counts as soon as a check has found it, although its alert may await confirmation.
func NodeState(status, results alert.Priority) alert.Priority {
	if status != "" && results.Rank() > alert.Unknown.Rank() && results.Rank() > status.Rank() {
		return results
	}
	return status
}

// NodeStates is [NodeState] for all nodes. It changes neither argument.
func NodeStates(status map[futago.FacilityID]alert.Priority, results *monitoring.Summary) map[futago.FacilityID]alert.Priority {
	states := maps.Clone(status)
	for i := range results.Nodes {
		if n := &results.Nodes[i]; states[n.Node] != "" {
			states[n.Node] = NodeState(states[n.Node], n.Worst())
		}
	}
	return states
}

// Worst returns the highest priority that is counted.
func Worst(counts map[alert.Priority]int) alert.Priority {
	worst := alert.NotMonitored
	for p, n := range counts {
		if n > 0 && p.Rank() > worst.Rank() {
			worst = p
		}
	}
	return worst
}

// Describe returns the situations of some objects of one kind, in their order.
func Describe(ctx context.Context, from Source, kind Kind, names []string) ([]Situation, error) {
	site, err := Read(ctx, from, kind, names...)
	if err != nil {
		return nil, err
	}
	stateOf, err := site.statesOf(ctx, from)
	list := make([]Situation, len(names))
	for i := 0; err == nil && i < len(names); i++ {
		list[i].Conditions = append([]Condition{}, site.Of(names[i])...)
		list[i].State, err = stateOf(names[i])
	}
	if err == nil && len(names) == 1 {
		err = Attribute(ctx, from, list[0].Conditions)
	}
	return list, err
}

// statesOf returns what finds an object's state. That is empty if the reader may not see it.
func (s *Site) statesOf(ctx context.Context, from Source) (stateOf func(string) (string, error), err error) {
	kind := s.kind
	ofResults, ofAlerts := monitoring.Query{Summary: true}, alert.Query{Limit: 1}
	if len(s.names) == 1 && kind == Nodes {
		ofResults.On, ofAlerts.On, ofAlerts.OwnStatus = s.names[0], s.names[0], true
	} else if len(s.names) == 1 {
		ofResults.Monitor = s.names[0]
	}
	var results monitoring.Page
	if from.Results != nil && (kind == Nodes || kind == Monitors) {
		if results, err = from.Results(ctx, ofResults); err != nil {
			return nil, err
		}
	}
	switch {
	case kind == Nodes && from.Alerts != nil:
		page, err := from.Alerts(ctx, ofAlerts)
		states := NodeStates(page.Nodes, &results.Summary)
		return func(name string) (string, error) { return string(states[futago.FacilityID(name)]), nil }, err
	case kind == Monitors && from.Results != nil:
		counts := results.Summary.Counts()
		return func(name string) (string, error) { return string(Worst(counts[name])), nil }, nil
	case kind == Jobs && from.Sessions != nil:
		return func(name string) (string, error) { return unitState(ctx, from, futago.JobID(name)) }, nil
	}
	return func(name string) (string, error) { return s.State(name), nil }, nil
}

func unitState(ctx context.Context, from Source, unit futago.JobID) (string, error) {
	page, err := from.Sessions(ctx, futago.SessionQuery{Unit: unit, Limit: 1})
	switch {
	case len(page.Sessions) == 0:
		return "", err
	case page.Sessions[0].AwaitsAgent:
		return string(Waiting), err
	}
	whole := &page.Sessions[0].Whole
	return cmp.Or(timeline.SessionResult(whole), string(whole.State)), err
}

// searchedChanges is how many of an object's newest changes are searched for its pause.
const searchedChanges = 50

// Attribute adds who has paused an object and when, if the reader may see that change. It searches
// the audit trail, so it is for one object and not for a list.
func Attribute(ctx context.Context, from Source, conditions []Condition) error {
	for i := range conditions {
		c := &conditions[i]
		if from.Audit == nil || c.Object == "" || c.Is != Paused && c.Is != Unmanaged {
			continue
		}
		object, node := c.Object, futago.FacilityID("")
		if id, ofUses := strings.CutPrefix(c.Object, PausedUses); ofUses {
			object, node = string(Monitors)+"/", futago.FacilityID(id)
		}
		subject := object
		if node != "" {
			subject = timeline.PlaceSubject(node)
		}
		page, err := from.Audit(ctx, access.Query{About: []string{subject}, Object: object, Limit: searchedChanges})
		if err != nil {
			return err
		}
		pauses := func(change access.Change) bool {
			change, shown := from.Shown(change)
			edit := timeline.EditOf(change)
			own := change.Object == object && edit.Nodes == nil || slices.Contains(edit.Nodes, node)
			return shown && own && (edit.Verb == timeline.Paused || edit.Verb == timeline.Unmanaged)
		}
		if k := slices.IndexFunc(page.Entries, func(e access.Entry) bool { return slices.ContainsFunc(e.Changes, pauses) }); k >= 0 {
			c.By, c.Since = page.Entries[k].Who, page.Entries[k].At
		}
	}
	return nil
}
