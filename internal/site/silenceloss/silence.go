// Package silenceloss works out what the removal of objects leaves of a silence.
package silenceloss

import (
	"slices"
	"strings"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/resource"
)

// Silence is what the removal of objects leaves of a silence that names them.
type Silence struct {
	// Rest is the silence without those names. It is nil if that covers nothing.
	Rest *alert.Silence
	// Lost are the removed objects that it has covered.
	Lost []resource.Target
	name string
}

// OfSilence takes the removed objects out of a silence.
func OfSilence(s alert.Silence, isRemoved func(resource.Target) bool) Silence {
	covered := narrowing{isRemoved: isRemoved}
	s.On = narrow(&covered, resource.ClassFacility, s.On)
	s.Alerts = narrow(&covered, resource.ClassAlert, s.Alerts)
	s.Units = narrow(&covered, resource.ClassJobUnit, s.Units)
	narrow(&covered, resource.ClassCalendar, []string{s.Calendar})
	if s.Subject != nil {
		narrow(&covered, resource.ClassAlert, []string{s.Subject.Name})
		narrow(&covered, resource.ClassFacility, []string{s.Subject.Node})
	}
	exclusions := s.Except
	s.Except = nil
	for _, x := range exclusions {
		excluded := narrowing{isRemoved: isRemoved}
		x.On = narrow(&excluded, resource.ClassFacility, x.On)
		x.Alerts = narrow(&excluded, resource.ClassAlert, x.Alerts)
		x.Units = narrow(&excluded, resource.ClassJobUnit, x.Units)
		if !excluded.matchesNothing {
			s.Except = append(s.Except, x)
		}
	}
	if covered.matchesNothing {
		return Silence{Lost: covered.lost, name: s.Name}
	}
	return Silence{Rest: &s, Lost: covered.lost, name: s.Name}
}

// What names the loss of one object: the silence, or the part of it that ends.
func (s Silence) What(lost resource.Target) string {
	if s.Rest == nil {
		return s.name
	}
	return s.name + partOf + lost.Name
}

const partOf = " for "

// IsOfSilence reports whether a result of [Silence.What] is about the silence with a name.
func IsOfSilence(what, name string) bool { return what == name || strings.HasPrefix(what, name+partOf) }

// narrowing collects what the lists of one selector lose.
type narrowing struct {
	isRemoved func(resource.Target) bool
	lost      []resource.Target
	// matchesNothing says that a list has lost its last name. An empty list would match everything.
	matchesNothing bool
}

func narrow[S ~string](n *narrowing, class string, names []S) []S {
	rest := slices.DeleteFunc(slices.Clone(names), func(name S) bool {
		t := resource.Target{Class: class, Name: string(name)}
		if !n.isRemoved(t) {
			return false
		}
		n.lost = append(n.lost, t)
		return true
	})
	n.matchesNothing = n.matchesNothing || len(names) > 0 && len(rest) == 0
	return rest
}
