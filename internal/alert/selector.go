package alert

import (
	"cmp"
	"maps"
	"path"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource"
)

// Selector selects alerts. An empty field selects all.
type Selector struct {
	On         []futago.FacilityID `json:"on,omitempty" doc:"Nodes and scopes."`
	Alerts     []string            `json:"alerts,omitempty" doc:"Names of monitors, rules or built-in alerts; * and ? are wildcards."`
	Priorities []Priority          `json:"priorities,omitempty" enum:"critical,warning,unknown,info" doc:"A route sends info only if it is listed."`
	Calendar   string              `json:"calendar,omitempty" doc:"Applies only while this calendar operates."`

	Keys      []string          `json:"keys,omitzero" doc:"Keys, such as ports or mount points; * and ? are wildcards."`
	Units     []string          `json:"units,omitzero" doc:"Job units; * and ? are wildcards."`
	Variables map[string]string `json:"variables,omitzero" doc:"Variables that the node must all have; * and ? are wildcards in values."`
	Labels    Matchers          `json:"labels,omitzero" doc:"Labels that the alert must all have: a value with * and ? as wildcards, or =, !=, =~ or !~ and its operand."`
	Except    []Exclusion       `json:"except,omitzero" doc:"Leaves out the alerts that any of these selects."`
}

// Exclusion selects the alerts that match all of its fields.
type Exclusion struct {
	On         []futago.FacilityID `json:"on,omitempty"`
	Alerts     []string            `json:"alerts,omitempty"`
	Priorities []Priority          `json:"priorities,omitempty" enum:"critical,warning,unknown,info"`
	Keys       []string            `json:"keys,omitempty"`
	Units      []string            `json:"units,omitempty"`
	Variables  map[string]string   `json:"variables,omitempty"`
	Labels     Matchers            `json:"labels,omitzero"`
}

func (x *Exclusion) selector() *Selector {
	return &Selector{On: x.On, Alerts: x.Alerts, Priorities: x.Priorities, Keys: x.Keys, Units: x.Units, Variables: x.Variables, Labels: x.Labels}
}

const maxList = 100

func (s *Selector) validate() error {
	if len(s.On) > maxList {
		return invalidf("on: has more than %d entries", maxList).WithAction("use a scope")
	}
	for _, p := range s.Priorities {
		if p.Rank() < 1 && p != Info {
			return invalidf("priorities: %q is not critical, warning, unknown or info", p)
		}
	}
	if max(len(s.Keys), len(s.Variables), len(s.Except)) > maxList {
		return invalidf("keys, variables and except may each have %d entries", maxList)
	}
	for i, x := range s.Except {
		if len(x.On)+len(x.Alerts)+len(x.Priorities)+len(x.Keys)+len(x.Units)+len(x.Variables)+len(x.Labels) == 0 {
			return invalidf("except[%d]: is empty, and would leave out every alert", i)
		}
		if err := x.selector().validate(); err != nil {
			return invalidf("except[%d].%v", i, err)
		}
	}
	return cmp.Or(validatePatterns("alerts", s.Alerts), validatePatterns("units", s.Units), s.Labels.Validate("labels"))
}

// comparisons estimates the work of selects. An index answers On, except in exclusions.
func (s *Selector) comparisons() int64 {
	n := comparisons(s.Alerts) + comparisons(s.Keys) + comparisons(s.Units) + comparisons(slices.Collect(maps.Values(s.Variables))) + int64(len(s.Priorities)/4)
	n += s.Labels.comparisons()
	for _, x := range s.Except {
		n += 1 + int64(len(x.On)) + x.selector().comparisons()
	}
	return n
}

func comparisons(patterns []string) (n int64) {
	for _, p := range patterns {
		n += 1 + int64(len(p)/32)
	}
	return n
}

func validatePatterns(field string, list []string) error {
	if len(list) > maxList {
		return invalidf("%s: has more than %d entries", field, maxList)
	}
	for _, p := range list {
		if _, err := path.Match(p, ""); err != nil {
			return invalidf("%s: %q is not a valid wildcard pattern", field, p)
		}
	}
	return nil
}

func matchesName(patterns []string, name string) bool {
	return len(patterns) == 0 || slices.ContainsFunc(patterns, func(p string) bool {
		ok, _ := path.Match(p, name)
		return ok
	})
}

// references takes the Detach of the calendar, because a missing one always operates.
func (s *Selector) references(calendar func() resource.Effect) []resource.Ref {
	list := slices.Concat(placeRefs("on", &s.On), alertRefs("alerts", s.Alerts), resource.Patterns("units", resource.ClassJobUnit, s.Units))
	all := slices.Clone(s.Except)
	dropped := make([]bool, len(all))
	for i := range all {
		x := &all[i]
		// An exclusion without its last node would leave out every node, so it goes as a whole.
		places := resource.Each(resource.Ref{Field: "except", Class: resource.ClassFacility, Detach: func() resource.Effect {
			dropped[i] = true
			return resource.Dropped
		}}, &x.On)
		for k, place := range places {
			places[k].Detach = func() resource.Effect {
				effect := place.Detach()
				s.Except = nil
				for j := range all {
					if !dropped[j] {
						s.Except = append(s.Except, all[j])
					}
				}
				return effect
			}
		}
		list = slices.Concat(list, places, alertRefs("except", x.Alerts), resource.Patterns("except", resource.ClassJobUnit, x.Units))
	}
	return append(list, resource.Ref{Field: "calendar", Class: resource.ClassCalendar, Name: s.Calendar, Detach: calendar})
}

func placeRefs(field string, list *[]futago.FacilityID) []resource.Ref {
	return resource.Each(resource.Ref{Field: field, Class: resource.ClassFacility, Owner: true}, list)
}

func alertRefs(field string, patterns []string) []resource.Ref {
	return resource.Patterns(field, resource.ClassAlert, slices.DeleteFunc(slices.Clone(patterns), func(p string) bool {
		return slices.ContainsFunc(BuiltIn, func(name string) bool { return matchesName([]string{p}, name) })
	}))
}

// routes reports whether a route selects an alert, whatever its calendar.
func (p *policy) routes(r *Route, a *Alert, fallsBack bool) bool {
	if fallsBack {
		everywhere := r.Selector
		everywhere.On, everywhere.Variables = nil, nil
		return p.selects(&everywhere, a)
	}
	return (a.Priority != Info || len(r.Priorities) > 0) && p.selects(&r.Selector, a) || p.routesAsUnknown(r, a)
}

// routesAsUnknown lets a route for unknown select an open problem that has lost its data, and so kept its priority.
func (p *policy) routesAsUnknown(r *Route, a *Alert) bool {
	if !a.NoData || a.Problem != nil || r.Strict || !slices.Contains(r.Priorities, Unknown) {
		return false
	}
	unknown := *a
	unknown.Priority = Unknown
	return p.selects(&r.Selector, &unknown)
}

// selectsView is [policy.selects] for one node and unit.
func (p *policy) selectsView(s *Selector, a *Alert) bool {
	p.work += int64(1 + len(s.Alerts) + len(s.Keys) + len(s.Units) + len(s.Variables))
	return (len(s.Priorities) == 0 || slices.Contains(s.Priorities, a.LastProblem().Priority)) &&
		matchesName(s.Alerts, a.Name) && p.isOn(a, s.On) &&
		(len(s.Keys) == 0 || a.hasKey(s.Keys)) &&
		(len(s.Units) == 0 || a.unit() != "" && matchesName(s.Units, a.unit())) &&
		p.eitherHasVariables(a, s.Variables) && p.hasLabels(a, s.Labels) &&
		!slices.ContainsFunc(s.Except, func(x Exclusion) bool { return p.selectsView(x.selector(), a) })
}

// hasKey reports whether a pattern matches the key, or the text from which the key was cut.
func (a *Alert) hasKey(patterns []string) bool {
	uncut := a.uncutKey()
	return slices.ContainsFunc(patterns, func(k string) bool { return matchesText(k, a.Key) || uncut != "" && matchesText(k, uncut) })
}

// unit returns the job unit of an alert, or "". The key of a job's alert is UNIT or UNIT/....
func (a *Alert) unit() string {
	if a.Unit != "" || a.Source != FromSystem || !strings.HasPrefix(a.Name, "job-") {
		return a.Unit
	}
	unit, _, _ := strings.Cut(a.Key, "/")
	return unit
}

func (p *policy) hasVariables(node string, want map[string]string) bool {
	for name, pattern := range want {
		n, _ := p.Nodes.Node(futago.FacilityID(node))
		if value, set := n.Variables[name]; !set || !matchesText(pattern, value) {
			return false
		}
	}
	return true
}

// matchesText knows only the wildcards * and ?. Unlike in path.Match, they also match a slash,
// and brackets and backslashes are literal, because keys are often paths.
func matchesText(pattern, text string) bool {
	var afterStar, retry string
	for starred := false; text != ""; {
		_, size := utf8.DecodeRuneInString(text)
		switch {
		case strings.HasPrefix(pattern, "*"):
			pattern = pattern[1:]
			starred, afterStar, retry = true, pattern, text
		case strings.HasPrefix(pattern, "?"):
			pattern, text = pattern[1:], text[size:]
		case strings.HasPrefix(pattern, text[:size]):
			pattern, text = pattern[size:], text[size:]
		case starred:
			_, size = utf8.DecodeRuneInString(retry)
			retry = retry[size:]
			pattern, text = afterStar, retry
		default:
			return false
		}
	}
	return strings.Trim(pattern, "*") == ""
}
