package timeline

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"

	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
)

// Verb says what a change did to its object.
type Verb string

// The verbs.
const (
	Added     Verb = "added"
	Removed   Verb = "removed"
	Changed   Verb = "changed"
	Paused    Verb = "paused"
	Resumed   Verb = "resumed"
	Unmanaged Verb = "unmanaged"
	Managed   Verb = "managed"
)

// Edit is a change as a person would describe it.
type Edit struct {
	Verb Verb
	// Nodes are set if only these nodes' uses of a monitor have changed.
	Nodes []futago.FacilityID
	// Fields are the top-level fields that differ, sorted.
	Fields []string
}

// sides are the fields of an object before and after a change. An import records only those that differ, as text.
type sides struct{ before, after map[string]json.RawMessage }

func sidesOf(c access.Change) (s sides) {
	_ = json.Unmarshal(c.Before, &s.before) // an absent side has no fields
	_ = json.Unmarshal(c.After, &s.after)
	return s
}

func (s sides) differing() (fields []string) {
	for _, side := range []map[string]json.RawMessage{s.before, s.after} {
		for field := range side {
			if field != "revision" && !bytes.Equal(s.before[field], s.after[field]) {
				fields = append(fields, field)
			}
		}
	}
	slices.Sort(fields)
	return slices.Compact(fields)
}

// sets reports whether a flag is true after the change.
func (s sides) sets(flag string) bool {
	return !slices.Contains([]string{"", "false"}, strings.Trim(string(s.after[flag]), `"`))
}

// EditOf describes a change.
func EditOf(c access.Change) Edit {
	switch {
	case c.Truncated:
		return Edit{Verb: Changed}
	case c.Before == nil:
		return Edit{Verb: Added}
	case c.After == nil:
		return Edit{Verb: Removed}
	}
	k, _ := KindOf(c)
	s := sidesOf(c)
	e := Edit{Verb: Changed, Nodes: editedNodes(k, c), Fields: s.differing()}
	switch only := strings.Join(e.Fields, " "); {
	case e.Nodes != nil:
		e.Verb = verbOfUses(c, e.Nodes)
	case only == "disabled":
		e.Verb = map[bool]Verb{true: Paused, false: Resumed}[s.sets(only)]
	case only == "unmanaged":
		e.Verb = map[bool]Verb{true: Unmanaged, false: Managed}[s.sets(only)]
	}
	return e
}

// verbOfUses says whether a change of a monitor has paused or resumed all of some nodes.
func verbOfUses(c access.Change, nodes []futago.FacilityID) Verb {
	var before, after monitoring.Monitor
	_ = json.Unmarshal(c.Before, &before) // editedNodes has read both
	_ = json.Unmarshal(c.After, &after)
	paused := after.UseOf(nodes[0]).Paused
	for _, node := range nodes {
		if before.UseOf(node).Paused == paused || after.UseOf(node).Paused != paused {
			return Changed
		}
	}
	if paused {
		return Paused
	}
	return Resumed
}
