package timeseries

import (
	"context"
	"slices"
	"strings"

	"github.com/prometheus/prometheus/model/labels"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/metric/exposition"
	"github.com/futago/futago/internal/replica/samples"
	"github.com/futago/futago/repository"
)

// Labels with a meaning of their own. Scope and summary exist only in selectors, unless a labelled series has its own.
const (
	labelName    = "__name__"
	labelNode    = "node"
	labelMonitor = "monitor"
	labelScope   = "scope"
	labelSummary = "summary"
)

// Name returns the metric name of a series, such as cpu_used_percent.
func Name(of samples.Identity) string {
	if of.Labelled() {
		return of.Metric
	}
	return strings.Map(func(r rune) rune {
		if r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' || r >= '0' && r <= '9' {
			return r
		}
		return '_'
	}, of.Type+"_"+of.Metric)
}

// labelsOf adds the label metric if the name lost characters, so that no two series collide.
func labelsOf(s *samples.Series, summary string) labels.Labels {
	if s.Labelled() {
		return storedLabels(s, summary)
	}
	metric := s.Metric
	if strings.HasSuffix(s.Name, metric) {
		metric = ""
	}
	b := labels.NewScratchBuilder(6)
	for _, l := range [...][2]string{
		{labelName, s.Name}, {"key", s.Key}, {"metric", metric}, {labelMonitor, s.Monitor}, {labelNode, string(s.Node)}, {labelSummary, summary},
	} {
		if l[1] != "" {
			b.Add(l[0], l[1])
		}
	}
	return b.Labels()
}

func storedLabels(s *samples.Series, summary string) labels.Labels {
	list, _ := exposition.ParseLabels(make(exposition.Labels, 0, 12), s.Key) // the leader wrote it, and the row has a checksum
	if summary != "" {
		list = list.Merge(exposition.Labels{{Name: labelSummary, Value: summary}}, false)
	}
	b := labels.NewScratchBuilder(len(list) + 2)
	for _, l := range list.Set(labelName, s.Name).Set(labelNode, string(s.Node)).Without("") {
		b.Add(l.Name, l.Value)
	}
	return b.Labels()
}

// Source is the history that a caller may read.
type Source struct {
	DB    *DB
	Nodes *repository.Index
	// Visible, if set, limits the nodes. Only, if set, limits them to one.
	Visible func(futago.FacilityID) bool
	Only    futago.FacilityID
	// Unfed, if set, is told whether a query has selectors and they found no sample.
	Unfed *bool
}

func (s Source) sees(node futago.FacilityID) bool {
	return (s.Only == "" || s.Only == node) && (s.Visible == nil || s.Visible(node))
}

var summaryFields = map[string]func(Summary) float64{
	"min":   func(s Summary) float64 { return s.Min },
	"max":   func(s Summary) float64 { return s.Max },
	"avg":   func(s Summary) float64 { return s.Sum / s.Count },
	"count": func(s Summary) float64 { return s.Count },
}

// selector is a PromQL selector, with the part that the store's indexes can answer.
type selector struct {
	filter   samples.Filter
	summary  string
	matchers []*labels.Matcher
}

func newSelector(matchers []*labels.Matcher, from int64) (selector, error) {
	// A sample may be a few minutes ahead of its arrival.
	s := selector{matchers: matchers, filter: samples.Filter{Since: from/Day - 1}}
	for _, m := range matchers {
		switch equal := m.Type == labels.MatchEqual; {
		case m.Name == labelSummary && (!equal || summaryFields[m.Value] == nil):
			return s, futago.Errorf(futago.CodeInvalid, `%s is not valid; use summary="min", "max", "avg" or "count"`, m)
		case !equal:
		case m.Name == labelSummary:
			s.summary = m.Value
		case m.Name == labelName:
			s.filter.Name = m.Value
		case m.Name == labelMonitor:
			s.filter.Monitor = m.Value
		case m.Name == labelNode:
			s.filter.Node = futago.FacilityID(m.Value)
		case m.Name != labelScope && m.Value != "" && (s.filter.Label == "" || m.Name == exposition.Instance):
			s.filter.Label = string(exposition.Labels{{Name: m.Name, Value: m.Value}}.Append(nil))
		}
	}
	return s, nil
}

// inScope is true if any scope of the node matches, or for a negative matcher if all do.
// A series without a node has the empty scope.
func (s Source) inScope(node futago.FacilityID, m *labels.Matcher) bool {
	scopes := s.Nodes.ScopesOf(node)
	if len(scopes) == 0 {
		return m.Matches("")
	}
	negative := m.Type == labels.MatchNotEqual || m.Type == labels.MatchNotRegexp
	return negative != slices.ContainsFunc(scopes, func(scope futago.FacilityID) bool { return m.Matches(string(scope)) != negative })
}

// each visits the visible series that match.
func (s Source) each(ctx context.Context, sel selector, visit func(samples.Series, labels.Labels) error) error {
	if s.Only != "" {
		sel.filter.Node = s.Only
	}
	return s.DB.Series(ctx, sel.filter, func(series samples.Series) error {
		if !s.sees(series.Node) {
			return nil
		}
		set := labelsOf(&series, sel.summary)
		for _, m := range sel.matchers {
			if err := ctx.Err(); err != nil { // patterns can be slow, and need not select anything
				return err
			}
			value := set.Get(m.Name)
			if ofNode := m.Name == labelScope && value == ""; ofNode && !s.inScope(series.Node, m) || !ofNode && !m.Matches(value) {
				return nil
			}
		}
		return visit(series, set)
	})
}
