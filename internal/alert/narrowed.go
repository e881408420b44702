package alert

import (
	"maps"
	"slices"
	"strings"
)

// narrowed adds a selector's other conditions to the cell of a list that names its alerts.
func (s *Selector) narrowed(alerts string) string {
	var parts []string
	add := func(count int, text string) {
		if count > 0 {
			parts = append(parts, text)
		}
	}
	add(len(s.Priorities), "priority "+cell(s.Priorities))
	add(len(s.Keys), "key "+cell(s.Keys))
	add(len(s.Units), "unit "+cell(s.Units))
	for _, name := range slices.Sorted(maps.Keys(s.Variables)) {
		parts = append(parts, name+"="+s.Variables[name])
	}
	add(len(s.Labels), s.Labels.String())
	add(len(s.Except), "exceptions")
	if parts == nil {
		return alerts
	}
	return alerts + " with " + strings.Join(parts, " and ")
}
