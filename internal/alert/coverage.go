package alert

import (
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/node"
)

// Coverage is how many of some alerts a silence would withhold.
type Coverage int

// The coverages, in rising order.
const (
	CoversNone Coverage = iota
	CoversSome
	CoversAll
)

// Possible describes the alerts that an object can have.
type Possible struct {
	// Node is empty for alerts without a node.
	Node futago.FacilityID
	// Names is nil if they can have any name.
	Names []string
	// Key and Unit are empty unless all of the alerts have this one.
	Key, Unit string
}

// InEffect reports whether a silence withholds alerts now. operates says that of a calendar.
func (s *Silence) InEffect(now time.Time, operates func(calendar string) bool) bool {
	begun, over := !now.Before(s.From), !s.Until.IsZero() && !now.Before(s.Until)
	return begun && !over && (s.Calendar == "" || operates(s.Calendar))
}

// Coverage says how many of the possible alerts a silence would withhold while it is in effect.
func (s *Silence) Coverage(nodes *node.Index, of Possible) Coverage {
	most := CoversAll
	if one := s.Subject; one != nil {
		named := of.Names == nil || slices.Contains(of.Names, one.Name)
		about := Alert{Subject: *one}
		own := one.Node == string(of.Node) && (of.Key == "" || of.Key == one.Key)
		if of.Unit != "" {
			own = about.unit() == of.Unit
		}
		if !named || !own {
			return CoversNone
		}
		most = CoversSome
	}
	return min(most, of.selectedBy(nodes, &s.Selector))
}

func coverageIf(all bool) Coverage {
	if all {
		return CoversAll
	}
	return CoversNone
}

// selectedBy is [policy.selectsView] for alerts of which only some fields are known.
func (of Possible) selectedBy(nodes *node.Index, s *Selector) Coverage {
	c := min(of.onNode(nodes, s), of.named(s.Alerts), of.keyed(s.Keys), of.inUnits(s.Units), of.labelled(s.Labels), ofPriorities(s.Priorities))
	for i := range s.Except {
		c = min(c, CoversAll-of.selectedBy(nodes, s.Except[i].selector()))
	}
	return c
}

func (of Possible) onNode(nodes *node.Index, s *Selector) Coverage {
	p := policy{Config: &Config{Nodes: nodes}}
	named := func(id futago.FacilityID) bool { return slices.Contains(s.On, id) }
	within := len(s.On) == 0 || of.Node != "" && (named(of.Node) || slices.ContainsFunc(nodes.ScopesOf(of.Node), named))
	return coverageIf(within && p.hasVariables(string(of.Node), s.Variables))
}

// ofNames counts the names that meet a test. Without names, any may.
func (of Possible) ofNames(meets func(string) bool) Coverage {
	switch {
	case of.Names == nil:
		return CoversSome
	case !slices.ContainsFunc(of.Names, meets):
		return CoversNone
	case slices.ContainsFunc(of.Names, func(name string) bool { return !meets(name) }):
		return CoversSome
	}
	return CoversAll
}

func (of Possible) named(patterns []string) Coverage {
	if len(patterns) == 0 || slices.Contains(patterns, "*") {
		return CoversAll
	}
	return of.ofNames(func(name string) bool { return matchesName(patterns, name) })
}

func (of Possible) keyed(patterns []string) Coverage {
	switch {
	case len(patterns) == 0 || slices.Contains(patterns, "*"):
		return CoversAll
	case of.Key != "":
		return coverageIf(slices.ContainsFunc(patterns, func(p string) bool { return matchesText(p, of.Key) }))
	case of.Unit != "": // the key of a job's alert is UNIT or UNIT/...
		mayMatch := func(p string) bool { return matchesText(p, of.Unit) || strings.HasPrefix(p, of.Unit+"/") }
		return min(CoversSome, coverageIf(slices.ContainsFunc(patterns, mayMatch)))
	}
	return CoversSome
}

func (of Possible) inUnits(patterns []string) Coverage {
	switch {
	case len(patterns) == 0:
		return CoversAll
	case of.Unit != "":
		return coverageIf(matchesName(patterns, of.Unit))
	case of.Names == nil:
		return CoversSome
	}
	return CoversNone
}

func (of Possible) labelled(want Matchers) Coverage {
	var m Matcher
	c := CoversAll
	for label, condition := range want {
		switch label {
		case LabelNode:
			c = min(c, coverageIf(m.Holds(condition, string(of.Node))))
		case LabelName:
			c = min(c, of.ofNames(func(name string) bool { return m.Holds(condition, name) }))
		default:
			c = min(c, CoversSome)
		}
	}
	return c
}

func ofPriorities(list []Priority) Coverage {
	all := slices.Contains(list, Critical) && slices.Contains(list, Warning) && slices.Contains(list, Unknown)
	if len(list) == 0 || all {
		return CoversAll
	}
	return CoversSome
}
