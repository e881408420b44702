package alert

import (
	"fmt"
	"slices"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/inputfact"
)

// faults says why a valid route can never send an alert.
func (r *Route) faults() (list []string) {
	for i := range r.Except {
		if r.Except[i].includes(&r.Selector) {
			list = append(list, fact.Text(inputfact.ExceptsEverything.New(fmt.Sprintf("except[%d]", i))))
		}
	}
	if listIncludes([]string{jobStarted, "job-ended"}, r.Alerts) && !slices.Contains(r.Priorities, Info) {
		list = append(list, fact.Text(inputfact.RouteLacksInfo.New()))
	}
	return list
}

// includes reports whether the exclusion only repeats conditions of a selector, and so matches all its alerts.
func (x *Exclusion) includes(s *Selector) bool {
	return listIncludes(x.On, s.On) &&
		listIncludes(x.Alerts, s.Alerts) &&
		listIncludes(x.Priorities, s.Priorities) &&
		listIncludes(x.Keys, s.Keys) &&
		listIncludes(x.Units, s.Units) &&
		repeatsConditions(x.Variables, s.Variables) &&
		repeatsConditions(x.Labels, s.Labels)
}

// listIncludes reports whether one list selects all that another does. An empty list selects everything.
func listIncludes[T comparable](wide, narrow []T) bool {
	isOutside := func(entry T) bool { return !slices.Contains(wide, entry) }
	return len(wide) == 0 || len(narrow) > 0 && !slices.ContainsFunc(narrow, isOutside)
}

func repeatsConditions[T comparable](some, all map[string]T) bool {
	for name, condition := range some {
		if other, found := all[name]; !found || other != condition {
			return false
		}
	}
	return true
}
