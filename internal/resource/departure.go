package resource

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/inputfact"
	"github.com/futago/futago/internal/futago"
)

// maxNodesNamed is how many nodes the description of a departure names.
const maxNodesNamed = 5

// AnyDeparture, as an assumed target, lets a scope be removed although its nodes then leave
// the scopes above it. It is for a client that has already shown the departures.
var AnyDeparture = Target{"departure", "*"}

// Departure is nodes that still exist after a change, but are no longer in a scope. Whatever
// uses that scope stops applying to them, although it names nothing that was removed.
type Departure struct {
	Scope futago.FacilityID
	Nodes []futago.FacilityID
	// Through is the removed scope that had them, if that is the cause.
	Through futago.FacilityID
	// Emptied says that the scope's last nodes are removed. Nodes is then empty.
	Emptied bool
}

// Describe names the nodes and the users of the scope.
func (d Departure) Describe(users []Link) string {
	var nodes, names []string
	for _, n := range d.Nodes[:min(len(d.Nodes), maxNodesNamed)] {
		nodes = append(nodes, string(n))
	}
	seen := map[string]bool{}
	for _, l := range users {
		name := l.user()
		if l.Field == "except" || l.Field == "overrides" {
			name = "an entry in " + l.Field + " of " + name
		}
		if !seen[name] {
			seen[name], names = true, append(names, name)
		}
	}
	names = names[:min(len(names), maxNamed)]
	if d.Emptied {
		return fmt.Sprintf("this leaves scope %q without nodes for %s", d.Scope, enumerate(names, len(seen)))
	}
	subject, verb := "node", "applies"
	if len(d.Nodes) > 1 {
		subject = "nodes"
	}
	if len(seen) > 1 {
		verb = "apply"
	}
	return fmt.Sprintf("this takes %s %s out of scope %q, so %s no longer %s there",
		subject, enumerate(nodes, len(d.Nodes)), d.Scope, enumerate(names, len(seen)), verb)
}

// enumerate joins the first names of a list of total entries.
func enumerate(names []string, total int) string {
	if more := total - len(names); more > 0 {
		names = append(names, fmt.Sprintf("%d more", more))
	}
	last := len(names) - 1
	if last == 0 {
		return names[0]
	}
	return strings.Join(names[:last], ", ") + " and " + names[last]
}

// Departures describes the departures from scopes that are in use. Without force, it refuses
// those that the removal of a scope causes.
func (c Catalog) Departures(ctx context.Context, list []Departure, change Change) (notes []string, _ error) {
	if len(list) == 0 || slices.Contains(change.Assumed, AnyDeparture) {
		return nil, nil
	}
	users := map[Target][]Link{}
	for _, d := range list {
		users[Target{ClassFacility, string(d.Scope)}] = nil
	}
	links, err := c.view().links(ctx, Referrers(slices.Collect(maps.Keys(users))...), func(r Ref) (bool, error) {
		_, affected := users[r.Target()]
		return affected, nil
	})
	if err != nil {
		return nil, err
	}
	for _, l := range links {
		users[l.To] = append(users[l.To], l)
	}
	for _, d := range list {
		using := AppliedToMembers(users[Target{ClassFacility, string(d.Scope)}])
		if len(using) == 0 {
			continue
		}
		if d.Through != "" && !change.Force {
			refusal := inputfact.InUseThroughParent.Error(futago.CodeConflict, d.Through, fact.Sentence("removing "+d.Describe(using)))
			if c.Request.Declarative {
				refusal.Action = "move its nodes to another scope first, or set force"
			}
			return nil, refusal
		}
		notes = append(notes, d.Describe(using))
	}
	return notes, nil
}

// AppliedToMembers leaves out the users of a scope that only add nodes to it.
func AppliedToMembers(users []Link) []Link {
	return slices.DeleteFunc(users, func(l Link) bool { return strings.HasPrefix(l.Field, "rules[") })
}
