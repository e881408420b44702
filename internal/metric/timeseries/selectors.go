package timeseries

import (
	"slices"

	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/promql/parser"
)

// Selector is the label matchers of one series selector in a query.
type Selector []*labels.Matcher

// Selectors returns those of a query, or none if it is invalid.
func Selectors(query string) (list []Selector) {
	expr, err := parse(query, 0, new(patternCost))
	if err != nil {
		return nil
	}
	for _, matchers := range parser.ExtractSelectors(expr) {
		list = append(list, matchers)
	}
	return list
}

// Admits reports whether a series with this value of a label can be selected.
func (s Selector) Admits(label, value string) bool {
	return !slices.ContainsFunc(s, func(m *labels.Matcher) bool { return m.Name == label && !m.Matches(value) })
}

// Names reports whether the selector spells out this value of a label, alone or among alternatives.
func (s Selector) Names(label, value string) bool {
	return slices.ContainsFunc(s, func(m *labels.Matcher) bool {
		equal := m.Type == labels.MatchEqual && m.Value == value
		alternative := m.Type == labels.MatchRegexp && slices.Contains(m.SetMatches(), value)
		return m.Name == label && (equal || alternative)
	})
}
