package templates

import (
	"bytes"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"github.com/futago/futago/internal/monitoring"
)

// edits are the paths of the fields in which a stored monitor differs from its template.
type edits struct {
	// kept are those that the template does not change, and replaced those that it does.
	kept, replaced []string
	// replacesAll says that the template did not make the monitor, so it sets every field.
	replacesAll bool
	// win says that an edit also stays where the template changes the field. contested has those paths.
	win       bool
	contested []string
}

// fit reports whether the edits that have won suit the rest of the merged monitor. A check that the site has
// rewritten, such as a query, does not suit the thresholds that the template has for its own.
func (e *edits) fit(stored, merged *monitoring.Monitor) bool {
	isOfCheck := func(path string) bool { return strings.HasPrefix(path, stored.Type().Name+".") }
	if slices.ContainsFunc(e.contested, isOfCheck) {
		return false
	}
	return new(merged.Directed()).Validate() == nil || new(stored.Directed()).Validate() != nil
}

// mergeMonitors applies the change from base to next to a stored monitor. base is nil for a new member.
// The stored uses stay, and so do the overrides that the site has added.
func (e *edits) mergeMonitors(base, stored, next *monitoring.Monitor) (merged monitoring.Monitor, _ error) {
	if base == nil {
		base, e.replacesAll = next, true
	}
	err := json.Unmarshal(e.merge("", fieldsJSON(base), fieldsJSON(stored), fieldsJSON(next)), &merged)
	merged.Name, merged.Uses, merged.Overrides = stored.Name, stored.Uses, stored.Overrides
	if !sameJSON(base.Overrides, next.Overrides) || e.replacesAll {
		added := slices.DeleteFunc(slices.Clone(stored.Overrides), func(o monitoring.Override) bool {
			return slices.ContainsFunc(base.Overrides, func(b monitoring.Override) bool { return sameJSON(b, o) })
		})
		merged.Overrides = slices.Concat(next.Overrides, added)
	}
	return merged, err
}

// fieldsJSON returns a monitor without its name and its exceptions.
func fieldsJSON(m *monitoring.Monitor) json.RawMessage {
	c := *m
	c.Name, c.From, c.Uses, c.Overrides = "", nil, nil, nil
	doc, _ := json.Marshal(&c) // it came from JSON
	return doc
}

func sameJSON[T any](a, b T) bool {
	x, _ := json.Marshal(a) // both came from JSON
	y, _ := json.Marshal(b)
	return bytes.Equal(x, y)
}

// merge is a three-way merge of the values at a path. A missing one is nil.
func (e *edits) merge(path string, base, stored, next json.RawMessage) json.RawMessage {
	if bytes.Equal(stored, base) || bytes.Equal(stored, next) {
		return next
	}
	inBase, inStored, inNext := membersOf(base), membersOf(stored), membersOf(next)
	switch {
	case inStored != nil && inNext != nil:
	case bytes.Equal(base, next) && !e.replacesAll:
		e.kept = append(e.kept, path)
		return stored
	case e.win && !e.replacesAll:
		e.kept = append(e.kept, path)
		e.contested = append(e.contested, path)
		return stored
	default:
		e.replaced = append(e.replaced, path)
		return next
	}
	merged := maps.Clone(inStored)
	maps.Copy(merged, inNext)
	for _, name := range slices.Sorted(maps.Keys(merged)) {
		merged[name] = e.merge(strings.TrimPrefix(path+"."+name, "."), inBase[name], inStored[name], inNext[name])
		if merged[name] == nil {
			delete(merged, name)
		}
	}
	doc, _ := json.Marshal(merged) // its values came from JSON
	return doc
}

// membersOf returns the members of a JSON object, or nil for any other value.
func membersOf(doc json.RawMessage) (members map[string]json.RawMessage) {
	_ = json.Unmarshal(doc, &members) // another value leaves it nil
	return members
}
